package io.moldau.sim;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataProvenance;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.TopicsDelta;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// What a broker takes for the metadata is what the quorum had committed at that offset, and never goes back.
final class MetadataChecker {

    private final SimulatedCluster cluster;
    /// The images of each log that an operator has replaced. A broker may still hold one of them.
    private final List<List<MetadataImage>> replaced = new ArrayList<>();

    private final List<MetadataImage> images = new ArrayList<>();
    private final Map<Integer, MetadataImage> seen = new HashMap<>();
    private MetadataImage image = MetadataImage.EMPTY;

    /// The offset of the first of `images`.
    private long base;

    MetadataChecker(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /// The metadata as committed.
    MetadataImage image() {
        return image;
    }

    /// Of the registration that is committed, -1 if there is none.
    long brokerEpoch(int broker) {
        BrokerRegistration it = image.cluster().broker(broker);
        return it == null ? -1 : it.epoch();
    }

    /// To be called before the quorum's log is replaced.
    void quorumIsReplaced() {
        followQuorum();
        replaced.add(List.copyOf(images));
        images.clear();
        image = MetadataImage.EMPTY;
    }

    /// The log begins again with this snapshot.
    void quorumIsRecovered(MetadataImage recovered) {
        images.clear();
        images.add(recovered);
        base = recovered.offset();
        image = recovered;
    }

    MetadataImage imageAt(long offset) {
        return images.get(Math.toIntExact(offset - base));
    }

    void followQuorum() {
        var quorum = cluster.quorum();
        while (base + images.size() <= quorum.committedIndex()) {
            long index = base + images.size();
            MetadataBatch batch = quorum.committed(index);
            if (batch != null) {
                var delta = new MetadataDelta(image);
                delta.replay(batch);
                image = delta.apply(new MetadataProvenance(index, quorum.committedTerm(index), batch.getCreatedMs()));
                noteChanges(delta, image);
            }
            images.add(image);
        }
    }

    private void noteChanges(MetadataDelta delta, MetadataImage now) {
        for (int broker : delta.clusterDelta().changedBrokers()) {
            BrokerRegistration it = now.cluster().broker(broker);
            if (it != null) {
                if (!it.fullLogDirs().isEmpty()) {
                    cluster.log().note(cluster.node(broker), "reported full", "");
                }
                cluster.log()
                        .note(
                                cluster.node(broker),
                                it.fenced() ? "fenced" : it.inControlledShutdown() ? "leaving" : "unfenced",
                                "epoch",
                                it.epoch(),
                                now.offset());
            }
        }
        Tiering tiering = cluster.tiering();
        if (tiering != null && delta.tiersChanged()) {
            tiering.committed(delta.base(), now);
        }
        Undeletes undeletes = cluster.undeletes();
        if (undeletes != null) {
            undeletes.committed(delta.base(), now);
        }
        TopicsDelta topics = delta.topicsDelta();
        topics.changedPartitions().forEach((topicId, partitions) -> {
            TopicImage topic = now.topics().topic(topicId);
            TopicImage old = topics.base().topic(topicId);
            if (topic == null) {
                throw new AssertionError("a topic that changed is not there: " + topicId);
            }
            for (int partition : partitions) {
                var id = new TopicIdPartition(topicId, new TopicPartition(topic.name(), partition));
                PartitionRegistration it = topic.partition(partition);
                if (it != null) {
                    cluster.log().note(null, "partition", id.topicPartition() + " " + it, now.offset());
                    // Leaders do not follow a quorum that they refuse.
                    if (replaced.isEmpty()) {
                        cluster.checks().registered(id, it, old == null ? null : old.partition(partition));
                    }
                }
            }
        });
    }

    void crashed(SimulatedNode node) {
        seen.remove(node.id());
    }

    void look(SimulatedNode node, SimulatedNode.Broker broker) {
        MetadataImage now = broker.cache().image();
        MetadataImage before = seen.put(node.id(), now);
        if (now == before || now == MetadataImage.EMPTY) {
            return;
        }
        cluster.log().note(node, "metadata", "", now.offset());
        if (before != null && now.offset() < before.offset()) {
            cluster.fail(node + " goes back in metadata from " + before.offset() + " to " + now.offset(), null);
        }
        if (before != null && !before.isEmpty() && before.offset() < base && now.offset() >= base) {
            LostQuorum.checkNothingFalls(cluster, before, now);
        }
        // The old voters of a recovered quorum are not followed here.
        if (now.offset() < base) {
            noteRemovedReplicas(node, now);
            if (cluster.tiering() instanceof Tiering tiering) {
                tiering.committedByOldVoters(now);
            }
            return;
        }
        if (base > 0 && (before == null || before.offset() < base)) {
            // The old voters may have given it replicas that the recovered quorum does not know.
            noteRemovedReplicas(node, now);
        }
        if (replaced.stream()
                .anyMatch(log -> now.offset() < log.size() && now.sameContents(log.get((int) now.offset())))) {
            return;
        }
        // Not where they end, too: a snapshot may end with an entry that holds no batch.
        if (now.offset() >= base + images.size()) {
            cluster.fail(node + " has metadata at " + now.offset() + " that is not committed", null);
        } else if (!now.sameContents(imageAt(now.offset()))) {
            cluster.fail(node + " has other metadata at " + now.offset() + " than was committed", null);
        } else if (before != null) {
            noteRemovalsSeenLate(node, before, now);
        }
    }

    /// A node that lags opens a replica whose removal is already committed, and deletes it when it gets that far.
    private void noteRemovalsSeenLate(SimulatedNode node, MetadataImage before, MetadataImage now) {
        for (TopicImage topic : now.topics().topics()) {
            topic.partitions().forEach((number, partition) -> {
                var earlier = before.topics().partition(topic.id(), number);
                if (earlier != null
                        && earlier.replicas().contains(node.id())
                        && !partition.replicas().contains(node.id())) {
                    noteRemoved(node, topic, number);
                }
            });
        }
    }

    /// The old voters and the recovered quorum each reassign replicas without the other.
    private void noteRemovedReplicas(SimulatedNode node, MetadataImage old) {
        List<TopicImage> topics = new ArrayList<>(old.topics().topics());
        old.trash().oldestFirst().forEach(trashed -> topics.add(trashed.topic()));
        for (TopicImage topic : topics) {
            topic.partitions().forEach((number, partition) -> {
                if (!partition.replicas().contains(node.id())) {
                    noteRemoved(node, topic, number);
                }
            });
        }
    }

    private void noteRemoved(SimulatedNode node, TopicImage topic, int partition) {
        var id = new TopicIdPartition(topic.id(), new TopicPartition(topic.name(), partition));
        cluster.checks().logs().mirror(node.id(), id).takenAway(-1);
    }
}
