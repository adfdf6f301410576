package io.moldau.ops.bench.node;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads what one node's processes use, from Linux' `/proc`. Owned by one thread.
///
/// Threads end, and the kernel forgets what each of them used. What was last seen of them stays counted.
final class UsageMeter {

    private static final Logger LOG = LoggerFactory.getLogger(UsageMeter.class);
    private static final Path PROC = Path.of("/proc");

    private final ProcessHandle first;
    private final Map<String, Long> compilerNanos = new HashMap<>();
    private final Map<String, Long> switches = new HashMap<>();

    /// @param first the process that was started; all that it started belong to it
    UsageMeter(ProcessHandle first) {
        this.first = first;
    }

    /// Empty on another system than Linux.
    Optional<Usage> read() {
        if (!Files.isDirectory(PROC.resolve("self/task"))) {
            return Optional.empty();
        }
        List<Long> alive = Stream.concat(Stream.of(first), first.descendants())
                .map(ProcessHandle::pid)
                .toList();
        int threads = 0;
        double seconds = 0;
        long resident = 0;
        for (long pid : alive) {
            Path folder = PROC.resolve(Long.toString(pid));
            Optional<ProcStat> process = text(folder.resolve("stat")).map(ProcStat::parse);
            if (process.isPresent()) {
                // Of those that have ended their parents tell.
                seconds += process.get().childTicks() / ProcStat.TICKS_PER_SECOND
                        + ProcessClock.cpuSeconds(pid).orElse(process.get().ownTicks() / ProcStat.TICKS_PER_SECOND);
                resident += text(folder.resolve("status"))
                        .map(ProcStat::residentBytes)
                        .orElse(0L);
                threads += readThreads(folder.resolve("task"));
            }
        }
        return Optional.of(new Usage(seconds, sum(compilerNanos) / 1e9, sum(switches), resident, threads));
    }

    private static long sum(Map<String, Long> byThread) {
        return byThread.values().stream().mapToLong(it -> it).sum();
    }

    private int readThreads(Path tasks) {
        int count = 0;
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(tasks)) {
            for (Path thread : folders) {
                count++;
                text(thread.resolve("stat"))
                        .map(ProcStat::parse)
                        .filter(ProcStat::compiles)
                        .ifPresent(it -> compilerNanos.put(thread.toString(), cpuNanos(thread, it)));
                text(thread.resolve("status")).ifPresent(it -> switches.put(thread.toString(), ProcStat.switches(it)));
            }
        } catch (IOException e) {
            LOG.debug("a process ended meanwhile tasks={}", tasks, e);
        }
        return count;
    }

    /// By the scheduler's own count, where the kernel keeps one.
    private static long cpuNanos(Path thread, ProcStat stat) {
        return text(thread.resolve("schedstat"))
                .map(line -> Long.parseLong(line.substring(0, line.indexOf(' '))))
                .filter(nanos -> nanos > 0)
                .orElse(Math.round(stat.ownTicks() * 1e9 / ProcStat.TICKS_PER_SECOND));
    }

    private static Optional<String> text(Path file) {
        try {
            return Optional.of(Files.readString(file));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            // A thread that ends while it is read: "no such process".
            LOG.debug("cannot be read file={}", file, e);
            return Optional.empty();
        }
    }
}
