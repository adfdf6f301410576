package io.moldau.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Properties;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Isolated
class S3ClientsTest {

    /// With properties, because a test cannot set variables. The SDK selects both by the same scheme.
    @ParameterizedTest
    @CsvSource({"'', 2", "https://127.0.0.1, 2", "http://127.0.0.1, 1"})
    void theProxyIsThatOfTheEndpointsScheme(String endpoint, int port) {
        var before = (Properties) System.getProperties().clone();
        try {
            System.setProperty("http.proxyHost", "127.0.0.1");
            System.setProperty("http.proxyPort", "1");
            System.setProperty("https.proxyHost", "127.0.0.1");
            System.setProperty("https.proxyPort", "2");

            assertThat(S3Clients.proxy(endpoint).port()).isEqualTo(port);
        } finally {
            System.setProperties(before);
        }
    }
}
