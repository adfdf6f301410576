package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.node.BenchNode;
import io.moldau.ops.bench.node.Usage;
import java.io.IOException;
import java.util.Optional;

/// The result of some work and what the node used meanwhile.
public record Metered<T>(T result, Optional<Usage> usage) {

    /// What is measured.
    public interface Work<T> {
        T run() throws IOException, InterruptedException;
    }

    public static <T> Metered<T> of(BenchNode node, Work<T> work) throws IOException, InterruptedException {
        Optional<Usage> before = node.usage();
        T result = work.run();
        return new Metered<>(result, before.flatMap(then -> node.usage().map(now -> now.since(then))));
    }
}
