package io.moldau.ops.bench.node;

import java.util.Optional;
import java.util.stream.Stream;

/// What a node's processes have used since they began, and what they hold now.
///
/// @param cpuSeconds of user and system, finished children such as a step that prepares the folder included
/// @param compilerSeconds of it, the part of the JIT compiler's threads: a short run is else a test of warming up
/// @param switches of context, by all threads
/// @param residentBytes at the moment
public record Usage(double cpuSeconds, double compilerSeconds, long switches, long residentBytes, int threads) {

    /// Processor time without the JIT compiler.
    public double workSeconds() {
        return cpuSeconds - compilerSeconds;
    }

    /// Since then; what is held stays as it is.
    public Usage since(Usage before) {
        return new Usage(
                cpuSeconds - before.cpuSeconds,
                compilerSeconds - before.compilerSeconds,
                switches - before.switches,
                residentBytes,
                threads);
    }

    public Usage plus(Usage other) {
        return new Usage(
                cpuSeconds + other.cpuSeconds,
                compilerSeconds + other.compilerSeconds,
                switches + other.switches,
                residentBytes + other.residentBytes,
                threads + other.threads);
    }

    /// Of two measurements, either of which may be missing.
    public static Optional<Usage> sum(Optional<Usage> one, Optional<Usage> other) {
        return Stream.concat(one.stream(), other.stream()).reduce(Usage::plus);
    }
}
