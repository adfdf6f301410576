package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.consumer.CurrentAssignment;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import java.util.function.BooleanSupplier;

/// Whether a member may go on with the epoch it names (KIP-848).
final class MemberEpochs {

    private MemberEpochs() {}

    /// @param said by the member
    /// @param epoch it is in
    /// @param previousEpoch it names if it missed the answer that told it the epoch
    /// @param ownsNoMore whether all it says it has is what it may have
    /// @throws ApiException FENCED_MEMBER_EPOCH
    static void require(String memberId, int said, int epoch, int previousEpoch, BooleanSupplier ownsNoMore) {
        if (said == CurrentAssignment.JOINING || said == epoch) {
            return;
        }
        boolean missedAnAnswer = said < epoch && said == previousEpoch && ownsNoMore.getAsBoolean();
        if (!missedAnAnswer) {
            throw new ApiException(
                    Errors.FENCED_MEMBER_EPOCH,
                    "Member " + memberId + " is in epoch " + epoch + ", not " + said
                            + ". Abandon all partitions and rejoin.");
        }
    }
}
