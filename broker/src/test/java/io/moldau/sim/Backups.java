package io.moldau.sim;

import io.moldau.broker.backup.BackupPruning;
import io.moldau.broker.backup.BackupStore;
import io.moldau.broker.backup.CutName;
import io.moldau.broker.backup.SavedBatches;
import io.moldau.broker.component.backup.StaleRestore;
import io.moldau.broker.coordinator.group.OffsetsTopic;
import io.moldau.broker.coordinator.transaction.TransactionRecordDecoder;
import io.moldau.broker.coordinator.transaction.TransactionsTopic;
import io.moldau.broker.coordinator.transaction.generated.TransactionLogValue;
import io.moldau.broker.replica.Partition;
import io.moldau.common.TopicPartition;
import io.moldau.log.dir.TrashNames;
import io.moldau.log.store.SimulatedStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.record.Id;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.wire.record.DecompressionLimits;
import io.moldau.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Continuous backups to a faulty store, with prunes beside them. Every cut is read back and checked.
final class Backups {
    static final long FIRST_SEED = 270_000;
    static final String URL = "file:/backups";

    private static final long LOOK_NANOS = 500_000;
    private static final long ROUND_NANOS = 1_500_000_000;
    private static final byte ONGOING = 1;
    private static final byte PREPARE_COMMIT = 2;
    private static final byte PREPARE_ABORT = 3;

    private final SimulatedCluster cluster;
    private final SimulatedStore objects;
    private final SplittableRandom random;
    private final Set<CutName> checked = new HashSet<>();

    /// By topic, for the cut that is being checked.
    private final Map<String, String> trashNames = new HashMap<>();

    /// When each high watermark of each partition was first seen.
    private final Map<TopicPartition, TreeMap<Long, Long>> committedAt = new HashMap<>();

    /// Its own, so that the choice of a cut does not change the run.
    private final SplittableRandom choice;

    private @Nullable RestoredCut toRestore;
    private int candidates;

    /// By source, the time of the oldest cut that the last prune was to keep.
    private final Map<String, Long> prunedBeforeMs = new HashMap<>();

    Backups(SimulatedCluster cluster) {
        this.choice = new SplittableRandom(cluster.seed());
        this.cluster = cluster;
        this.objects = cluster.store(URL);
        this.random = cluster.scheduler().split();
    }

    static boolean isIn(long seed) {
        return SeedFamily.BACKUPS.isIn(seed);
    }

    void start() {
        look();
        round();
    }

    /// A cut from any time of the run, null if there was none.
    @Nullable
    RestoredCut toRestore() {
        return toRestore;
    }

    private void look() {
        for (SimulatedNode node : cluster.nodes()) {
            SimulatedNode.Process process = node.process();
            SimulatedNode.Broker broker = process == null ? null : process.broker();
            for (Partition partition :
                    broker == null ? List.<Partition>of() : broker.partitions().onlinePartitions()) {
                var times = committedAt.computeIfAbsent(partition.topicPartition(), _ -> new TreeMap<>());
                if (times.isEmpty() || times.lastKey() < partition.highWatermark()) {
                    times.put(partition.highWatermark(), cluster.scheduler().now());
                }
            }
        }
        cluster.scheduler().after(LOOK_NANOS, null, "look at high watermarks", this::look);
    }

    private void round() {
        SimulatedStore snapshot = objects.snapshot();
        var store = new BackupStore(snapshot);
        Restore restore = cluster.restore();
        try {
            String own =
                    cluster.checks().metadata().image().cluster().incarnation().toString();
            List<CutName> cuts = store.cuts().stream()
                    .filter(it -> restore == null || it.source().equals(own))
                    .filter(it -> !hasArrivedAfterPrune(it))
                    .toList();
            for (CutName cut : cuts) {
                // Old cuts are read again, because a prune may have damaged them.
                check(store, cut);
                if (checked.add(cut)) {
                    cluster.log().note(null, "cut checked", "");
                }
                // While a clock is behind, a write that timed out and its successor can get the same time.
                boolean canBeNamed = store.find(cut.source(), cut.timeMs()).equals(cut);
                if (canBeNamed && choice.nextInt(++candidates) == 0) {
                    RestoredCut stored = RestoredCut.of(cluster, snapshot, cut);
                    toRestore = choice.nextBoolean() ? stored : stored.withStalePartitions(choice);
                }
            }
            // A cut that the metadata does not list is recognized by its time.
            if (restore == null
                    && !cluster.log().kinds().contains("clock step")
                    && objects.keys().stream().anyMatch(key -> key.startsWith("forks/"))) {
                cluster.fail("a backup has marked a cut of its own history as another's", null);
            }
            if (cuts.size() > 2) {
                prune(cuts.get(1));
            }
        } catch (StoreException e) {
            cluster.fail("a cut cannot be restored: " + e.getMessage(), e);
        }
        boolean mayFail = restore == null || !restore.isCalm();
        objects.setFailureRate(mayFail && random.nextInt(3) == 0 ? 0.05 : 0);
        objects.setDown(mayFail && random.nextInt(8) == 0);
        cluster.scheduler().after(ROUND_NANOS, null, "round of backup checks", this::round);
    }

    /// The write of a cut that timed out can take effect later. `backup.md` states that it may lack objects then.
    private boolean hasArrivedAfterPrune(CutName cut) {
        return !checked.contains(cut) && cut.timeMs() < prunedBeforeMs.getOrDefault(cut.source(), Long.MIN_VALUE);
    }

