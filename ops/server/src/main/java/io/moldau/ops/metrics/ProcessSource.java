package io.moldau.ops.metrics;

import com.sun.management.ThreadMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import io.moldau.common.os.DescriptorBudget;
import io.moldau.log.storage.OpenFiles;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the process under the names that Prometheus' client libraries use, which most dashboards ask for. Micrometer
/// has names of its own for some of it.
final class ProcessSource implements MetricSource {

    private static final Logger LOG = LoggerFactory.getLogger(ProcessSource.class);

    private static final Path STATUS = Path.of("/proc/self/status");
    private static final Path IO = Path.of("/proc/self/io");

    @Override
    public void collect(Samples into) {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            into.add(NodeCatalog.OPEN_FILES, system.getOpenFileDescriptorCount());
            into.add(NodeCatalog.MAX_FILES, system.getMaxFileDescriptorCount());
            into.add(NodeCatalog.CPU_SECONDS, system.getProcessCpuTime() / 1e9);
        }
        collectDescriptors(OpenFiles.ofProcess(), into);
        tell(STATUS, "VmRSS:", 1 << 10, NodeCatalog.RESIDENT, into);
        tell(IO, "read_bytes:", 1, NodeCatalog.DISK_READ, into);
        tell(IO, "write_bytes:", 1, NodeCatalog.DISK_WRITTEN, into);
        if (ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads
                && threads.isThreadAllocatedMemorySupported()) {
            into.add(NodeCatalog.ALLOCATED, threads.getTotalThreadAllocatedBytes());
        }
        into.add(NodeCatalog.THREADS, ManagementFactory.getThreadMXBean().getThreadCount());
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            into.addSummary(
                    NodeCatalog.COLLECTIONS,
                    collector.getCollectionCount(),
                    collector.getCollectionTime() / 1e3,
                    collector.getName());
        }
    }

    private static void collectDescriptors(OpenFiles files, Samples into) {
        DescriptorBudget budget = files.budget();
        for (DescriptorBudget.Use use : DescriptorBudget.Use.values()) {
            String label = use.name().toLowerCase(Locale.ROOT);
            into.add(NodeCatalog.DESCRIPTORS_USED, budget.used(use), label);
            into.add(NodeCatalog.DESCRIPTORS_LIMIT, budget.limit(use), label);
            // Which of the refused connections was a node's is not known.
            if (use != DescriptorBudget.Use.NODES) {
                into.add(NodeCatalog.DESCRIPTORS_REFUSED, (double) budget.refusals(use), label);
            }
        }
        into.add(NodeCatalog.IDLE_FILES_CLOSED, (double) files.closedCount());
        into.add(NodeCatalog.IDLE_FILES_REOPENED, (double) files.reopenedCount());
    }

    /// What Linux says in a line of one of its files; nothing where there is none, or it may not be read.
    private static void tell(Path file, String field, long unit, MetricDefinition metric, Samples into) {
        try {
            List<String> lines = Files.readAllLines(file);
            for (String line : lines) {
                if (line.startsWith(field)) {
                    String number = line.substring(field.length()).strip().split(" ", 2)[0];
                    into.add(metric, Long.parseLong(number) * (double) unit);
                }
            }
        } catch (IOException e) {
            LOG.debug("Process statistics are unavailable file={}", file, e);
        }
    }
}
