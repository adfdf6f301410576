package io.moldau.broker.replica;

import io.moldau.log.append.AppendOrigin;
import io.moldau.log.producer.TransactionTerms;

/// Under which conditions batches may be appended.
///
/// @param expectedLeaderEpoch the append is refused in another leader epoch; [#ANY_EPOCH] does not care
/// @param allInSync refuse if fewer than `min.insync.replicas` are in sync (acks=all)
/// @param transaction what is known of the transaction the batches belong to
/// @param sendsAhead the producer sends to a new leader while earlier batches are in flight to the old one
public record AppendTerms(
        AppendOrigin origin,
        int expectedLeaderEpoch,
        boolean allInSync,
        TransactionTerms transaction,
        boolean sendsAhead) {

    public static final int ANY_EPOCH = -1;

    /// A client's batch with acks=0 or acks=1.
    public static final AppendTerms CLIENT_LEADER = new AppendTerms(AppendOrigin.CLIENT, ANY_EPOCH, false);

    /// A client's batch with acks=all.
    public static final AppendTerms CLIENT_ALL = new AppendTerms(AppendOrigin.CLIENT, ANY_EPOCH, true);

    private static final AppendTerms VALIDATED_LEADER =
            new AppendTerms(AppendOrigin.VALIDATED_CLIENT, ANY_EPOCH, false);
    private static final AppendTerms VALIDATED_ALL = new AppendTerms(AppendOrigin.VALIDATED_CLIENT, ANY_EPOCH, true);

    private static final AppendTerms SENT_AHEAD =
            new AppendTerms(AppendOrigin.VALIDATED_CLIENT, ANY_EPOCH, true, TransactionTerms.NONE, true);

    /// A client's batch.
    ///
    /// @param validated whether it has passed all that [AppendOrigin#VALIDATED_CLIENT] stands for
    public static AppendTerms ofClient(boolean allInSync, boolean validated) {
        if (validated) {
            return allInSync ? VALIDATED_ALL : VALIDATED_LEADER;
        }
        return allInSync ? CLIENT_ALL : CLIENT_LEADER;
    }

    /// The same for a producer that may send ahead. Only a valid batch with acks=all can be an idempotent one's.
    public static AppendTerms ofClient(boolean allInSync, boolean validated, boolean sendsAhead) {
        return allInSync && validated && sendsAhead ? SENT_AHEAD : ofClient(allInSync, validated);
    }

    public AppendTerms(AppendOrigin origin, int expectedLeaderEpoch, boolean allInSync, TransactionTerms transaction) {
        this(origin, expectedLeaderEpoch, allInSync, transaction, false);
    }

    public AppendTerms(AppendOrigin origin, int expectedLeaderEpoch, boolean allInSync) {
        this(origin, expectedLeaderEpoch, allInSync, TransactionTerms.NONE);
    }

    public AppendTerms with(TransactionTerms newTransaction) {
        return new AppendTerms(origin, expectedLeaderEpoch, allInSync, newTransaction, sendsAhead);
    }
}
