package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.runtime.Completion;
import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import io.moldau.common.Errors;

/// A member whose session is over goes with the records of this operation. The log may refuse them for now; then the
/// member's session ends once more, for nobody else would notice that it is silent.
///
/// @param sessionTimeoutMs until then
record MemberExpiry(GroupTable groups, String groupId, String memberId, int sessionTimeoutMs) implements Completion {

    @Override
    public CoordinatorResult onCommitted(long nowMs) {
        return CoordinatorResult.NOTHING;
    }

    @Override
    public CoordinatorResult onFailed(Errors error, long nowMs) {
        if (error == Errors.REQUEST_TIMED_OUT) {
            // The log may still reject the records.
            return new CoordinatorResult.Builder().then(this).build();
        }
        boolean isStillThere = groups.find(groupId) instanceof RecordedGroup<?> group && group.hasMember(memberId);
        return isStillThere
                ? new CoordinatorResult.Builder()
                        .schedule(new GroupTimer.SessionTimeout(groupId, memberId), sessionTimeoutMs)
                        .build()
                : CoordinatorResult.NOTHING;
    }
}
