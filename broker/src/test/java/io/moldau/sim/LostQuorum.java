package io.moldau.sim;

import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.quorum.AppliedMetadata;
import io.moldau.metadata.quorum.SimulatedQuorum;
import io.moldau.metadata.recovery.MetadataCopyFormat;
import io.moldau.metadata.recovery.RecoveredMetadata;
import io.moldau.metadata.recovery.RecoverySource;
import io.moldau.metadata.recovery.RecoverySources;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Destroys the quorum in the middle of the [Nemesis]' faults and recovers it, with every checker on. The
/// source is a survivor that lags, or the brokers' copies.
///
/// The other two voters then come back with their old logs. They are never fenced here, since the simulated
/// quorum has no admission: they elect a leader and serve the brokers that have not met the recovered quorum
/// yet. Later they join it with empty disks.
final class LostQuorum {
    static final long FIRST_SEED = 600_000;
    private static final int MOST_LAG = 60;

    private final SimulatedCluster cluster;
    private final SplittableRandom random;
    private final int survivor;
    private SimulatedQuorum.@Nullable Group oldVoters;

    LostQuorum(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.scheduler().split();
        this.survivor = random.nextInt(cluster.scenario().controllers());
    }

    static boolean isIn(long seed) {
        return SeedFamily.LOST_QUORUM.isIn(seed);
    }

    /// Whether a recovery is to come or unfinished, so that a change of the metadata may not last.
    static boolean mayLoseChanges(SimulatedCluster cluster) {
        MetadataImage image = cluster.checks().metadata().image();
        return isIn(cluster.seed())
                && cluster.restore() == null
                && (image.history().recovery().isNone() || image.isRecoveryUnfinished());
    }

    void start() {
        after(4_000 + random.nextInt(1_000 * (cluster.faultSeconds() - 4)), this::recover);
    }

    /// The quorum that is not the cluster's any more, while its voters run.
    SimulatedQuorum.@Nullable Group oldVoters() {
        return oldVoters;
    }

    boolean isOldVoter(int node) {
        return oldVoters != null && node != survivor;
    }

    private void recover() {
        List<SimulatedNode> controllers =
                cluster.nodes().subList(0, cluster.scenario().controllers());
        controllers.forEach(node -> cluster.crash(node, SimulatedNode.End.KILLED));
        MetadataChecker metadata = cluster.checks().metadata();
        metadata.followQuorum();
        MetadataImage lost = metadata.image();
        MetadataImage recovered = RecoveredMetadata.of(
                RecoverySources.of(sources(lost)),
                List.of(),
                cluster.node(survivor).milliseconds(),
                random);
        cluster.log().note(cluster.node(survivor), "quorum recovered", "", recovered.offset());
        checkNothingFalls(cluster, lost, recovered);
        SimulatedQuorum.Group old = cluster.quorum();
        controllers.forEach(node -> old.reconnect(node.id()));
        oldVoters = old;
        metadata.quorumIsRecovered(recovered);
        cluster.replaceQuorum(SimulatedQuorum.Group.recovered(
                controllers.size(),
                random.split(),
                AppliedMetadata.TAIL_BYTES,
                cluster.scenario().metadataTail(),
                recovered));
        controllers.forEach(node -> after(random.nextInt(4_000), node::start));
        after(500, this::electOldVoter);
        after(5_000 + random.nextInt(5_000), () -> {
            List<SimulatedNode> joining =
                    controllers.stream().filter(node -> node.id() != survivor).toList();
            joining.forEach(node -> cluster.crash(node, SimulatedNode.End.KILLED));
            oldVoters = null;
            joining.forEach(node -> after(random.nextInt(1_000), node::start));
            cluster.admin().finishRecovery();
        });
    }

    private void electOldVoter() {
        SimulatedQuorum.Group old = oldVoters;
        if (old == null) {
            return;
        }
        List<Integer> running = old.members().stream()
                .map(old.members()::indexOf)
                .filter(old::isReachable)
                .toList();
        if (old.leader() < 0 && running.size() > 1) {
            cluster.log().note(null, "old voters lead", "");
            old.elect(running.get(random.nextInt(running.size())));
        }
        after(300, this::electOldVoter);
    }

    private List<RecoverySource> sources(MetadataImage lost) {
        MetadataImage stale =
                cluster.checks().metadata().imageAt(Math.max(0, lost.offset() - random.nextInt(MOST_LAG)));
        var sources = new ArrayList<RecoverySource>();
        if (!stale.isEmpty() && random.nextInt(3) > 0) {
            sources.add(new RecoverySource("survivor", RecoverySource.Kind.CONTROLLER, survivor, stale, 0, ""));
            // As --without-copies, where that loses only leaders, ISRs and registrations.
            if (placement(stale).equals(placement(lost)) && tiered(stale).equals(tiered(lost))) {
                cluster.log().note(null, "stale source", "", stale.offset(), lost.offset());
                return sources;
            }
        }
        for (SimulatedNode node : cluster.nodes()) {
            DiskCopy.of(node.disk()).files().forEach((path, bytes) -> {
                if (path.endsWith(MetadataCopyFormat.FILE_NAME)) {
                    try {
                        sources.add(MetadataCopyFormat.read(node + " " + path, new ByteArrayInputStream(bytes)));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
            });
        }
        cluster.log().note(null, "copies read", "", sources.size());
        return sources;
    }

    private static Map<String, List<Integer>> placement(MetadataImage image) {
        Map<String, List<Integer>> all = new HashMap<>();
        for (TopicImage topic : image.topics().topics()) {
            topic.partitions().forEach((id, partition) -> all.put(topic.id() + "-" + id, partition.replicas()));
        }
        image.trash().oldestFirst().forEach(trashed -> all.put(trashed.id().toString(), List.of()));
        return all;
    }

    /// Metadata from before a partition's first upload loses its tier, as `tiered-storage.md` states.
    private static Set<String> tiered(MetadataImage image) {
        Set<String> all = new HashSet<>();
        for (TopicImage topic : image.topics().topics()) {
            image.tiers().pointers(topic.id()).forEach((id, pointer) -> {
                if (pointer.hasRecords()) {
                    all.add(topic.id() + "-" + id);
                }
            });
        }
        return all;
    }

    /// Every epoch and the next producer id of recovered metadata lie above those that were in use before.
    static void checkNothingFalls(SimulatedCluster cluster, MetadataImage before, MetadataImage after) {
        boolean rises =
                after.producerIds().nextProducerId() > before.producerIds().nextProducerId();
        for (BrokerRegistration broker : before.cluster().brokers()) {
            BrokerRegistration now = after.cluster().broker(broker.id());
            rises &= (now == null ? after.cluster().lastBrokerEpoch() : now.epoch()) > broker.epoch();
        }
        for (TopicImage topic : before.topics().topics()) {
            for (Map.Entry<Integer, PartitionRegistration> old :
                    topic.partitions().entrySet()) {
                PartitionRegistration now = after.topics().partition(topic.id(), old.getKey());
                rises &= now == null
                        || (now.leaderEpoch() > old.getValue().leaderEpoch()
                                && now.partitionEpoch() > old.getValue().partitionEpoch());
            }
        }
        if (!rises) {
            cluster.fail("an epoch or producer id falls in the recovery, from\n" + before + "\nto\n" + after, null);
        }
    }

    private void after(int ms, Runnable task) {
        cluster.scheduler().after(TimeUnit.MILLISECONDS.toNanos(ms), null, "lost quorum", task);
    }
}
