package io.moldau.broker.component.store;

import io.moldau.broker.component.MetricValues;
import io.moldau.common.time.Time;
import io.moldau.log.store.ForwardingStore;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreException.Kind;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/// Counts the operations on a store. Thread-safe.
final class MeteredStore extends ForwardingStore {

    private record Counts(LongAdder requests, LongAdder nanos, LongAdder bytes) {}

    private final String purpose;
    private final ObjectStore store;
    private final Time time;
    private final Map<Operation, Counts> counts = new EnumMap<>(Operation.class);
    private final Map<Kind, LongAdder> errors = new EnumMap<>(Kind.class);

    MeteredStore(String purpose, ObjectStore store, Time time) {
        this.purpose = purpose;
        this.store = store;
        this.time = time;
        for (Operation operation : Operation.values()) {
            counts.put(operation, new Counts(new LongAdder(), new LongAdder(), new LongAdder()));
        }
        for (Kind kind : Kind.values()) {
            // These are no faults of the store: callers also look for objects that may not exist yet.
            if (kind != Kind.NOT_FOUND && kind != Kind.SOURCE && kind != Kind.NEWER_FORMAT) {
                errors.put(kind, new LongAdder());
            }
        }
    }

    @Override
    protected <T> T call(Operation operation, long bytes, Request<T> request) throws StoreException {
        Counts count = Objects.requireNonNull(counts.get(operation));
        long start = time.nanoseconds();
        try {
            T result = request.on(store);
            count.bytes().add(result instanceof byte[] whole ? whole.length : bytes);
            return result;
        } catch (StoreException e) {
            LongAdder counted = errors.get(e.kind());
            if (counted != null) {
                counted.increment();
            }
            throw e;
        } finally {
            count.requests().increment();
            count.nanos().add(time.nanoseconds() - start);
        }
    }

    void report(MetricValues metrics) {
        counts.forEach((operation, count) -> {
            String name = label(operation);
            metrics.add("moldau_store_operations_total", count.requests().doubleValue(), purpose, name);
            metrics.add("moldau_store_operation_seconds_total", count.nanos().doubleValue() / 1e9, purpose, name);
            if (operation == Operation.PUT || operation == Operation.GET) {
                metrics.add("moldau_store_bytes_total", count.bytes().doubleValue(), purpose, name);
            }
        });
        errors.forEach(
                (kind, count) -> metrics.add("moldau_store_errors_total", count.doubleValue(), purpose, label(kind)));
    }

    private static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public int pageSize() {
        return store.pageSize();
    }

    @Override
    public String location() {
        return store.location();
    }

    @Override
    public void close() {
        store.close();
    }
}
