package io.moldau.ops.metrics;

import static io.moldau.ops.metrics.MetricDefinition.counter;
import static io.moldau.ops.metrics.MetricDefinition.gauge;
import static io.moldau.ops.metrics.MetricDefinition.histogram;

import io.moldau.ops.metrics.Metrics.Area;

/// The metrics of transactions.
final class TransactionCatalog {

    static final MetricDefinition TRANSACTIONAL_IDS =
            gauge("moldau_transactional_ids", "Transactional ids this node coordinates.");
    static final MetricDefinition TRANSACTIONS_OPEN = gauge("moldau_transactions_open", "Transactions that are open.");
    static final MetricDefinition TRANSACTIONS_ENDING =
            gauge("moldau_transactions_ending", "Transactions that are committing or aborting.");
    static final MetricDefinition MARKERS_PENDING =
            gauge("moldau_transactions_markers_pending", "Transactions whose markers this node is writing.");
    static final MetricDefinition PRODUCERS_INITIALIZED = counter(
            "moldau_transactions_producers_initialized_total", "Producer epochs assigned to transactional ids.");
    static final MetricDefinition TRANSACTIONS_ENDED =
            counter("moldau_transactions_ended_total", "Transactions committed or aborted.", "result");
    static final MetricDefinition TRANSACTIONS_TIMED_OUT =
            counter("moldau_transactions_timed_out_total", "Transactions aborted by their timeout.");
    static final MetricDefinition TRANSACTIONS_TAKEN_OVER =
            counter("moldau_transactions_taken_over_total", "Transactions aborted because their producer was fenced.");
    static final MetricDefinition TRANSACTIONAL_IDS_EXPIRED =
            counter("moldau_transactional_ids_expired_total", "Expired transactional ids.");
    static final MetricDefinition MARKERS_RETRIED =
            counter("moldau_transactions_markers_retried_total", "Retried transaction markers, by partition.");
    static final MetricDefinition TRANSACTION_COMPLETION_SECONDS = histogram(
            "moldau_transactions_completion_duration_seconds",
            "Time from a commit or abort until all markers are written.");

    static final Area TRANSACTION_AREA = Area.of(
            "Transactions",
            TRANSACTIONAL_IDS,
            TRANSACTIONS_OPEN,
            TRANSACTIONS_ENDING,
            MARKERS_PENDING,
            PRODUCERS_INITIALIZED,
            TRANSACTIONS_ENDED,
            TRANSACTIONS_TIMED_OUT,
            TRANSACTIONS_TAKEN_OVER,
            TRANSACTIONAL_IDS_EXPIRED,
            MARKERS_RETRIED,
            TRANSACTION_COMPLETION_SECONDS);

    private TransactionCatalog() {}
}