    private void prune(CutName oldestKept) {
        prunedBeforeMs.put(oldestKept.source(), oldestKept.timeMs());
        try {
            new BackupPruning(new BackupStore(objects), oldestKept.source())
                    .prune(oldestKept.timeMs(), oldestKept.timeMs());
            cluster.log().note(null, "backup pruned", "");
        } catch (StoreException e) {
            cluster.log().note(null, "prune interrupted", "");
        }
    }

    private void check(BackupStore store, CutName name) throws StoreException {
        SavedCut cut = store.read(name);
        Map<Id, String> topics = new HashMap<>();
        cut.getTopicsList().forEach(topic -> topics.put(topic.getId(), topic.getName()));
        topics.forEach((id, topic) -> trashNames.put(topic, TrashNames.of(MetadataRecords.uuid(id))));
        Map<TopicPartition, List<RecordBatch>> logs = new LinkedHashMap<>();
        var restore = new StaleRestore(cut);
        Set<TopicPartition> aborted = new HashSet<>();
        long groupsIncludedUntil = Long.MIN_VALUE;
        long dataMissingFrom = Long.MAX_VALUE;
        for (SavedChain chain : cut.getChainsList()) {
            var partition =
                    new TopicPartition(Objects.requireNonNull(topics.get(chain.getTopicId())), chain.getPartition());
            List<RecordBatch> batches = SavedBatches.of(store, name, chain);
            logs.put(partition, batches);
            checkOffsets(partition, chain, batches);
            if (restore.abortsTransactions(chain)) {
                aborted.add(partition);
            }
            var times = committedAt.getOrDefault(partition, new TreeMap<>());
            var last = times.ceilingEntry(chain.getEndOffset());
            var next = times.higherEntry(chain.getEndOffset());
            if (partition.topic().equals(OffsetsTopic.NAME) && last != null && chain.getEndOffset() > 0) {
                groupsIncludedUntil = Math.max(groupsIncludedUntil, last.getValue());
            } else if (!partition.topic().startsWith("__") && next != null && !restore.isStale(chain)) {
                dataMissingFrom = Math.min(dataMissingFrom, next.getValue());
            }
        }
        if (groupsIncludedUntil > dataMissingFrom) {
            cluster.fail(
                    "cut " + name.timeMs() + " has group offsets that were committed after records which it lacks: at "
                            + groupsIncludedUntil / 1_000 + " and " + dataMissingFrom / 1_000 + " us",
                    null);
        }
        if (cut.getStaleCount() > 0 && !name.isIncomplete()) {
            cluster.fail("cut " + name.timeMs() + " has stale partitions, and is named as complete", null);
        }
        checkTransactions(name, logs, aborted);
    }

    private void checkOffsets(TopicPartition partition, SavedChain chain, List<RecordBatch> batches) {
        long next = chain.getStartOffset();
        for (RecordBatch batch : batches) {
            boolean gap = batch.baseOffset() > next
                    && !Scenario.isInternal(partition.topic())
                    && !Compaction.applies(cluster.seed(), partition.topic());
            if (gap || (batch.baseOffset() < next && next > chain.getStartOffset())) {
                cluster.fail(
                        "the backup of " + partition + " goes from offset " + next + " to " + batch.baseOffset(), null);
            }
            next = Math.max(next, batch.nextOffset());
        }
        if (next != chain.getEndOffset()) {
            cluster.fail("the backup of " + partition + " ends at " + next + ", not " + chain.getEndOffset(), null);
        }
    }

    /// The restored coordinator must end every transaction that is open in a partition.
    ///
    /// @param aborted the partitions in which the restore itself does that
    private void checkTransactions(
            CutName name, Map<TopicPartition, List<RecordBatch>> logs, Set<TopicPartition> aborted) {
        Map<ByteBuffer, TransactionLogValue> states = new HashMap<>();
        logs.forEach((partition, batches) -> {
            for (RecordBatch batch :
                    partition.topic().equals(TransactionsTopic.NAME) ? batches : List.<RecordBatch>of()) {
                for (var record : batch.records(DecompressionLimits.DEFAULT)) {
                    ByteBuffer key = Objects.requireNonNull(record.key());
                    states.remove(key);
                    var decoded = new TransactionRecordDecoder().decode(key.duplicate(), record.value());
                    if (decoded != null && decoded.value() instanceof TransactionLogValue state) {
                        states.put(key, state);
                    }
                }
            }
        });
        logs.forEach((partition, batches) -> {
            Set<Long> open = new TreeSet<>();
            for (RecordBatch batch : batches) {
                if (batch.isControl()) {
                    open.remove(batch.producerId());
                } else if (batch.isTransactional() && batch.recordCount() > 0) {
                    open.add(batch.producerId());
                }
            }
            for (long producer : open) {
                if (!aborted.contains(partition)
                        && states.values().stream()
                                .noneMatch(state -> state.producerId() == producer && willEnd(state, partition))) {
                    cluster.fail(
                            "cut " + name.timeMs() + " leaves a transaction of producer " + producer + " open in "
                                    + partition + " for good",
                            null);
                }
            }
        });
    }

    /// An end that the topic missed in the trash is stored under the topic's name there.
    private boolean willEnd(TransactionLogValue state, TopicPartition partition) {
        String inTrash = trashNames.get(partition.topic());
        return List.of(ONGOING, PREPARE_COMMIT, PREPARE_ABORT).contains(state.transactionStatus())
                && Objects.requireNonNull(state.transactionPartitions()).stream()
                        .anyMatch(it -> (it.topic().equals(partition.topic())
                                        || it.topic().equals(inTrash))
                                && it.partitionIds().contains(partition.partition()));
    }
}
