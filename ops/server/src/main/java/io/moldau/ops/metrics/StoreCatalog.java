package io.moldau.ops.metrics;

import static io.moldau.ops.metrics.MetricDefinition.counter;

import io.moldau.ops.metrics.Metrics.Area;

/// The metrics of a broker's object stores.
final class StoreCatalog {

    static final Area STORE_AREA = Area.of(
            "Object stores",
            counter(
                    "moldau_store_operations_total",
                    "Operations (`put`, `get`, `list`, `delete`) on the `tier` or `backup` store. Retries and parts"
                            + " count once.",
                    "store",
                    "operation"),
            counter("moldau_store_operation_seconds_total", "Time that they took.", "store", "operation"),
            counter("moldau_store_bytes_total", "Bytes of successful uploads and downloads.", "store", "operation"),
            counter(
                    "moldau_store_errors_total",
                    "Operations that failed after their retries: `denied`, `throttled`, `unavailable`,"
                            + " `misconfigured`, or `corrupt` for an object of the wrong size.",
                    "store",
                    "kind"));

    private StoreCatalog() {}
}
