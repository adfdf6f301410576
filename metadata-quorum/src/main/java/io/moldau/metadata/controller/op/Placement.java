package io.moldau.metadata.controller.op;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.ClusterImage;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.partition.ReplicaPlacer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/// Turns replica lists, chosen or given, into new partitions.
final class Placement {

    private Placement() {}

    /// Who can be given replicas: everyone who is not about to leave and has a directory for them.
    static List<ReplicaPlacer.UsableBroker> usableBrokers(ClusterImage cluster) {
        return usableBrokers(cluster, false);
    }

    /// @param withLeaving whether a broker in controlled shutdown counts as one that is already down
    static List<ReplicaPlacer.UsableBroker> usableBrokers(ClusterImage cluster, boolean withLeaving) {
        var usable = new ArrayList<ReplicaPlacer.UsableBroker>();
        for (BrokerRegistration broker : cluster.brokers()) {
            // One that has stopped counts as any other that is down, or no topic could be made during a restart.
            boolean leaving = broker.inControlledShutdown() && !broker.fenced();
            if ((withLeaving || !leaving)
                    && broker.takesReplicas()
                    && cluster.mode(broker.id()).takesReplicas()) {
                usable.add(new ReplicaPlacer.UsableBroker(broker.id(), broker.rack(), broker.fenced() || leaving));
            }
        }
        return usable;
    }

    /// Checks a replica list that a client wrote.
    ///
    /// @param replicationFactor what the list's length has to be, or 0 if any will do
    static void checkManual(ClusterImage cluster, List<Integer> replicas, int replicationFactor) {
        checkManual(cluster, replicas, replicationFactor, List.of());
    }

    /// @param current the replicas that the partition has; a draining broker may keep its own
    static void checkManual(
            ClusterImage cluster, List<Integer> replicas, int replicationFactor, List<Integer> current) {
        if (replicas.isEmpty()) {
            throw invalid("A list of replicas is empty. Name at least one broker.");
        }
        var seen = new HashSet<Integer>();
        for (int id : replicas) {
            BrokerRegistration broker = cluster.broker(id);
            if (broker == null) {
                throw invalid(
                        "Broker " + id + " is not registered, so it can take no replica. Name another, or start it.");
            }
            if (!broker.takesReplicas()) {
                throw invalid(
                        "Broker " + id + " can take no replica: all its log directories are cordoned. Name another.");
            }
            if (!cluster.mode(id).takesReplicas() && !current.contains(id)) {
                throw invalid("Broker " + id
                        + " is draining, so it can take no replica. Name another, or run 'moldau brokers undrain " + id
                        + "'.");
            }
            if (!seen.add(id)) {
                throw invalid("A list of replicas has broker " + id + " more than once. Name different brokers.");
            }
        }
        if (replicationFactor != 0 && replicas.size() != replicationFactor) {
            throw invalid("The lists of replicas differ in length: " + replicas.size() + " and " + replicationFactor
                    + ". Give every partition as many.");
        }
    }

    /// A new partition: every replica that is up is in sync, the first of them leads.
    static PartitionRegistration newPartition(ClusterImage cluster, List<Integer> replicas, int partition) {
        List<Integer> isr = replicas.stream().filter(cluster::isActive).toList();
        if (isr.isEmpty()) {
            throw invalid("No broker could lead partition " + partition
                    + ": all its brokers are fenced or stopping. Name one that is up.");
        }
        List<Uuid> directories =
                replicas.stream().map(id -> onlyDirectory(cluster, id)).toList();
        return new PartitionRegistration(
                List.copyOf(replicas),
                directories,
                isr,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                isr.getFirst(),
                LeaderRecoveryState.RECOVERED,
                0,
                0);
    }

    /// The broker's log directory if it has exactly one; else the broker chooses and tells (KIP-858).
    static Uuid onlyDirectory(ClusterImage cluster, int brokerId) {
        BrokerRegistration broker = cluster.broker(brokerId);
        return broker != null && broker.logDirs().size() == 1 ? broker.logDirs().getFirst() : Uuid.ZERO;
    }

    private static ApiException invalid(String message) {
        return new ApiException(Errors.INVALID_REPLICA_ASSIGNMENT, message);
    }
}
