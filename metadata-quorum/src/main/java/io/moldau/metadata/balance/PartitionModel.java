package io.moldau.metadata.balance;

import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.PlacedRecord.Cause;
import org.jspecify.annotations.Nullable;

/// A partition while a plan is made, with the replicas that it has when its running reassignment has ended. Only
/// [ClusterModel] changes those. Compared by identity.
final class PartitionModel {

    final TopicModel topic;
    final int number;
    final PartitionRegistration registration;
    final long bytes;
    final long bytesPerSecond;

    /// A drain frees the partition, since it ends fully replicated and placed by the balancer.
    Freedom freedom;

    /// The preferred leader is the first. The array is replaced, never changed.
    BrokerModel[] replicas;

    /// Every broker whose list [BrokerModel#seen] has this partition.
    BrokerModel[] listedOn;

    @Nullable
    Why why;

    /// What goals other than a drain may do, from least to most.
    enum Freedom {
        /// It is being reassigned, is not fully replicated, or a person placed it.
        NONE,
        /// Only racks and full disks move it: it was moved for throughput lately, or its only replica is on a broker
        /// whose volume may come back.
        REPAIR,
        /// It was moved lately: its leader may change too.
        LEADER,
        ALL;

        boolean allows(Freedom needed) {
            return compareTo(needed) >= 0;
        }
    }

    record Why(Cause cause, String reason) {}

    PartitionModel(
            TopicModel topic,
            int number,
            PartitionRegistration registration,
            BrokerModel[] replicas,
            PartitionLoads loads,
            Freedom freedom) {
        this.topic = topic;
        this.number = number;
        this.registration = registration;
        this.replicas = replicas;
        this.listedOn = replicas;
        this.bytes = loads.bytes(topic.id, number);
        this.bytesPerSecond = loads.bytesPerSecond(topic.id, number);
        this.freedom = freedom;
    }

    BrokerModel leader() {
        return replicas[0];
    }

    boolean isLedBy(BrokerModel broker) {
        return replicas[0].id == broker.id;
    }

    boolean has(BrokerModel broker) {
        return indexOf(replicas, broker) >= 0;
    }

    static int indexOf(BrokerModel[] brokers, BrokerModel broker) {
        for (int i = 0; i < brokers.length; i++) {
            if (brokers[i].id == broker.id) {
                return i;
            }
        }
        return -1;
    }

    /// The network traffic of one replica. Each receives the records; the leader also sends them to each
    /// follower and, by assumption, to one consumer.
    long traffic(boolean leading) {
        return leading ? bytesPerSecond * (replicas.length + 1) : bytesPerSecond;
    }

    /// How many more racks the partition spans if `to` replaces `from`: -1, 0 or 1.
    int rackGain(BrokerModel from, BrokerModel to) {
        return (isOnlyInRack(to, from) ? 1 : 0) - (isOnlyInRack(from, from) ? 1 : 0);
    }

    /// Whether the broker has a rack, and no replica other than `ignored` is in it.
    boolean isOnlyInRack(BrokerModel broker, BrokerModel ignored) {
        if (broker.rack == null) {
            return false;
        }
        for (BrokerModel replica : replicas) {
            if (replica.id != ignored.id && broker.rack.equals(replica.rack)) {
                return false;
            }
        }
        return true;
    }

    String name() {
        return topic.name + "-" + number;
    }
}
