package io.moldau.broker.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.image.ClientQuotasImage;
import io.moldau.metadata.image.ClientQuotasImage.Entity;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.quota.QuotaKey;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.testing.MockTime;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClientQuotasTest {

    private final MockTime time = new MockTime();
    private ClientQuotasImage image = ClientQuotasImage.EMPTY;
    private final ClientQuotas quotas = new ClientQuotas(() -> image, time::nanoseconds, 11, 1);

    private void everyClient(double rate) {
        var delta = new MetadataDelta(MetadataImage.EMPTY);
        delta.replay(MetadataRecords.of(ClientQuotasImage.toRecord(
                new Entity(Map.of("client-id", Optional.empty())), QuotaKey.PRODUCER_BYTE_RATE.text(), rate)));
        image = delta.current().quotas();
    }

    private Allowance produce(ClientAllowances allowances) {
        return Objects.requireNonNull(allowances.produce());
    }

    @Test
    void whatWasLookedUpHoldsUntilQuotasChange() {
        ClientAllowances none = quotas.of("User:u", "a");
        assertThat(none.isNone()).isTrue();
        assertThat(quotas.isCurrent(none)).isTrue();
        everyClient(5);
        assertThat(quotas.isCurrent(none)).isFalse();
        ClientAllowances first = quotas.of("User:u", "a");
        assertThat(produce(quotas.of("User:v", "a"))).isSameAs(produce(first));
        produce(first).use(1000, time.nanoseconds());
        everyClient(50);
        assertThat(quotas.isCurrent(first)).isFalse();
        // What was used before the change still counts.
        assertThat(produce(quotas.of("User:u", "a")).rate(time.nanoseconds())).isEqualTo(100);
        assertThat(produce(first).limit()).isEqualTo(50);
    }

    @Test
    void unusedAllowancesMakeRoomBeforeOthers() {
        everyClient(5);
        ClientAllowances used = quotas.of("User:u", "used");
        ClientAllowances unused = quotas.of("User:u", "unused");
        produce(used).use(1, time.nanoseconds());
        for (int i = 0; i < ClientQuotas.MAX_ALLOWANCES; i++) {
            quotas.of("User:u", "c" + i);
        }
        assertThat(quotas.allowances()).hasSizeLessThanOrEqualTo(ClientQuotas.MAX_ALLOWANCES);
        assertThat(quotas.isCurrent(used)).isTrue();
        assertThat(quotas.isCurrent(unused)).isFalse();
        for (int i = 0; i < ClientQuotas.MAX_ALLOWANCES + 100; i++) {
            produce(quotas.of("User:u", "busy" + i)).use(1, time.nanoseconds());
        }
        assertThat(quotas.allowances()).hasSizeLessThanOrEqualTo(ClientQuotas.MAX_ALLOWANCES);
    }

    @Test
    void longClientIdsAreKeptApartWithoutBeingKeptWhole() {
        everyClient(5);
        Allowance first = produce(quotas.of("User:u", "x".repeat(30_000) + "a"));
        assertThat(produce(quotas.of("User:u", "x".repeat(30_000) + "b"))).isNotSameAs(first);
        assertThat(produce(quotas.of("User:u", "x".repeat(30_000) + "a"))).isSameAs(first);
        assertThat(first.clientId()).hasSizeLessThan(300);
    }
}
