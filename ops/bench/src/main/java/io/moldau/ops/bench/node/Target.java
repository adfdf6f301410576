package io.moldau.ops.bench.node;

import io.moldau.ops.bench.load.Asker;
import io.moldau.ops.bench.load.Wire;

/// A node that serves, and how it is reached.
///
/// @param dialer for loads
public record Target(BenchNode node, Asker asker, Wire.Dialer dialer) {}
