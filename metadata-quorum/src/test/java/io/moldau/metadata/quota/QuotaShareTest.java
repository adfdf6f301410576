package io.moldau.metadata.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.image.ClientQuotasImage;
import io.moldau.metadata.image.ClientQuotasImage.Entity;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.record.MetadataRecords;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class QuotaShareTest {

    private static final Optional<String> DEFAULT = Optional.empty();

    /// In Kafka's order, with whom the quota is shared.
    private static final List<Map.Entry<Map<String, Optional<String>>, List<String>>> LEVELS = List.of(
            Map.entry(Map.of("user", Optional.of("u"), "client-id", Optional.of("c")), List.of("u", "c")),
            Map.entry(Map.of("user", Optional.of("u"), "client-id", DEFAULT), List.of("u", "c")),
            Map.entry(Map.of("user", Optional.of("u")), List.of("u", "")),
            Map.entry(Map.of("user", DEFAULT, "client-id", Optional.of("c")), List.of("u", "c")),
            Map.entry(Map.of("user", DEFAULT, "client-id", DEFAULT), List.of("u", "c")),
            Map.entry(Map.of("user", DEFAULT), List.of("u", "")),
            Map.entry(Map.of("client-id", Optional.of("c")), List.of("", "c")),
            Map.entry(Map.of("client-id", DEFAULT), List.of("", "c")));

    private static ClientQuotasImage with(ClientQuotasImage quotas, Map<String, Optional<String>> names, double limit) {
        MetadataDelta delta = new MetadataDelta(MetadataImage.EMPTY);
        quotas.quotas()
                .forEach((entity, values) -> values.forEach((key, value) ->
                        delta.replayAll(List.of(MetadataRecords.of(ClientQuotasImage.toRecord(entity, key, value))))));
        delta.replayAll(List.of(MetadataRecords.of(
                ClientQuotasImage.toRecord(new Entity(names), QuotaKey.PRODUCER_BYTE_RATE.text(), limit))));
        return delta.current().quotas();
    }

    @Test
    void theMostSpecialQuotaCounts() {
        ClientQuotasImage quotas = ClientQuotasImage.EMPTY;
        for (int level = LEVELS.size() - 1; level >= 0; level--) {
            quotas = with(quotas, LEVELS.get(level).getKey(), level + 1);
            List<String> shared = LEVELS.get(level).getValue();
            assertThat(QuotaShare.find(quotas, QuotaKey.PRODUCER_BYTE_RATE, "User:u", "c"))
                    .isEqualTo(new QuotaShare(shared.getFirst(), shared.getLast(), level + 1));
            assertThat(QuotaShare.find(quotas, QuotaKey.CONSUMER_BYTE_RATE, "User:u", "c"))
                    .isNull();
        }
    }

    @Test
    void defaultsGiveEachItsOwnShare() {
        ClientQuotasImage quotas = with(ClientQuotasImage.EMPTY, Map.of("client-id", DEFAULT), 5);
        assertThat(QuotaShare.find(quotas, QuotaKey.PRODUCER_BYTE_RATE, "User:u", "a"))
                .isEqualTo(new QuotaShare("", "a", 5));
        assertThat(QuotaShare.find(quotas, QuotaKey.PRODUCER_BYTE_RATE, "User:v", "b"))
                .isEqualTo(new QuotaShare("", "b", 5));
        // In Kafka whoever does not say who he is has no limit.
        assertThat(QuotaShare.find(quotas, QuotaKey.PRODUCER_BYTE_RATE, "User:v", null))
                .isEqualTo(new QuotaShare("", "", 5));
    }
}
