package io.moldau.common.os;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.nio.file.Files;
import java.nio.file.Path;

/// Measures this process once, when its first node starts.
final class ProcessDescriptors {

    private static final String LIMIT_LINE = "Max open files";

    /// Where the system names no limit.
    private static final int UNLIMITED = 1 << 24;

    /// The admin listener's connections, the metadata log, outgoing connections and files that are open for a moment.
    private static final int FIXED_RESERVE = 192;

    /// An event loop's epoll, event and timer descriptors.
    private static final int RESERVE_PER_PROCESSOR = 3;

    static final DescriptorBudget BUDGET = measure();

    private ProcessDescriptors() {}

    private static DescriptorBudget measure() {
        int limit = (int) Math.min(limit(), UNLIMITED);
        String[] open = new File("/dev/fd").list();
        int reserve = (open == null ? 0 : open.length)
                + FIXED_RESERVE
                + RESERVE_PER_PROCESSOR * Runtime.getRuntime().availableProcessors()
                + limit / 16;
        return new DescriptorBudget(limit, reserve);
    }

    private static long limit() {
        try {
            // The management beans would lengthen every start.
            for (String line : Files.readAllLines(Path.of("/proc/self/limits"))) {
                if (line.startsWith(LIMIT_LINE)) {
                    String limits = line.substring(LIMIT_LINE.length()).strip();
                    return Long.parseLong(limits.split(" ", 2)[0]);
                }
            }
            return limitByBean();
        } catch (IOException | NumberFormatException e) {
            return limitByBean();
        }
    }

    /// By reflection, because an embedding application's runtime may lack `jdk.management`.
    private static long limitByBean() {
        try {
            OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
            Class<?> unix = Class.forName("com.sun.management.UnixOperatingSystemMXBean");
            long limit = unix.isInstance(system)
                    ? (Long) unix.getMethod("getMaxFileDescriptorCount").invoke(system)
                    : UNLIMITED;
            return limit > 0 ? limit : UNLIMITED;
        } catch (ReflectiveOperationException e) {
            return UNLIMITED;
        }
    }
}
