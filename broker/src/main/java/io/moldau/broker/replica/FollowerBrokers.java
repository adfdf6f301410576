package io.moldau.broker.replica;

import io.moldau.common.MoldauVersion;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/// What the metadata says of the brokers that followers run on.
///
/// @param hasFetchedSinceFencing a broker that hangs can still send heartbeats, and its old position at an idle
///     partition would let it rejoin the ISR
public record FollowerBrokers(Supplier<MetadataImage> image, IntPredicate hasFetchedSinceFencing)
        implements LeaderState.Eligibility {
    private static final long LAG_WITHOUT_ROOM_NANOS = TimeUnit.SECONDS.toNanos(2);

    @Override
    public LeaderState.Eligibility of(TopicPartition partition) {
        return new Followers(this, partition);
    }

    @Override
    public boolean isEligible(int brokerId, long brokerEpoch) {
        BrokerRegistration broker = image.get().cluster().broker(brokerId);
        return broker != null
                && broker.isActive()
                && broker.epoch() == brokerEpoch
                && hasFetchedSinceFencing.test(brokerId);
    }

    @Override
    public boolean isStale(int brokerId, long brokerEpoch) {
        BrokerRegistration broker = image.get().cluster().broker(brokerId);
        return broker != null && broker.epoch() > brokerEpoch;
    }

    @Override
    public boolean isUp(int brokerId) {
        BrokerRegistration broker = image.get().cluster().broker(brokerId);
        return broker != null && !broker.fenced();
    }

    /// One whose disk is full may never get on, and every write with acks=all would wait for it.
    private record Followers(FollowerBrokers brokers, TopicPartition partition) implements LeaderState.Eligibility {

        /// After a disk was replaced, the controller also waits for the replica's new directory.
        @Override
        public boolean isEligible(int brokerId, long brokerEpoch) {
            MetadataImage now = brokers.image().get();
            PartitionRegistration registration = now.topics().partition(partition);
            return brokers.isEligible(brokerId, brokerEpoch)
                    && (registration == null
                            || now.cluster().hasOnlineDirectory(brokerId, registration.directory(brokerId)));
        }

        @Override
        public boolean isStale(int brokerId, long brokerEpoch) {
            return brokers.isStale(brokerId, brokerEpoch);
        }

        @Override
        public boolean isUp(int brokerId) {
            return brokers.isUp(brokerId);
        }

        @Override
        public long absenceDelayNanos(int brokerId) {
            MetadataImage now = brokers.image().get();
            PartitionRegistration registration = now.topics().partition(partition);
            if (registration == null || !now.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_12)) {
                return AbsentFollowers.NEVER;
            }
            BrokerRegistration broker = now.cluster().broker(brokerId);
            if (broker == null || broker.fenced()) {
                return broker != null && broker.inControlledShutdown()
                        ? AbsentFollowers.LONG_DELAY_NANOS
                        : AbsentFollowers.SHORT_DELAY_NANOS;
            }
            Uuid directory = registration.directory(brokerId);
            if (!now.cluster().hasOnlineDirectory(brokerId, directory)) {
                return AbsentFollowers.SHORT_DELAY_NANOS;
            }
            // A directory that hangs is reported as full. A follower that still fetches is not listed.
            return broker.hasRoom(directory) ? AbsentFollowers.NEVER : AbsentFollowers.LONG_DELAY_NANOS;
        }

        @Override
        public long lagLimitNanos(int brokerId, long maxLagNanos) {
            MetadataImage now = brokers.image().get();
            BrokerRegistration broker = now.cluster().broker(brokerId);
            if (broker == null || broker.fullLogDirs().isEmpty()) {
                return maxLagNanos;
            }
            PartitionRegistration registration = now.topics().partition(partition);
            return registration == null || broker.hasRoom(registration.directory(brokerId))
                    ? maxLagNanos
                    : Math.min(maxLagNanos, LAG_WITHOUT_ROOM_NANOS);
        }
    }
}
