package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.node.Stage;
import java.io.IOException;

/// Another cell of the shared node, measured while so many more connections are open and idle.
record CrowdedCell(Cell active, int idle) implements Cell {

    @Override
    public String name() {
        return active.name();
    }

    @Override
    public String description() {
        return active.description();
    }

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        try (var connections = new IdleConnections()) {
            connections.open(stage.shared().node().address(), stage.clock(), idle);
            return active.measure(stage);
        }
    }
}
