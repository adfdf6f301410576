package io.moldau.broker.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.testing.Seeds;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.Compression;
import io.moldau.wire.record.DecompressionLimitException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Gauge;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Histogram;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.HistogramDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PushedMetricsTest {

    private static final int MAX_BYTES = 10_000;
    private static final Wanted ALL = new Wanted(1, List.of("*"), 1000);

    private static final byte[] PUSH = Otlp.data(
            Map.of("group_id", "readers"),
            Otlp.gauge("a.latency.avg", 2.5, "topic", "words"),
            Otlp.sum("a.sent.total", 7, AggregationTemporality.AGGREGATION_TEMPORALITY_CUMULATIVE));

    private static ClientMetrics read(byte[] bytes) {
        return PushedMetrics.read(bytes, Compression.NONE, MAX_BYTES, ALL);
    }

    private static byte[] compressed(Compression compression, byte[] bytes) {
        ByteBuffer packed = compression.compress(ByteBuffer.wrap(bytes), compression.defaultLevel());
        byte[] result = new byte[packed.remaining()];
        packed.get(result);
        return result;
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void whatKafkasClientWritesIsReadInEachCompression(Compression compression) {
        byte[] bytes = compression == Compression.NONE ? PUSH : compressed(compression, PUSH);

        ClientMetrics read = PushedMetrics.read(bytes, compression, MAX_BYTES, ALL);

        assertThat(read.about()).isEqualTo(Map.of("group_id", "readers"));
        assertThat(read.metrics())
                .containsExactly(
                        new ClientMetric("a.latency.avg", false, Map.of("topic", "words"), 2.5),
                        new ClientMetric("a.sent.total", true, Map.of(), 7));
        assertThat(read.leftOff()).isZero();
    }

    @Test
    void onlyWhatWasAskedForIsTaken() {
        var wanted = new Wanted(1, List.of("a.sent"), 1000);
        assertThat(PushedMetrics.read(PUSH, Compression.NONE, MAX_BYTES, wanted).metrics())
                .extracting(ClientMetric::name)
                .containsExactly("a.sent.total");
        var nothing = new Wanted(1, List.of(), 1000);
        assertThat(PushedMetrics.read(PUSH, Compression.NONE, MAX_BYTES, nothing)
                        .metrics())
                .isEmpty();
    }

    @Test
    void histogramsAndSumsSinceTheLastPushAreLeftOff() {
        ClientMetrics read = read(Otlp.data(
                Map.of(),
                Metric.newBuilder()
                        .setName("h")
                        .setHistogram(Histogram.newBuilder().addDataPoints(HistogramDataPoint.newBuilder()))
                        .build(),
                Otlp.sum("d", 7, AggregationTemporality.AGGREGATION_TEMPORALITY_DELTA)));
        assertThat(read.metrics()).isEmpty();
        assertThat(read.leftOff()).isEqualTo(2);
    }

    @Test
    void aMegabyteOfNothingDoesNotBecomeObjects() {
        var gauge = Gauge.newBuilder();
        for (int i = 0; i < OtlpReader.MOST + 10; i++) {
            gauge.addDataPoints(NumberDataPoint.getDefaultInstance());
        }
        ClientMetrics read = PushedMetrics.read(
                Otlp.data(
                        Map.of(),
                        Metric.newBuilder().setName("g").setGauge(gauge).build()),
                Compression.NONE,
                1 << 20,
                ALL);
        assertThat(read.metrics()).hasSize(OtlpReader.MOST);
        assertThat(read.leftOff()).isEqualTo(10);
    }

    @ParameterizedTest
    @EnumSource(value = Compression.class, mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void whatUnfoldsToMoreThanEightTimesTheLimitIsRefused(Compression compression) {
        byte[] bomb = compressed(compression, new byte[8 * MAX_BYTES + 1]);
        assertThatThrownBy(() -> PushedMetrics.read(bomb, compression, MAX_BYTES, ALL))
                .isInstanceOf(DecompressionLimitException.class);
    }

    @Test
    void groupsAreRefusedHoweverDeepTheyAre() {
        byte[] groups = new byte[MAX_BYTES];
        Arrays.fill(groups, (byte) (15 << 3 | 3));
        assertThatThrownBy(() -> read(groups)).isInstanceOf(MalformedMessageException.class);
    }

    /// Bytes changed, cut and drawn: each is read, or refused as what it is.
    @Seeds
    void damagedBytesAreReadOrRefused(long seed) {
        var random = new SplittableRandom(seed);
        for (int i = 0; i < 2_000; i++) {
            byte[] bytes = Arrays.copyOf(PUSH, random.nextInt(PUSH.length) + 1);
            for (int changes = random.nextInt(5); changes >= 0; changes--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            Compression compression = Compression.forId(random.nextInt(5));
            if (random.nextBoolean() && compression != Compression.NONE) {
                bytes = compressed(compression, bytes);
            }
            try {
                assertThat(PushedMetrics.read(bytes, compression, MAX_BYTES, ALL)
                                .metrics())
                        .hasSizeLessThan(PUSH.length);
            } catch (MalformedMessageException refused) {
                assertThat(refused).hasMessageNotContaining("null");
            }
        }
    }
}
