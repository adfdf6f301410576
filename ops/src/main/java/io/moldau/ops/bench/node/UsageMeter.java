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
    private final Map<String, Long> compilerTicks = new HashMap<>();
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
        long ticks = 0;
        long resident = 0;
        for (long pid : alive) {
            Path folder = PROC.resolve(Long.toString(pid));
            Optional<ProcStat> process = text(folder.resolve("stat")).map(ProcStat::parse);
            if (process.isPresent()) {
                // Of those that have ended their parents tell.
                ticks += process.get().ownTicks() + process.get().childTicks();
                resident += text(folder.resolve("status"))
                        .map(ProcStat::residentBytes)
                        .orElse(0L);
                threads += readThreads(folder.resolve("task"));
            }
        }
        return Optional.of(new Usage(
                ticks / ProcStat.TICKS_PER_SECOND,
                sum(compilerTicks) / ProcStat.TICKS_PER_SECOND,
                sum(switches),
                resident,
                threads));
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
                        .ifPresent(it -> compilerTicks.put(thread.toString(), it.ownTicks()));
                text(thread.resolve("status")).ifPresent(it -> switches.put(thread.toString(), ProcStat.switches(it)));
            }
        } catch (IOException e) {
            LOG.debug("a process ended meanwhile tasks={}", tasks, e);
        }
        return count;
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
