package io.moldau.sim;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.TrashedTopic;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Seeds in which the clients' topics are deleted and undeleted under load and faults. The other checkers know nothing
/// of it, so they demand every record, offset and end of a transaction back. This one adds that a topic returns with
/// its id and in a higher leader epoch, and that no log stays in a broker's trash without its topic.
final class Undeletes {
    static final long FIRST_SEED = 250_000;

    private final SimulatedCluster cluster;
    private final SplittableRandom random;
    /// The deleted topics by name, until they are seen back.
    private final Map<String, TopicImage> away = new TreeMap<>();
    /// The last offset of the metadata at which a topic was in the trash.
    private final Map<Uuid, Long> lastInTrash = new HashMap<>();

    private boolean calm;
    private boolean reclaimed;

    Undeletes(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.scheduler().split();
    }

    static boolean isIn(long seed) {
        return SeedFamily.UNDELETES.isIn(seed);
    }

    /// A full disk purges the clients' topics, which ends a run. So only every fourth seed has one. Old
    /// voters would purge a topic that the recovered quorum has undeleted.
    static boolean keepsDisksFree(long seed) {
        return isIn(seed) && (seed % 4 != 3 || LostQuorum.isIn(seed));
    }

    /// Whether a topic of the clients was purged for a full disk. Nothing more can be demanded of it then.
    boolean hasReclaimed() {
        return reclaimed;
    }

    void start() {
        cluster.admin().keepDeletedTopics();
        next();
    }

    void calmDown() {
        calm = true;
    }

    private void next() {
        cluster.scheduler().after(random.nextLong(300_000_000, 3_000_000_000L), null, "trash", () -> {
            act(cluster.checks().metadata().image());
            next();
        });
    }

    private void act(MetadataImage image) {
        if (!cluster.admin().isDone() || image.backups().isRestoring()) {
            return;
        }
        // A quorum recovery can lose a deletion or an undelete.
        away.values().removeIf(topic -> image.topics().topic(topic.id()) != null);
        for (TrashedTopic trashed : image.trash().oldestFirst()) {
            if (trashed.name().startsWith(SimulatedCluster.TOPIC_PREFIX)) {
                away.putIfAbsent(trashed.name(), trashed.topic());
            }
            if (away.containsKey(trashed.name())) {
                cluster.admin().undelete(trashed.id(), trashed.name());
            } else if (calm || random.nextBoolean()) {
                cluster.admin().purge(trashed.id());
            }
        }
        TopicImage topic = image.topics()
                .topic(SimulatedCluster.topic(random.nextInt(cluster.scenario().topics())));
        if (!calm && topic != null && cluster.clients().areStarted() && !away.containsKey(topic.name())) {
            away.put(topic.name(), topic);
            cluster.admin().deleteById(topic.id());
        }
    }

    /// The quorum has committed a batch.
    void committed(MetadataImage before, MetadataImage now) {
        for (TrashedTopic trashed : before.trash().oldestFirst()) {
            lastInTrash.put(trashed.id(), now.offset() - 1);
            if (now.trash().contains(trashed.id()) || !away.containsKey(trashed.name())) {
                continue;
            }
            away.remove(trashed.name());
            TopicImage back = now.topics().topic(trashed.name());
            if (back == null && cluster.log().kinds().contains("disk fills")) {
                reclaimed = true;
                cluster.log().note(null, "reclaimed", trashed.name());
                continue;
            }
            if (back == null || !back.id().equals(trashed.id())) {
                cluster.fail(trashed.name() + " left the trash and is not back", null);
                continue;
            }
            trashed.topic().partitions().forEach((index, old) -> {
                var partition = back.partition(index);
                if (partition == null || partition.leaderEpoch() <= old.leaderEpoch()) {
                    cluster.fail(trashed.name() + "-" + index + " is back without a new leader epoch", null);
                }
            });
            cluster.log().note(null, "undeleted", trashed.name());
        }
    }

    /// To be called when a request is sent to the node. Says at the response whether the node may have taken the topic
    /// for deleted in between.
    BooleanSupplier mayHide(int node, Uuid topicId) {
        SimulatedNode.Process process = cluster.node(node).process();
        SimulatedNode.Broker broker = process == null ? null : process.broker();
        long known = broker == null ? -1 : broker.cache().image().offset();
        return () -> reclaimed || wasInTrashSince(topicId, known);
    }

    boolean wasInTrashSince(Uuid topicId, long metadataOffset) {
        return cluster.checks().metadata().image().trash().contains(topicId)
                || lastInTrash.getOrDefault(topicId, Long.MIN_VALUE) >= metadataOffset;
    }

    @Nullable
    String complaint(MetadataImage image) {
        if (!away.isEmpty() || !image.trash().isEmpty()) {
            return "the trash is not empty, or " + away.keySet() + " are not back";
        }
        for (SimulatedNode node : cluster.nodes()) {
            SimulatedNode.Process process = node.process();
            SimulatedNode.Broker broker = process == null ? null : process.broker();
            if (broker != null && !broker.view().logs().trash().logs().isEmpty()) {
                return node + " still has "
                        + broker.view().logs().trash().topicIds().keySet();
            }
        }
        return null;
    }
}
