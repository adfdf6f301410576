package io.moldau.broker.component.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class VolumeScansTest {
    @Test
    void eachVolumeIsScannedOnceInAnInterval() {
        var scans = new VolumeScans<Integer>();
        var count = new AtomicInteger();

        assertThat(scans.get("a", 0, count::incrementAndGet)).isOne();
        assertThat(scans.get("a", VolumeScans.VALID_MS - 1, count::incrementAndGet))
                .isOne();
        assertThat(scans.get("b", 0, count::incrementAndGet)).isEqualTo(2);
        assertThat(scans.get("a", VolumeScans.VALID_MS, count::incrementAndGet)).isEqualTo(3);
    }
}
