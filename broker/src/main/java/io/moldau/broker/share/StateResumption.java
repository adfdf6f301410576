package io.moldau.broker.share;

import io.moldau.broker.replica.Partition;
import io.moldau.broker.share.StoredState.Loaded.Found;
import io.moldau.log.epoch.LeaderEpochHistory;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares a group's stored state with the log of this leader. Reads the disk, so not for event loops. Its attempts
/// follow each other, on any thread.
final class StateResumption {

    private static final Logger LOG = LoggerFactory.getLogger(StateResumption.class);

    /// @param state with a start offset, also if the stored one had none
    /// @param validEnd see [WriterPosition#validEnd]
    /// @param recentEpochs for the [WriterPosition] of later writes
    record Resumed(Found state, long validEnd, LeaderEpochHistory recentEpochs) {}

    private final SharePartition.Key key;
    private final Partition partition;
    private final int leaderEpoch;
    private final SharePartition.Services services;

    private volatile @Nullable DivergenceSearch divergence;
    private volatile @Nullable Wait wait;

    /// The first reason stays, because each change of a hazard is logged.
    private record Wait(String reason, long sinceNanos) {}

    StateResumption(SharePartition.Key key, Partition partition, int leaderEpoch, SharePartition.Services services) {
        this.key = key;
        this.partition = partition;
        this.leaderEpoch = leaderEpoch;
        this.services = services;
    }

    /// Whether neither the settings nor the state are those of a work queue.
    static boolean isPlain(QueueSettings wanted, Found found) {
        return wanted.isPlain()
                && found.queue().delays() == null
                && found.queue().parked() == null;
    }

    /// @throws IOException also while a batch is being downloaded; the next attempt continues the search
    Resumed resume(Found found, QueueSettings wanted) throws IOException {
        Found state =
                found.startOffset() < 0 ? StartOffsets.firstState(found, key.groupId(), partition, services) : found;
        long logEnd = partition.logEndOffset();
        LeaderEpochHistory epochs = partition.log().leaderEpochs();
        long validEnd = logEnd;
        if (state.queue().writtenAt() instanceof WriterPosition writer) {
            validEnd = writer.validEnd(state.startOffset(), epochs, logEnd);
            long unverifiedEnd = isPlain(wanted, state)
                    ? 0
                    : writer.unverifiedEnd(state.startOffset(), epochs, logEnd, uncleanEpoch());
            if (unverifiedEnd > partition.logStartOffset()) {
                validEnd = Math.min(validEnd, divergenceInTier(writer, unverifiedEnd));
            }
        }
        wait = null;
        return new Resumed(state, validEnd, WriterPosition.recent(epochs, leaderEpoch, logEnd));
    }

    /// [#resume] has failed, and will be called again.
    void failed(String reason) {
        if (wait == null) {
            wait = new Wait(reason, services.time().nanoseconds());
        }
    }

    /// The text of a hazard; null if there is no cause for one. Any thread.
    @Nullable
    String describeStall() {
        Wait known = wait;
        return known == null || services.time().nanoseconds() - known.sinceNanos() < ReadStall.HAZARD_NANOS
                ? null
                : "The share group '" + key.groupId() + "' gets no records of " + partition.topicPartition()
                        + " until this broker has found its position in the log (" + known.reason()
                        + "). Bring the other replicas"
                        + (partition.tier().pointer().hasRecords() ? " and tiered storage" : "")
                        + " online; this broker's log has details.";
    }

    /// Retention distrusts such a position once the log's epochs no longer reach back to it.
    boolean hasOutdatedPosition(Found found) {
        return found.queue().writtenAt() instanceof WriterPosition writer && writer.precedes(uncleanEpoch());
    }

    private int uncleanEpoch() {
        return services.settings().uncleanEpoch(partition.topicPartition());
    }

    /// @return see [DivergenceSearch#result]
    private long divergenceInTier(WriterPosition writer, long end) throws IOException {
        DivergenceSearch search = divergence;
        if (search == null) {
            LOG.info(
                    "A work queue waits to compare its state with the tier, since records may have been lost key={}",
                    key);
            search = new DivergenceSearch(writer.epochs().latestEpoch(), end);
            divergence = search;
        }
        var reader = QueueReader.ofLeader(partition, services.queues().buffers(), services.counters());
        if (!search.advance(partition.logStartOffset(), reader::batchAt)) {
            throw new IOException("a batch is being downloaded");
        }
        return search.result();
    }
}
