package io.moldau.broker.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.Message;
import io.moldau.wire.protocol.SizeCounter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ErrorResponsesTest {
    @ParameterizedTest
    @EnumSource(ApiKey.class)
    void everyErrorResponseCanBeWrittenInItsVersion(ApiKey api) {
        for (short version = api.lowestVersion(); version <= api.highestVersion(); version++) {
            Message response = ErrorResponses.of(api, version, new ApiException(Errors.INVALID_REQUEST, "too large"));
            if (response != null) {
                var size = new SizeCounter();
                response.write(size, version);
                assertThat(size.size()).isPositive();
            }
        }
    }
}
