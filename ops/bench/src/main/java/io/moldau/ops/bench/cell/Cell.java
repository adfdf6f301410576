package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.node.Stage;
import java.io.IOException;

/// One thing that is measured, the same way for every broker.
public interface Cell {

    /// Short, such as "P1".
    String name();

    /// One line.
    String description();

    /// One round. What a cell needs only once, such as data to read or a warm-up, it does in the first one.
    Findings measure(Stage stage) throws IOException, InterruptedException;
}
