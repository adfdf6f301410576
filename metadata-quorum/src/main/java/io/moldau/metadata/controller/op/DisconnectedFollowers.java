package io.moldau.metadata.controller.op;

import io.moldau.metadata.controller.LinkReports.Link;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.Set;

/// The followers that have just reported a broken link to their leader. Such a follower can still be in the ISR,
/// although it lacks the latest records with `acks=1`. Each new leader epoch keeps it there for another
/// `replica.lag.time.max.ms`, during which `acks=all` waits.
public record DisconnectedFollowers(Set<Link> links) {

    public static final DisconnectedFollowers NONE = new DisconnectedFollowers(Set.of());

    boolean includes(PartitionRegistration partition, int replica) {
        return links.contains(new Link(replica, partition.leader()));
    }

    boolean anyInSync(PartitionRegistration partition) {
        return partition.isr().stream().anyMatch(replica -> includes(partition, replica));
    }
}
