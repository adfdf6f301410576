package io.moldau.metadata.recovery;

import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// The sources of one recovery, and the one whose metadata continues.
public record RecoverySources(List<RecoverySource> all, RecoverySource newest) {

    /// Raft's order of logs. A recovery raises the term, so this also orders incarnations.
    private static final Comparator<RecoverySource> AGE = Comparator.comparing(
                    (RecoverySource source) -> !source.isUnusedRecovery())
            .thenComparingInt(RecoverySource::term)
            .thenComparingLong(source -> source.image().offset());

    /// @throws RecoveryRefusal if there is none, they are not of one cluster, or its level is too low
    public static RecoverySources of(List<RecoverySource> sources) {
        if (sources.isEmpty()) {
            throw new RecoveryRefusal(
                    "No metadata was found: neither a controller's log nor a broker's copy.",
                    "Name them with --from. From moldau.version 2 on, a broker's first log directory has a copy.");
        }
        RecoverySource newest = sources.stream()
                .filter(source -> sources.stream().noneMatch(other -> lacksCommitted(source, other)))
                .max(AGE)
                .orElseThrow();
        for (RecoverySource other : sources) {
            if (!clusterId(other).equals(clusterId(newest))
                    || Collections.disjoint(other.lineage(), newest.lineage())) {
                throw new RecoveryRefusal(
                        describe(other) + ", but " + describe(newest) + ".", "Name the files of one cluster only.");
            }
        }
        MoldauVersion level = newest.image().features().moldauVersion();
        if (!level.isAtLeast(MoldauVersion.LEVEL_2)) {
            throw new RecoveryRefusal(
                    "The cluster has moldau.version " + level.level() + ", and a recovery needs 2.",
                    "With controller.quorum.voters, 'moldau quorum resume' lets a surviving log lead. Otherwise"
                            + " restore a majority of the controllers from backups.");
        }
        return new RecoverySources(List.copyOf(sources), newest);
    }

    /// An uncommitted tail can have a later term than committed entries that it would have replaced.
    private static boolean lacksCommitted(RecoverySource source, RecoverySource other) {
        return source.kind() == RecoverySource.Kind.CONTROLLER
                && other.kind() == RecoverySource.Kind.BROKER
                && source.incarnation().equals(other.incarnation())
                && source.image().offset() < other.image().offset();
    }

    private static Uuid clusterId(RecoverySource source) {
        return source.image().cluster().clusterId();
    }

    private static String describe(RecoverySource source) {
        return source.name() + " is of cluster " + clusterId(source) + ", incarnation " + source.incarnation();
    }

    /// Every broker that is registered or has a replica.
    public SortedSet<Integer> brokers() {
        MetadataImage image = newest.image();
        var brokers = new TreeSet<Integer>();
        image.cluster().brokers().stream().map(BrokerRegistration::id).forEach(brokers::add);
        for (TopicImage topic : image.topics().topics()) {
            topic.partitions().values().forEach(partition -> brokers.addAll(partition.replicas()));
        }
        return brokers;
    }

    /// The brokers whose copy is not among the sources, or is corrupt. Each may have seen newer metadata.
    public SortedSet<Integer> missingCopies() {
        SortedSet<Integer> missing = brokers();
        all.stream().filter(RecoverySources::isIntactCopy).forEach(source -> missing.remove(source.nodeId()));
        return missing;
    }

    /// Whether the newest source is corrupt and no broker's copy confirms where it ends. It may then end before
    /// the brokers registered, so that none of them is known to be missing.
    public boolean endsUnconfirmed() {
        return !newest.corruption().isEmpty() && all.stream().noneMatch(RecoverySources::isIntactCopy);
    }

    private static boolean isIntactCopy(RecoverySource source) {
        return source.kind() == RecoverySource.Kind.BROKER
                && source.corruption().isEmpty();
    }

    /// The sources of other recoveries that have run beside the newest one. What only they hold is lost.
    public List<RecoverySource> rivals() {
        return all.stream()
                .filter(source ->
                        !source.isUnusedRecovery() && !newest.lineage().contains(source.incarnation()))
                .toList();
    }
}
