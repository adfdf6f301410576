package io.moldau.ops.cost;

import io.moldau.ops.node.Preloaded;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;

/// The system calls that one process has made, counted by `src/test/native/calls.c`.
final class SystemCalls {

    /// In the order of the library's counters.
    enum Kind {
        WAIT,
        RECEIVE,
        SEND,
        SEND_FILE,
        READ_FILE,
        WRITE_FILE,
        READ,
        WRITE,
        OPTION,
        FORCE
    }

    private static final int COUNTERS = 16;

    private final Path library;
    private final Path counters;

    SystemCalls(Path folder) throws IOException, InterruptedException {
        library = Preloaded.build("calls", folder);
        counters = Files.write(folder.resolve("calls"), new byte[COUNTERS * Long.BYTES]);
    }

    /// What the process is to be started with.
    Map<String, String> environment() {
        return Map.of("LD_PRELOAD", library.toString(), "CALLS_FILE", counters.toString());
    }

    /// How many there were so far.
    Map<Kind, Long> soFar() throws IOException {
        var numbers = ByteBuffer.wrap(Files.readAllBytes(counters)).order(ByteOrder.nativeOrder());
        var calls = new EnumMap<Kind, Long>(Kind.class);
        for (Kind kind : Kind.values()) {
            calls.put(kind, numbers.getLong());
        }
        return calls;
    }
}
