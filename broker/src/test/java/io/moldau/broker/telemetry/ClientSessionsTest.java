package io.moldau.broker.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.request.ClientSoftware;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.ConfigurationsImage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClientSessionsTest {

    private final ClientSessions sessions = new ClientSessions();

    private boolean isTooEarly(long id, long nowSeconds) {
        var client = new ClientInstance(new Uuid(1, id), "c", ClientSoftware.UNKNOWN, "127.0.0.1", 1);
        return sessions.asks(client, ConfigurationsImage.EMPTY, TimeUnit.SECONDS.toNanos(nowSeconds))
                .tooEarly();
    }

    @Test
    void theLongestSilentOfTooManyIsForgotten() {
        for (int id = 0; id < ClientSessions.MOST; id++) {
            isTooEarly(id, 0);
        }
        assertThat(isTooEarly(0, 1)).isTrue();
        assertThat(isTooEarly(-1, 1)).isFalse();
        assertThat(sessions.size()).isEqualTo(ClientSessions.MOST);
        assertThat(isTooEarly(0, 1)).as("was there lately").isTrue();
        assertThat(isTooEarly(1, 1)).as("had to go").isFalse();
    }

    @Test
    void whoMissesThreeIntervalsIsForgotten() {
        isTooEarly(1, 0);
        isTooEarly(2, 600);
        assertThat(sessions.size()).isEqualTo(2);
        isTooEarly(3, 901);
        assertThat(sessions.size()).isEqualTo(2);
    }
}
