package io.moldau.ops.crash;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/// Calls of a running node that fail, fall short or take long, by what they do and to which file. One thread.
public final class DiskFaults {

    /// What a node asks the system for.
    public enum Call {
        WRITE,
        FORCE,
        OPEN,
        RENAME
    }

    /// What comes of it.
    public sealed interface Outcome {

        String words();

        /// @param errno as the system has it
        record Failure(String name, int errno) implements Outcome {
            @Override
            public String words() {
                return "fail " + errno;
            }
        }

        /// So many bytes are written and not all.
        record Short(int bytes) implements Outcome {
            @Override
            public String words() {
                return "short " + bytes;
            }
        }

        record Slow(int millis) implements Outcome {
            @Override
            public String words() {
                return "slow " + millis * 1000;
            }
        }
    }

    static final Outcome EIO = new Outcome.Failure("EIO", 5);
    static final Outcome ENOSPC = new Outcome.Failure("ENOSPC", 28);

    /// @param skip how many such calls pass first
    /// @param count how many are hit; 0: all from then on, and only then a voter's `disk.probe` too
    /// @param path a part of the file's path
    public record Rule(Call call, Outcome outcome, int skip, int count, String path) {
        private String line() {
            return String.join(
                    " ",
                    call.name().toLowerCase(java.util.Locale.ROOT),
                    outcome.words(),
                    Integer.toString(skip),
                    Integer.toString(count),
                    path);
        }
    }

    private static final int SIZE = 8192;
    private static final int HITS_AT = 4096;

    private final Path file;
    private int version;

    DiskFaults(Path file) throws IOException {
        this.file = file;
        put(ByteBuffer.allocate(SIZE), 0);
    }

    Path file() {
        return file;
    }

    /// From now on these and no others. At most eight.
    public void set(Rule... rules) throws IOException {
        clear();
        var text = List.of(rules).stream().map(Rule::line).collect(Collectors.joining("\n"));
        put(ByteBuffer.wrap((text + "\n\0").getBytes(StandardCharsets.US_ASCII)), 4);
        put(ByteBuffer.allocate(SIZE - HITS_AT), HITS_AT);
        put(number(++version), 0);
    }

    /// No more faults.
    public void clear() throws IOException {
        put(number(0), 0);
    }

    /// How many calls the rule of this number has hit since it was set.
    public int hits(int rule) throws IOException {
        var hits = ByteBuffer.allocate(4).order(ByteOrder.nativeOrder());
        try (var channel = FileChannel.open(file, READ)) {
            channel.read(hits, HITS_AT + 4L * rule);
        }
        return hits.getInt(0);
    }

    private static ByteBuffer number(int value) {
        return ByteBuffer.allocate(4).order(ByteOrder.nativeOrder()).putInt(0, value);
    }

    private void put(ByteBuffer bytes, long at) throws IOException {
        try (var channel = FileChannel.open(file, CREATE, WRITE)) {
            channel.write(bytes, at);
        }
    }
}
