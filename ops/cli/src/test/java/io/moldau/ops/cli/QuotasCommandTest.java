package io.moldau.ops.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuotasCommandTest {

    private final FakeCluster cluster = new FakeCluster();
    private final Typed typed = new Typed(cluster);

    @Test
    void quotasAreSetListedAndRemoved() {
        typed.run("quotas set --user alice --default-client-id producer_byte_rate=104857600 request_percentage=12.5");
        typed.run("quotas set --default-ip connection_creation_rate=5");
        typed.run("quotas unset --user alice --default-client-id request_percentage");
        assertThat(typed.out()).contains("Removed for user=alice, client-id=<default>");
        typed.run("quotas list --user alice");
        assertThat(typed.out().lines().skip(1))
                .containsExactly("user=alice, client-id=<default>  producer_byte_rate  104857600");
    }

    @ParameterizedTest
    @CsvSource({
        "producer_byte_rate=1, entity is missing",
        "--user a rate=1, not a quota",
        "--user a producer_byte_rate=1M, without a unit",
        "--user a --default-user producer_byte_rate=1, exclude each other"
    })
    void aMistakeIsNamedBeforeTheClusterIsAsked(String arguments, String reason) {
        assertThat(typed.run("quotas set " + arguments)).isEqualTo(1);
        assertThat(typed.error()).contains(reason);
        assertThat(cluster.told).isEmpty();
    }
}
