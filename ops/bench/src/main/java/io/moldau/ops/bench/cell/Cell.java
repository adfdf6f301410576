package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.node.Nodes;
import io.moldau.ops.bench.node.Stage;
import java.io.IOException;

/// One thing that is measured, the same way for every broker.
public interface Cell {

    /// Identifies it in the JSON: a code such as "P1", or the title where it has no code.
    String name();

    /// The name that people see, such as "produce-tls".
    default String title() {
        return Titles.of(name());
    }

    default Nodes nodes() {
        return Nodes.SINGLE;
    }

    /// Runs for every broker before the first round of any. Its figures are reported with that round.
    default Findings prepare(Stage stage) throws IOException, InterruptedException {
        return new Findings();
    }

    /// One line.
    String description();

    /// One round. What a cell needs only once, such as data to read or a warm-up, it does in the first one.
    Findings measure(Stage stage) throws IOException, InterruptedException;
}
