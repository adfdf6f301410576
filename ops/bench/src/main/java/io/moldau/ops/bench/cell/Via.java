package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Target;
import java.io.IOException;

/// How records travel, which decides on the shared node.
public enum Via {
    PLAIN,
    TLS;

    Target target(Stage stage) throws IOException, InterruptedException {
        return this == TLS ? stage.encrypted() : stage.shared();
    }
}
