package io.moldau.broker.component.load;

import io.moldau.broker.component.Component;
import io.moldau.broker.component.MetricValues;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.config.BalanceKeys;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.common.MoldauVersion;
import io.moldau.log.dir.LogDirState;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.space.DirectorySpace;
import io.moldau.metadata.controller.op.BalanceCalls;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.LoadReportRequest;
import io.moldau.metadata.message.LoadReportResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends this broker's load to the balancer, and takes the copy rate from the response. It measures and sends
/// nothing below level 2, or as the only broker. One report is under way at a time, and owns the fields that are
/// not volatile.
public final class LoadComponent implements Component {

    private static final Logger LOG = LoggerFactory.getLogger(LoadComponent.class);

    /// An idle broker probes its disks once in so many intervals, to be a yardstick for the others.
    private static final int IDLE_PROBE_INTERVALS = 120;

    /// Some network file systems claim 8 EiB, which would overflow a sum.
    private static final long MAX_DISK_BYTES = 1L << 55;

    private final NodeContext node;
    private final LogDirs logs;
    private final PartitionRegistry partitions;
    private final LongSupplier brokerEpoch;
    private final long intervalNanos;
    private final Executor threads;
    private final ReplicaLoads loads;
    private final DiskProbe probe;

    private long probedNanos;

    private volatile long diskLatencyMicros;
    private volatile boolean closed;

    public LoadComponent(NodeContext node, LogDirs logs, PartitionRegistry partitions, LongSupplier brokerEpoch) {
        this.node = node;
        this.logs = logs;
        this.partitions = partitions;
        this.brokerEpoch = brokerEpoch;
        this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(node.config().get(BalanceKeys.INTERVAL_MS));
        this.threads = node.tasks().pool("load-report", 2);
        this.loads = new ReplicaLoads(partitions, intervalNanos);
        this.probe = new DiskProbe(node.platform().storage(), node.time(), this::execute);
        // Until the controller has named a rate.
        partitions.balanceThrottle().limit(node.config().get(BalanceKeys.MAX_BYTES_PER_SECOND) / 16);
        node.closings().add("load reports", () -> closed = true);
    }

    @Override
    public void start() {
        reportAfter(intervalNanos / 5);
    }

    private void reportAfter(long nanos) {
        if (closed) {
            return;
        }
        var _ = node.timer().schedule(node.time().nanoseconds() + nanos, () -> {
            MetadataImage image = node.image();
            if (image.cluster().brokerMap().size() < 2
                    || !image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_2)) {
                reportAfter(intervalNanos);
            } else if (brokerEpoch.getAsLong() < 0 || !image.cluster().isUnfenced(node.nodeId())) {
                reportAfter(intervalNanos / 5);
            } else {
                execute(this::send);
            }
        });
    }

    private void execute(Runnable work) {
        try {
            threads.execute(() -> {
                try {
                    if (!closed) {
                        work.run();
                    }
                } catch (RuntimeException e) {
                    node.faults().handle("load report", e);
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("No load report, since the node is stopping", e);
        }
    }

    private void send() {
        LoadReportRequest.Builder report = LoadReportRequest.newBuilder()
                .setBrokerId(node.nodeId())
                .setBrokerEpoch(brokerEpoch.getAsLong())
                .setDiskLatencyMicros(probe.takeMicros(intervalNanos * 9 / 10))
                .setProduceLatencyMicros(partitions.produceLatency().takeP95());
        if (report.getDiskLatencyMicros() > 0) {
            diskLatencyMicros = report.getDiskLatencyMicros();
        }
        List<Path> online = onlineDirectories();
        for (DirectorySpace space : logs.spaces()) {
            DirectorySpace.State state = space.state();
            if (online.contains(space.path()) && !logs.isCordoned(space.path()) && state.totalBytes() > 0) {
                report.setDiskTotalBytes(report.getDiskTotalBytes() + Math.min(state.totalBytes(), MAX_DISK_BYTES))
                        .setDiskFreeBytes(
                                report.getDiskFreeBytes() + Math.clamp(state.usableBytes(), 0, MAX_DISK_BYTES));
            }
        }
        loads.addTo(report, node.image(), node.time().nanoseconds());
        var _ = node.platform()
                .controller()
                .call(BalanceCalls.LOAD_REPORT, report.build())
                .whenComplete((response, failure) -> {
                    if (failure == null) {
                        responded(response);
                    } else {
                        LOG.debug("A load report was not taken", failure);
                        reportAfter(intervalNanos / 5);
                    }
                });
    }

    private void responded(LoadReportResponse response) {
        partitions.balanceThrottle().limit(Math.max(1, response.getCopyBytesPerSecond()));
        long sinceNanos = node.time().nanoseconds() - probedNanos;
        if (response.getProbeDisk()
                && (response.getLacksProbe()
                        || sinceNanos >= IDLE_PROBE_INTERVALS * intervalNanos
                        || (sinceNanos >= intervalNanos * 9 / 10
                                && (loads.takeWritten()
                                        || node.image()
                                                .cluster()
                                                .mode(node.nodeId())
                                                .slow())))) {
            probedNanos = node.time().nanoseconds();
            probe.start(onlineDirectories());
        }
        reportAfter(TimeUnit.MILLISECONDS.toNanos(Math.max(10, response.getNextReportMs())));
    }

    private List<Path> onlineDirectories() {
        return logs.directories().stream()
                .filter(LogDirState.Online.class::isInstance)
                .map(LogDirState::path)
                .toList();
    }

    @Override
    public void report(MetricValues metrics) {
        metrics.add(
                "moldau_balance_copy_bytes_per_second",
                partitions.balanceThrottle().bytesPerSecond());
        if (diskLatencyMicros > 0) {
            metrics.add("moldau_disk_probe_seconds", diskLatencyMicros / 1e6);
        }
    }
}
