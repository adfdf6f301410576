package io.moldau.broker.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Errors;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;
import io.moldau.wire.message.ListTransactionsRequestData;
import io.moldau.wire.message.ListTransactionsResponseData;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class IdListingTest {
    /// Holds about 100 elements.
    private final MemoryShare memory = new MemoryShare(MemoryUse.DECODED_REQUESTS, 10_000);

    private final TransactionHarness it = new TransactionHarness();

    @BeforeEach
    void createIds() {
        for (int i = 100; i < 300; i++) {
            it.init("sink-" + i, null);
        }
    }

    @Test
    void aListThatIsTooLargeIsRefusedAndAFilteredOneIsServed() {
        var refused = list(_ -> true);

        assertThat(refused.errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
        assertThat(refused.transactionStates()).isEmpty();
        assertThat(memory.refusals()).isOne();
        assertThat(list(id -> id.startsWith("sink-1")).transactionStates()).hasSize(100);
        assertThat(memory.used()).isZero();
    }

    @Test
    void aListIsRetriedWhileAnotherHoldsTheMemory() {
        try (var other = new IdListing(new ListTransactionsRequestData(), id -> id.startsWith("sink-2"), 0, memory)) {
            it.shard().list(other);

            assertThat(list(id -> id.startsWith("sink-1")).errorCode())
                    .isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
        }
        assertThat(list(id -> id.startsWith("sink-1")).transactionStates()).hasSize(100);
    }

    private ListTransactionsResponseData list(Predicate<String> filter) {
        try (var listing = new IdListing(new ListTransactionsRequestData(), filter, 0, memory)) {
            return listing.response(List.of(it.shard().list(listing)));
        }
    }
}
