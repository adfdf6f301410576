package io.moldau.broker.replica;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Reports partitions whose only replica was in a log directory that this broker no longer has. As in Kafka they start
/// again empty, which is right after a disk was replaced and wrong if it is only not mounted.
///
/// Looks at the first metadata, on the loader's thread, after the replicas have opened their logs.
public final class LostSoleReplicas implements MetadataPublisher {

    private static final int MAX_NAMED = 10;

    private final PartitionRegistry partitions;
    private final Set<Uuid> directories;
    private final Hazards hazards;
    private boolean looked;

    /// @param directories the ids of this broker's log directories
    public LostSoleReplicas(PartitionRegistry partitions, Collection<Uuid> directories, Hazards hazards) {
        this.partitions = partitions;
        this.directories = Set.copyOf(directories);
        this.hazards = hazards;
    }

    @Override
    public String name() {
        return "lost sole replicas";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        if (looked) {
            return;
        }
        looked = true;
        var changes = delta.topicsDelta().localChanges(partitions.localId());
        List<String> lost = new ArrayList<>();
        for (Map<TopicIdPartition, PartitionRegistration> replicas : List.of(changes.leaders(), changes.followers())) {
            replicas.forEach((id, registration) -> {
                if (startsEmpty(id.topicPartition(), registration)) {
                    lost.add(id.topicPartition().toString());
                }
            });
        }
        if (!lost.isEmpty()) {
            hazards.raise(Hazard.LOST_LOG_DIRECTORY, "partitions", text(lost));
        }
    }

    private boolean startsEmpty(TopicPartition partition, PartitionRegistration registration) {
        Uuid directory = registration.directory(partitions.localId());
        return registration.replicas().size() == 1
                && !directory.equals(Uuid.ZERO)
                && !directory.equals(PartitionRegistration.LOST)
                && !directories.contains(directory)
                && partitions.get(partition) instanceof HostedPartition.Online(Partition it)
                && it.logEndOffset() == 0;
    }

    private static String text(List<String> lost) {
        return "The only replica of " + String.join(", ", lost.subList(0, Math.min(MAX_NAMED, lost.size())))
                + (lost.size() > MAX_NAMED ? " and " + (lost.size() - MAX_NAMED) + " more partitions" : "")
                + " was in a log directory that this broker no longer has, and has started again empty. If a disk is"
                + " not mounted or is missing from log.dirs, stop the broker now, and move what it has written to"
                + " these partitions since out of the log directories before you put the disk back. If the disk is"
                + " lost, a broker that was down while these partitions moved here still has their folders: copy them"
                + " before it starts. Any restart of this broker clears this hazard.";
    }
}
