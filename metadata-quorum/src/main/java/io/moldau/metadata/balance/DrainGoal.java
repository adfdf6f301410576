package io.moldau.metadata.balance;

import io.moldau.metadata.balance.Blocker.Kind;
import io.moldau.metadata.balance.PartitionModel.Why;
import io.moldau.metadata.image.ClusterImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.PlacedRecord.Cause;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Moves every replica off the draining brokers, or records why it has to stay. It also moves partitions that
/// a person placed: a person asked for the drain too.
final class DrainGoal implements Goal {

    @Override
    public void apply(ClusterModel cluster) {
        cluster.blockers.clear();
        var affected = new LinkedHashSet<PartitionModel>();
        for (BrokerModel broker : cluster.brokers(broker -> broker.draining)) {
            affected.addAll(broker.partitions(_ -> true));
        }
        for (PartitionModel partition : Targets.largestFirst(new ArrayList<>(affected))) {
            // A move to a draining broker is cancelled first.
            if (!partition.registration.isBalancing()
                    || partition.registration.addingReplicas().stream().noneMatch(cluster.input::isDraining)) {
                drain(cluster, partition);
            }
        }
    }

    private static void drain(ClusterModel cluster, PartitionModel partition) {
        // Replicas on brokers that are down get the targets first: a move cannot end while one of them stays.
        List<BrokerModel> leaving = Arrays.stream(partition.replicas)
                .filter(broker -> broker.draining)
                .sorted(Comparator.comparing(broker -> broker.up))
                .toList();
        Kind whole = partition.registration.isReassigning() && !partition.registration.isBalancing()
                ? Kind.REASSIGNMENT
                : cluster.input.image().cluster().isActive(partition.registration.leader()) ? null : Kind.OFFLINE;
        int before = cluster.changes();
        var blocked = new LinkedHashMap<BrokerModel, Kind>();
        for (BrokerModel from : leaving) {
            BrokerModel to = whole != null
                    ? null
                    : Targets.best(cluster, partition, from, it -> obstacle(partition, from, it) == null);
            if (to == null) {
                blocked.put(from, whole != null ? whole : blocker(cluster, partition, from));
            } else {
                cluster.move(partition, from, to, new Why(Cause.DRAIN, "broker " + from.id + " is draining"));
            }
        }
        if (Arrays.stream(partition.replicas)
                .anyMatch(broker -> isOffline(cluster.input.image().cluster(), partition.registration, broker.id))) {
            cluster.undoTo(before);
            leaving.forEach(broker -> blocked.putIfAbsent(broker, Kind.REPLICA_OFFLINE));
        } else if (cluster.changes() > before) {
            partition.freedom = PartitionModel.Freedom.ALL;
        }
        blocked.forEach((broker, kind) -> cluster.blockers.add(new Blocker(broker.id, partition.name(), kind)));
    }

    /// Such a replica cannot join the ISR, so a move that keeps it cannot end.
    static boolean isOffline(ClusterImage cluster, PartitionRegistration partition, int brokerId) {
        return !cluster.isActive(brokerId) || !cluster.hasOnlineDirectory(brokerId, partition.directory(brokerId));
    }

    /// The obstacles that come later here are closer to a move.
    private static final List<Kind> OBSTACLES =
            List.of(Kind.REPLICATION_FACTOR, Kind.RACKS, Kind.NO_TARGET, Kind.MEMORY, Kind.DISK_SPACE);

    /// Null if `to` can take the replica.
    private static @Nullable Kind obstacle(PartitionModel partition, BrokerModel from, BrokerModel to) {
        if (to.draining || partition.has(to)) {
            return Kind.REPLICATION_FACTOR;
        }
        // A replica that is gone covers no rack, and replacing it ranks first.
        if (!from.gone && partition.rackGain(from, to) < 0) {
            return Kind.RACKS;
        }
        if (!to.target) {
            return Kind.NO_TARGET;
        }
        if (!to.hasMemory()) {
            return Kind.MEMORY;
        }
        return to.hasDiskSpace(partition.bytes) ? null : Kind.DISK_SPACE;
    }

    private static Kind blocker(ClusterModel cluster, PartitionModel partition, BrokerModel from) {
        int closest = 0;
        for (BrokerModel to : cluster.brokers) {
            Kind obstacle = obstacle(partition, from, to);
            closest = obstacle == null ? closest : Math.max(closest, OBSTACLES.indexOf(obstacle));
        }
        return OBSTACLES.get(closest);
    }
}
