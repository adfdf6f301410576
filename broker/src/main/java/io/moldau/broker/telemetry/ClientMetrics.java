package io.moldau.broker.telemetry;

import java.util.List;
import java.util.Map;

/// What one push holds.
///
/// @param about the client says this of itself: `group_id`, `client_rack`, ...
/// @param leftOff values that cannot be taken: histograms, sums since the last push, and what is too much for one
/// push
public record ClientMetrics(Map<String, String> about, List<ClientMetric> metrics, int leftOff) {}
