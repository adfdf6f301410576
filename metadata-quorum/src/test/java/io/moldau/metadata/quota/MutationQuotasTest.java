package io.moldau.metadata.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.metadata.image.ClientQuotasImage;
import io.moldau.metadata.image.ClientQuotasImage.Entity;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.record.MetadataRecords;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MutationQuotasTest {

    private final ClientQuotasImage quotas = everyClient(2);
    private final MutationQuotas counted = new MutationQuotas(11, 1);

    private static ClientQuotasImage everyClient(double rate) {
        var delta = new MetadataDelta(MetadataImage.EMPTY);
        delta.replay(MetadataRecords.of(ClientQuotasImage.toRecord(
                new Entity(Map.of("client-id", Optional.empty())), QuotaKey.CONTROLLER_MUTATION_RATE.text(), rate)));
        return delta.current().quotas();
    }

    private MutationQuota of(String clientId, boolean strict, long second) {
        return counted.of(quotas, "User:u", clientId, strict, TimeUnit.SECONDS.toNanos(second));
    }

    @Test
    void whoHasAnythingLeftMayOverdrawOnceAndThenWaits() {
        of("a", true, 0).take(20);
        of("a", true, 0).take(10);
        MutationQuota refused = of("a", true, 0);
        assertThatThrownBy(() -> refused.take(1))
                .isInstanceOfSatisfying(
                        ApiException.class,
                        failure -> assertThat(failure.error()).isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED));
        assertThat(refused.throttleMs()).isEqualTo(4000);
        of("b", true, 0).take(1);
        of("a", true, 4).take(1);
    }

    @Test
    void clientsThatDoNotKnowTheErrorAreServedAndToldToWait() {
        MutationQuota old = of("a", false, 0);
        old.take(30);
        old.take(2);
        assertThat(old.throttleMs()).isEqualTo(5000);
    }

    @Test
    void noMoreClientsAreRememberedThanTheBound() {
        for (int i = 0; i < MutationQuotas.MAX_CLIENTS + 100; i++) {
            of("c" + i, true, 0).take(1);
        }
        assertThat(counted.size()).isEqualTo(MutationQuotas.MAX_CLIENTS);
    }
}
