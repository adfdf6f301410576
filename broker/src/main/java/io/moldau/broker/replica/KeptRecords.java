package io.moldau.broker.replica;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.log.PartitionLog;
import io.moldau.log.dir.LogDirState;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.TruncatedCopies;
import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The last defence against a leader that lacks acknowledged records: a follower copies them aside before it truncates
/// them, or does not truncate. The hazard stays raised, also across restarts, until the copies are gone. Thread-safe.
public final class KeptRecords implements TruncationGuard {

    private static final Logger LOG = LoggerFactory.getLogger(KeptRecords.class);

    private static final String COPIES = "truncated records";

    private record Refusal(PartitionLog log, long endOffset, String text) {}

    private final LogDirs logs;
    private final TruncatedCopies files;
    private final Hazards hazards;
    private final Set<Path> copies = new ConcurrentSkipListSet<>();
    private final Map<TopicPartition, Refusal> refusals = new ConcurrentHashMap<>();

    /// Finds the copies that earlier runs made.
    public KeptRecords(LogDirs logs, LogStorage storage, Hazards hazards) {
        this.logs = logs;
        this.files = new TruncatedCopies(storage);
        this.hazards = hazards;
        for (LogDirState directory : logs.directories()) {
            try {
                if (directory instanceof LogDirState.Online) {
                    copies.addAll(files.list(directory.path()));
                }
            } catch (IOException e) {
                LOG.warn("A log directory cannot be listed path={}", directory.path(), e);
            }
        }
        report();
    }

    @Override
    public void keep(PartitionLog log, long offset, FollowerTerm term) {
        keep(log, offset, Long.MAX_VALUE, term);
    }

    @Override
    public void keep(PartitionLog log, long offset, long endOffset, FollowerTerm term) {
        TopicPartition partition = log.topicPartition();
        try {
            Path copy = files.write(log, offset, endOffset, term.leaderEpoch());
            LOG.error(
                    "The leader lacks records that may have been acknowledged; they are kept in a copy partition={}"
                            + " fromOffset={} toOffset={} leader={} leaderEpoch={} copy={}",
                    partition,
                    offset,
                    Math.min(endOffset, log.logEndOffset()),
                    term.leaderId(),
                    term.leaderEpoch(),
                    copy);
            copies.add(copy);
            endRefusal(partition);
            report();
        } catch (IOException e) {
            LOG.debug("Records cannot be copied aside partition={}", partition, e);
            String loss = endOffset == Long.MAX_VALUE
                    ? "Broker " + term.leaderId() + " leads " + partition + " and lacks the records from offset "
                            + offset + " on"
                    : "The tier of " + partition + " has lost records between offsets " + offset + " and " + endOffset;
            String text = loss + ", which may have been acknowledged. This replica has them and does not follow the"
                    + " leader until it can copy them aside (" + e.getMessage() + "). Free space in " + log.logDir()
                    + " or repair its disk.";
            // The first text is kept, because the reason has figures that change with every attempt. It is raised each
            // time, because Hazards drops subjects beyond its limit.
            Refusal first = refusals.computeIfAbsent(partition, _ -> new Refusal(log, log.logEndOffset(), text));
            hazards.raise(Hazard.COMMITTED_RECORDS_AT_RISK, partition.toString(), first.text());
            if (e instanceof DiskException disk && disk.isReadError() && hasSpaceForSecondLog(log)) {
                // A rename needs no read, so LogRenewal keeps the whole log instead.
                log.setOutdated(true);
            }
            throw new ApiException(Errors.UNKNOWN_SERVER_ERROR, text);
        }
    }

    @Override
    public boolean startedAfterCrash() {
        return logs.previousBrokerEpoch() < 0;
    }

    @Override
    public void keepIfPossible(PartitionLog log, long offset) {
        logs.keepDiscarded(log, offset);
    }

    private static boolean hasSpaceForSecondLog(PartitionLog log) {
        return log.view().sizeInBytes() <= log.space().state().usableBytes() / 2;
    }

    /// Whether the log has records that its leader lacks and that could not be copied aside.
    boolean hasOnlyCopy(PartitionLog log) {
        return refusals.get(log.topicPartition()) instanceof Refusal refusal && refusal.log() == log;
    }

    /// Clears the hazard of copies that were removed and of replicas that went on. To be called from time to time.
    public void check() {
        if (copies.removeIf(copy -> !files.exists(copy))) {
            report();
        }
        refusals.forEach((partition, refusal) -> {
            if (logs.get(partition) != refusal.log() || refusal.log().logEndOffset() != refusal.endOffset()) {
                endRefusal(partition);
            }
        });
    }

    private void endRefusal(TopicPartition partition) {
        if (refusals.remove(partition) != null) {
            hazards.clear(Hazard.COMMITTED_RECORDS_AT_RISK, partition.toString());
        }
    }

    private synchronized void report() {
        copies.stream()
                .findFirst()
                .ifPresentOrElse(
                        first -> hazards.raise(
                                Hazard.COMMITTED_RECORDS_AT_RISK,
                                COPIES,
                                "A leader lacked records that may have been acknowledged, after an unclean election or because"
                                        + " its disk or the metadata was restored from an older copy, or because its tier lost them. Consumers no longer see them. This broker"
                                        + " kept them in " + first
                                        + (copies.size() > 1
                                                ? " and " + (copies.size() - 1) + " more such folders"
                                                : "")
                                        + ". Read the segment files with 'moldau log dump', produce again what you need, then remove the folder."
                                        + " A copy of what a tier lost can include records that consumers still get; do not produce those again."
                                        + " In a compacted topic the leader may only have compacted them away: do not produce a value that a newer one has replaced."
                                        + " After an unclean election, replicas of such a topic can differ for these keys, and those of"
                                        + " a transaction whose marker is in the folder, until each is written or deleted again."),
                        () -> hazards.clear(Hazard.COMMITTED_RECORDS_AT_RISK, COPIES));
    }
}
