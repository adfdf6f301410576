package io.moldau.wire.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which records the group `shipping` skips in the topic `parcels`, and which a produce refuses.
class QueueHeadersTest {

    @ParameterizedTest
    @CsvSource({
        "group=billing, true",
        "group=shipping redriven=parcels/shipping, false",
        "group=billing redriven=parcels/billing, true",
        "group=billing redriven=orders/billing, false",
        "redriven=orders/a/b group=a/b, false",
        "group=audit redriven=orders/billing, true",
        "group=billing redriven=orders/billing group=billing, true",
        "group=billing redriven=billing, true",
        "redriven=parcels/billing, false"
    })
    void onlyTheGroupHeaderOfARedriveIsLimitedToItsTopic(String record, boolean skipped) {
        var headers = new QueueHeaders("shipping", "parcels");
        read(headers, "group=billing redriven=orders/billing");
        read(headers, record);
        assertThat(headers.isForAnotherGroup()).isEqualTo(skipped);
    }

    @ParameterizedTest
    @CsvSource({
        "deliver-at=2000 expires-at=1999, true",
        "deliver-after=500 expires-after=500, true",
        "deliver-after=500 expires-at=1400, true",
        "deliver-at=2000 expires-after=900, true",
        "deliver-at=2000 expires-after=1001, false",
        "deliver-at=2000, false",
        "expires-at=0, false"
    })
    void aRecordThatExpiresBeforeItIsDueIsRefused(String record, boolean refused) {
        var headers = new QueueHeaders("");
        read(headers, record);
        String problem = headers.problem(1_000, 1_000, -1);
        if (refused) {
            assertThat(problem).contains("could never be delivered");
        } else {
            assertThat(problem).isNull();
        }
    }

    private static void read(QueueHeaders headers, String record) {
        headers.reset();
        for (String header : record.split(" ", -1)) {
            String[] parts = header.split("=", -1);
            byte[] name = ("moldau-" + parts[0]).getBytes(UTF_8);
            byte[] value = parts[1].getBytes(UTF_8);
            headers.accept(name, name.length, value, value.length);
        }
    }
}
