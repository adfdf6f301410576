package io.moldau.broker.coordinator.group;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/// What all kinds of [RecordedGroup] do alike with their members.
final class RecordedMembers {
    private RecordedMembers() {}

    /// @param found what the group has under the id
    /// @throws ApiException UNKNOWN_MEMBER_ID
    static <M> M require(String groupId, String memberId, @Nullable M found) {
        if (found == null) {
            throw new ApiException(Errors.UNKNOWN_MEMBER_ID, "Group " + groupId + " has no member '" + memberId + "'.");
        }
        return found;
    }

    /// @param found the static member of this name
    /// @throws ApiException UNKNOWN_MEMBER_ID
    static <M> M requireInstance(String groupId, String instanceId, @Nullable M found) {
        if (found == null) {
            throw new ApiException(
                    Errors.UNKNOWN_MEMBER_ID, "Group " + groupId + " has no instance " + instanceId + ".");
        }
        return found;
    }

    /// @param holderId the member that the instance is now
    /// @throws ApiException FENCED_INSTANCE_ID if that is another one
    static void requireHolder(String groupId, String instanceId, String holderId, String memberId) {
        if (!holderId.equals(memberId)) {
            throw new ApiException(
                    Errors.FENCED_INSTANCE_ID,
                    "Instance " + instanceId + " of group " + groupId + " is member " + holderId + " now, not "
                            + memberId + ".");
        }
    }

    /// The members after the tombstone of one's current assignment. Compaction may have left nothing else of it.
    static <M> PSortedMap<String, M> unassigned(
            PSortedMap<String, M> members, String memberId, UnaryOperator<M> clear) {
        M member = members.get(memberId);
        return member == null ? members : members.plus(memberId, clear.apply(member));
    }
}
