package io.moldau.ops.bench.node;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandleProxies;
import java.util.OptionalDouble;

/// The processor time of another process to the nanosecond, on 64-bit Linux. `/proc` tells hundredths of a second,
/// which is all that a node at rest uses in a round.
final class ProcessClock {

    /// A function of the C library that puts its result where the second argument points, and returns 0 if it has.
    public interface Query {
        int ask(int of, MemorySegment result);
    }

    private static final Query CLOCK_OF_PROCESS = query("clock_getcpuclockid");
    private static final Query TIME_OF_CLOCK = query("clock_gettime");

    private ProcessClock() {}

    private static Query query(String name) {
        var linker = Linker.nativeLinker();
        var handle = linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS));
        return MethodHandleProxies.asInterfaceInstance(Query.class, handle);
    }

    /// Of all its threads, also those that have ended. Empty if the process is gone.
    static OptionalDouble cpuSeconds(long pid) {
        try (var arena = Arena.ofConfined()) {
            MemorySegment clock = arena.allocate(JAVA_INT);
            MemorySegment time = arena.allocate(JAVA_LONG, 2);
            if (CLOCK_OF_PROCESS.ask((int) pid, clock) != 0 || TIME_OF_CLOCK.ask(clock.get(JAVA_INT, 0), time) != 0) {
                return OptionalDouble.empty();
            }
            return OptionalDouble.of(time.getAtIndex(JAVA_LONG, 0) + time.getAtIndex(JAVA_LONG, 1) / 1e9);
        }
    }
}
