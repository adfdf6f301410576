package io.moldau.broker.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.moldau.metadata.quota.TokenBucket;
import io.moldau.testing.Seeds;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Quota;
import org.apache.kafka.common.metrics.stats.Rate;

/// Windows and buckets against those of Apache Kafka, in clients that are busy, bursty and quiet by turns.
class WindowTwinTest {

    private static long nextPauseMs(SplittableRandom random) {
        return switch (random.nextInt(20)) {
            case 0 -> random.nextLong(20_000);
            case 1, 2 -> random.nextLong(2_000);
            default -> random.nextLong(120);
        };
    }

    @Seeds(count = 50)
    void aRateIsWhatKafkaMeasures(long seed) {
        var random = new SplittableRandom(seed);
        int samples = random.nextInt(1, 13);
        int sampleSeconds = random.nextInt(1, 4);
        double limit = random.nextInt(1, 100_000);
        var config = new MetricConfig()
                .samples(samples)
                .timeWindow(sampleSeconds, TimeUnit.SECONDS)
                .quota(Quota.upperBound(limit));
        var twin = new Rate();
        var window = new RateWindow(samples, TimeUnit.SECONDS.toNanos(sampleSeconds));
        long nowMs = 1_000_000;
        for (int step = 0; step < 500; step++) {
            nowMs += nextPauseMs(random);
            long nowNanos = TimeUnit.MILLISECONDS.toNanos(nowMs);
            int amount = random.nextInt(20_000);
            twin.record(config, amount, nowMs);
            window.add(amount, nowNanos);
            double rate = twin.measure(config, nowMs);
            assertThat(window.rate(nowNanos)).isCloseTo(rate, within(1e-6 * rate + 1e-9));
            double waitMs = rate <= limit ? 0 : (rate - limit) / limit * twin.windowSize(config, nowMs);
            assertThat(window.excessNanos(limit, nowNanos) / 1e6).isCloseTo(waitMs, within(1e-6 * waitMs + 0.01));
        }
    }

    @Seeds(count = 50)
    void aBucketHoldsWhatKafkasDoes(long seed) {
        var random = new SplittableRandom(seed);
        int samples = random.nextInt(1, 12);
        double rate = random.nextInt(1, 50) / 2.0;
        var config = new MetricConfig()
                .samples(samples)
                .timeWindow(1, TimeUnit.SECONDS)
                .quota(Quota.upperBound(rate));
        var twin = new org.apache.kafka.common.metrics.stats.TokenBucket();
        var bucket = new TokenBucket();
        long nowMs = 1_000_000;
        for (int step = 0; step < 300; step++) {
            nowMs += nextPauseMs(random);
            long nowNanos = TimeUnit.MILLISECONDS.toNanos(nowMs);
            double burst = rate * samples;
            int amount = random.nextInt(10);
            twin.record(config, amount, nowMs);
            bucket.take(amount, rate, burst, nowNanos);
            double left = twin.measure(config, nowMs);
            assertThat(bucket.tokens(rate, burst, nowNanos)).isCloseTo(left, within(1e-6));
            assertThat(bucket.waitMs(rate, burst, nowNanos))
                    .isEqualTo(left < -1e-9 ? Math.round(-left / rate * 1000) : 0);
        }
    }
}
