package io.moldau.sim;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.metadata.image.ClusterImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Clients are served while [LastingFaults] last, without an operator. That is required of a partition if
/// `min.insync.replicas` of its replicas have no fault and reach each other and the active controller. Any other
/// outage must satisfy the [DiagnosisChecker].
final class ServiceChecker {

    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final class Service {
        private final String name;
        private final @Nullable TopicPartition partition;
        private final LongSupplier progress;
        private long last;
        private long servedNanos;
        private long waitingSince;

        Service(String name, @Nullable TopicPartition partition, LongSupplier progress) {
            this.name = name;
            this.partition = partition;
            this.progress = progress;
        }
    }

    private final SimulatedCluster cluster;
    private final LastingFaults faults;
    private final List<Service> services = new ArrayList<>();

    ServiceChecker(SimulatedCluster cluster, LastingFaults faults) {
        this.cluster = cluster;
        this.faults = faults;
        look();
    }

    /// @param progress grows while the client is served
    void watch(String name, TopicIdPartition partition, LongSupplier progress) {
        services.add(new Service(name + " in " + partition.topicPartition(), partition.topicPartition(), progress));
    }

    /// For clients that also need coordinators.
    void watch(String name, LongSupplier progress) {
        services.add(new Service(name, null, progress));
    }

    /// Leaders must reach each other, and only one broker is relieved of its leaderships for a broken link.
    private boolean canServeAll() {
        List<SimulatedNode> brokers = cluster.nodes().stream()
                .filter(node -> cluster.scenario().isBroker(node.id()) && isUsable(node))
                .toList();
        long brokenLinks = brokers.stream()
                .flatMap(one -> brokers.stream()
                        .filter(other ->
                                one.id() < other.id() && !cluster.network().connects(one, other.id())))
                .count();
        return brokenLinks <= 1
                && cluster.checks().metadata().image().topics().topics().stream()
                        .map(TopicImage::partitions)
                        .allMatch(partitions -> partitions.values().stream().allMatch(this::canServe));
    }

    private void look() {
        long now = cluster.scheduler().now();
        if (now >= TimeUnit.SECONDS.toNanos(cluster.faultSeconds())) {
            return;
        }
        for (Service service : services) {
            long progress = service.progress.getAsLong();
            if (progress != service.last) {
                service.last = progress;
                service.servedNanos = now;
                service.waitingSince = now;
            } else if (!canServe(service)) {
                service.waitingSince = now;
            }
            if (isOverdue(service.waitingSince, now)) {
                cluster.fail(
                        service.name + " has not been served for "
                                + cluster.timeouts().outageSeconds() + " s",
                        null);
            } else if (isOverdue(service.servedNanos, now)) {
                faults.diagnosis().expectProblem(service.name, service.partition);
            }
        }
        cluster.scheduler().after(INTERVAL_NANOS, null, "service check", this::look);
    }

    private boolean isOverdue(long sinceNanos, long now) {
        return now - Math.max(sinceNanos, faults.lastFaultNanos())
                > TimeUnit.SECONDS.toNanos(cluster.timeouts().outageSeconds());
    }

    private boolean canServe(Service service) {
        return service.partition == null
                ? canServeAll()
                : canServe(cluster.checks().metadata().image().topics().partition(service.partition));
    }

    private boolean canServe(@Nullable PartitionRegistration partition) {
        if (partition == null || isKnownOutage(partition)) {
            return false;
        }
        List<SimulatedNode> usable = partition.replicas().stream()
                .map(cluster::node)
                .filter(this::isUsable)
                .toList();
        // With two in sync as the minimum, one pair is enough.
        return usable.stream()
                .anyMatch(one -> usable.stream()
                        .anyMatch(other -> one != other && cluster.network().connects(one, other.id())));
    }

    /// A fault that `brokers.md` states: a leader without links whose followers have left the ISR stays in a flushed
    /// topic, while no eligible replica should lead, and while it can still connect to them.
    private boolean isKnownOutage(PartitionRegistration partition) {
        ClusterImage brokers = cluster.checks().metadata().image().cluster();
        int leader = partition.leader();
        boolean marked = brokers.mode(leader).unreachable();
        return partition.isr().size() == 1
                && (marked || faults.hasLinkFaultsWithoutCommonEnd(leader))
                && (cluster.scenario().forcing() == Scenario.Forcing.COMMITS
                        || partition.elr().stream()
                                .filter(next -> !brokers.mode(next).unreachable())
                                .noneMatch(next -> marked || !cluster.network().connects(cluster.node(leader), next)));
    }

    /// An unfit controller must be replaced, so the link to it is no excuse.
    private boolean isUsable(SimulatedNode broker) {
        int controller = cluster.quorum().leader();
        return !faults.isFaulty(broker.id())
                && (controller < 0
                        || faults.isUnfitController(controller)
                        || cluster.network().connects(broker, controller));
    }
}
