package io.moldau.broker.coordinator.transaction;

import io.moldau.common.Errors;
import io.moldau.common.memory.MemoryShare;
import io.moldau.wire.message.ListTransactionsRequestData;
import io.moldau.wire.message.ListTransactionsResponseData;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/// One ListTransactions request: its filters, and the heap of its response. Thread-safe.
///
/// A listed id takes several times the heap of a packed one, so a node can hold more ids than it can list at once.
final class IdListing implements AutoCloseable {

    /// The element, its string and its places in two lists, without the characters.
    private static final int ELEMENT_BYTES = 88;

    /// What one shard lists, or why it cannot.
    record Part(Errors error, List<ListTransactionsResponseData.TransactionState> transactions) {}

    private final Set<TransactionStatus> statuses = EnumSet.noneOf(TransactionStatus.class);
    private final List<String> unknownStatuses = new ArrayList<>();
    private final Set<Long> producers;
    private final long durationMs;
    private final Predicate<String> idFilter;
    private final long nowMs;
    private final MemoryShare memory;
    private final AtomicLong reserved = new AtomicLong();

    /// @param memory for decoded requests and their responses
    IdListing(ListTransactionsRequestData request, Predicate<String> idFilter, long nowMs, MemoryShare memory) {
        for (var name : request.stateFilters()) {
            var status = TransactionStatus.forName(name);
            if (status == null) {
                unknownStatuses.add(name);
            } else {
                statuses.add(status);
            }
        }
        if (request.stateFilters().isEmpty()) {
            statuses.addAll(EnumSet.allOf(TransactionStatus.class));
        }
        this.producers = Set.copyOf(request.producerIdFilters());
        this.durationMs = request.durationFilter();
        this.idFilter = idFilter;
        this.nowMs = nowMs;
        this.memory = memory;
    }

    /// The committed ids that pass the filters. Called inside the table's shard.
    Part of(TransactionTable table) {
        var listed = new ArrayList<ListTransactionsResponseData.TransactionState>();
        var entries = table.committedEntries(statuses.stream().anyMatch(TransactionStatus::isIdle))
                .filter(entry -> passes(entry.getKey(), entry.getValue()))
                .iterator();
        while (entries.hasNext()) {
            var entry = entries.next();
            var error = reserve(entry.getKey());
            if (error != Errors.NONE) {
                return new Part(error, List.of());
            }
            listed.add(new ListTransactionsResponseData.TransactionState()
                    .setTransactionalId(entry.getKey())
                    .setProducerId(entry.getValue().producerId())
                    .setTransactionState(entry.getValue().status().toString()));
        }
        return new Part(Errors.NONE, listed);
    }

    private boolean passes(String id, TransactionState state) {
        return !ParkedEnds.isParked(id)
                && statuses.contains(state.status())
                && (producers.isEmpty() || producers.contains(state.producerId()))
                && (durationMs < 0 || nowMs - state.startMs() > durationMs)
                && idFilter.test(id);
    }

    private Errors reserve(String id) {
        long bytes = ELEMENT_BYTES + (isLatin1(id) ? 1L : 2L) * id.length();
        if (reserved.get() + bytes > memory.limit()) {
            return Errors.INVALID_REQUEST;
        }
        // Beyond the share, as for any large request, so that it need not wait for a moment without any other.
        if (!memory.tryReserveWithin(bytes, memory.limit() + memory.limit() / 2)) {
            return Errors.COORDINATOR_LOAD_IN_PROGRESS; // Clients retry it.
        }
        reserved.addAndGet(bytes);
        return Errors.NONE;
    }

    private static boolean isLatin1(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xff) {
                return false;
            }
        }
        return true;
    }

    /// A shard that is still loading, or that lacked memory, fails the list, for it would look complete.
    ListTransactionsResponseData response(List<Part> parts) {
        var response = new ListTransactionsResponseData().setUnknownStateFilters(unknownStatuses);
        for (var part : parts) {
            if (part.error() != Errors.NONE && part.error() != Errors.NOT_COORDINATOR) {
                if (part.error() == Errors.INVALID_REQUEST) {
                    memory.countRefusal();
                }
                return new ListTransactionsResponseData()
                        .setErrorCode(part.error().code());
            }
            response.transactionStates().addAll(part.transactions());
        }
        return response;
    }

    /// The response has been handed on.
    @Override
    public void close() {
        memory.release(reserved.getAndSet(0));
    }
}
