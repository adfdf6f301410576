package io.moldau.ops.recovery;

import io.moldau.common.Uuid;
import io.moldau.log.dir.TrashNames;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.ScramImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.recovery.RecoverySource;
import io.moldau.metadata.recovery.RecoverySources;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// What a recovery from these sources may lose or bring back. Pure.
///
/// @param unknownTopics on a disk or in another source, but neither in the newest metadata nor deleted by it
/// @param reassignments partitions that were being moved
/// @param abandoned partitions with a replica on a broker that the recovery goes on without
/// @param users those with a SCRAM password
public record RecoveryRisks(
        List<String> unknownTopics,
        List<String> reassignments,
        List<String> abandoned,
        int acls,
        List<String> users,
        int delegationTokens,
        List<String> warnings) {

    public static RecoveryRisks of(Survivors survivors, RecoverySources sources, Set<Integer> withoutBrokers) {
        MetadataImage image = sources.newest().image();
        var moving = new ArrayList<String>();
        var abandoned = new ArrayList<String>();
        for (TopicImage topic : image.topics().topics()) {
            topic.partitions().forEach((Integer id, PartitionRegistration partition) -> {
                if (partition.isReassigning()) {
                    moving.add(topic.name() + "-" + id);
                }
                if (partition.replicas().stream().anyMatch(withoutBrokers::contains)) {
                    abandoned.add(topic.name() + "-" + id);
                }
            });
        }
        return new RecoveryRisks(
                unknownTopics(survivors, image),
                moving,
                abandoned,
                image.security().acls().entries().size(),
                image.security().scram().credentials().keySet().stream()
                        .map(ScramImage.Key::user)
                        .distinct()
                        .sorted()
                        .toList(),
                image.security().delegationTokens().tokens().size(),
                warnings(survivors, sources));
    }

    private static List<String> unknownTopics(Survivors survivors, MetadataImage image) {
        var unknown = new TreeSet<>(survivors.topicsOnDisk());
        unknown.removeIf(name -> image.topics().topic(name) != null);
        Set<Uuid> deleted = Set.copyOf(image.history().deletedTopics());
        unknown.removeIf(name -> {
            Uuid trashed = TrashNames.topicId(name);
            return trashed != null && (image.hasLiveOrTrashed(trashed) || deleted.contains(trashed));
        });
        for (RecoverySource source : survivors.sources()) {
            for (TopicImage topic : source.image().topics().topics()) {
                if (!image.hasLiveOrTrashed(topic.id()) && !deleted.contains(topic.id())) {
                    unknown.add(topic.name());
                }
            }
        }
        return List.copyOf(unknown);
    }

    private static List<String> warnings(Survivors survivors, RecoverySources sources) {
        RecoverySource newest = sources.newest();
        var warnings = new ArrayList<>(survivors.unreadable());
        for (RecoverySource source : sources.all()) {
            if (!source.corruption().isEmpty()) {
                warnings.add(source.name() + " ends early: " + source.corruption());
            }
        }
        survivors.positions().forEach((directory, seen) -> {
            if (seen.incarnation().equals(newest.incarnation())
                    && seen.offset() > newest.image().offset()) {
                warnings.add("The node of " + directory + " has seen offset " + seen.offset()
                        + ", which no source reaches: changes after offset "
                        + newest.image().offset() + " are lost");
            }
        });
        sources.rivals()
                .forEach(rival -> warnings.add(rival.name()
                        + " is of another recovery of the same quorum: the changes that only it holds are lost"));
        if (newest.uncommitted() > 0) {
            warnings.add(newest.name() + " ends with entries that are not known to be committed ("
                    + newest.uncommitted() + "). They take effect");
        }
        if (!newest.image().trash().isEmpty()) {
            warnings.add("The trash is not empty, and a topic whose undelete is lost is in it again. Check"
                    + " 'moldau topics trash' before --finish: its topics are purged moldau.topic.trash.ms later");
        }
        return warnings;
    }
}
