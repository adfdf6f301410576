package io.moldau.ops.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// The processor time of a JVM on Linux.
final class NodeCpu {
    private static final long MICROS_PER_TICK = 10_000;

    private NodeCpu() {}

    /// Without the JIT compiler, whose work does not depend on the load.
    static long micros(long pid) throws IOException {
        Path process = Path.of("/proc", Long.toString(pid));
        long ticks = ticks(Files.readString(process.resolve("stat")));
        try (var threads = Files.newDirectoryStream(process.resolve("task"))) {
            for (Path thread : threads) {
                ticks -= compilerTicks(thread);
            }
        }
        return ticks * MICROS_PER_TICK;
    }

    private static long compilerTicks(Path thread) throws IOException {
        try {
            String stat = Files.readString(thread.resolve("stat"));
            return stat.contains(" CompilerThre") ? ticks(stat) : 0;
        } catch (NoSuchFileException ended) {
            return 0;
        }
    }

    private static long ticks(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return Long.parseLong(fields[11]) + Long.parseLong(fields[12]);
    }
}
