package io.moldau.metadata.balance;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataWeight;
import io.moldau.metadata.message.LoadReportRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A broker while a plan is made. Only [ClusterModel] changes its totals. Compared by identity.
final class BrokerModel {

    /// No move for balance fills a disk beyond this share.
    static final double DISK_TARGET = 0.80;

    /// A drain may fill a disk until this much, or a twentieth of it, is left.
    private static final long DISK_RESERVE_BYTES = 5L << 30;

    final int id;

    /// Its position in [ClusterModel#brokers].
    final int index;

    final @Nullable String rack;
    final boolean up;
    final boolean gone;
    final boolean draining;

    /// Whether it may get replicas.
    final boolean target;

    /// Whether it may get leaders.
    final boolean leads;

    final boolean lostDirectory;

    /// Whether it gets replicas only from a drain that has no other target.
    final boolean avoided;
    final long maxReplicas;

    /// 0 if unknown.
    final long diskBytes;

    /// Every partition that it has or has had during this plan.
    final List<PartitionModel> seen = new ArrayList<>();

    long freeBytes;
    long bytes;
    long traffic;
    int replicas;
    int leaders;

    /// @param metadataBytes the heap that the metadata takes on every node
    /// @param hasRacks whether the cluster has at least two racks
    BrokerModel(int id, int index, PlanInput input, long metadataBytes, boolean hasRacks) {
        BrokerRegistration broker = input.image().cluster().broker(id);
        LoadReportRequest report = input.reports().getOrDefault(id, LoadReportRequest.getDefaultInstance());
        this.id = id;
        this.index = index;
        this.rack = broker == null || !hasRacks ? null : broker.rack();
        this.up = broker != null && broker.isActive();
        this.gone = !up && input.gone().contains(id);
        this.draining = input.isDraining(id);
        boolean healthy = up && !draining && input.image().cluster().mode(id).shouldLead();
        this.target = healthy && broker != null && broker.takesReplicas();
        this.leads = healthy && broker != null && broker.fullLogDirs().isEmpty();
        this.lostDirectory = input.image().cluster().mode(id).hasLostDirectory();
        this.avoided = lostDirectory || input.avoided().contains(id);
        this.maxReplicas = broker == null || broker.partitionMemoryBytes() == 0
                ? Long.MAX_VALUE
                : (broker.partitionMemoryBytes() - metadataBytes) / MetadataWeight.REPLICA_BYTES;
        boolean full = broker != null && !broker.hasRoom(Uuid.ZERO);
        this.diskBytes = Math.max(report.getDiskTotalBytes(), full ? 1 : 0);
        this.freeBytes = full ? 0 : report.getDiskFreeBytes();
    }

    /// The share of the disk that is used with so many more bytes.
    double diskShare(long moreBytes) {
        return diskBytes == 0 ? 0 : 1 - (double) (freeBytes - moreBytes) / diskBytes;
    }

    boolean hasDiskSpace(long moreBytes) {
        return diskBytes == 0 || freeBytes - moreBytes > Math.min(DISK_RESERVE_BYTES, diskBytes / 20);
    }

    boolean hasMemory() {
        return replicas < maxReplicas;
    }

    /// The partitions that it has now.
    List<PartitionModel> partitions(Predicate<PartitionModel> wanted) {
        var found = new ArrayList<PartitionModel>();
        for (PartitionModel partition : seen) {
            if (partition.has(this) && wanted.test(partition)) {
                found.add(partition);
            }
        }
        return found;
    }
}
