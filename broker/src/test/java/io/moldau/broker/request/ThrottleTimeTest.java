package io.moldau.broker.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ThrottleTimeTest {

    @Test
    void everyAnswerThatHasTheFieldGetsIt() throws ReflectiveOperationException {
        List<ApiKey> without = new ArrayList<>();
        for (ApiKey api : ApiKey.values()) {
            Message response = api.newResponse();
            ThrottleTime.set(response, 7);
            try {
                assertThat(response.getClass().getMethod("throttleTimeMs").invoke(response))
                        .as(api.name())
                        .isEqualTo(7);
            } catch (NoSuchMethodException e) {
                without.add(api);
            }
        }
        assertThat(without).contains(ApiKey.SASL_HANDSHAKE).hasSizeLessThan(25);
    }
}
