package io.moldau.broker.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.wire.parity.KafkaTwin;
import io.moldau.wire.parity.RandomMessages;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecordSerde;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.jspecify.annotations.Nullable;

/// Checks a coordinator against records that Kafka's classes have written from Kafka's schemas.
public record KafkaRecords(CoordinatorRecordSerde kafka, RecordDecoder decoder, Supplier<CoordinatorShard> newShard) {

    private static final int SAMPLES_PER_VERSION = 100;

    /// Records of one type: a tombstone, and in each version the default value and random ones.
    ///
    /// @param makeValid corrects what the schema allows and Kafka never writes
    public static List<CoordinatorRecord> samples(
            Supplier<ApiMessage> newKey, Supplier<ApiMessage> newValue, Consumer<ApiMessage> makeValid) {
        assertThat(newKey.get().highestSupportedVersion())
                .as("keys have one version")
                .isZero();
        var random = new RandomMessages(new SplittableRandom(newKey.get().apiKey()));
        var records = new ArrayList<CoordinatorRecord>();
        records.add(CoordinatorRecord.tombstone(random.fillKafkas(newKey.get(), (short) 0)));
        ApiMessage defaults = newValue.get();
        for (short version = defaults.lowestSupportedVersion();
                version <= defaults.highestSupportedVersion();
                version++) {
            records.add(CoordinatorRecord.record(newKey.get(), new ApiMessageAndVersion(defaults, version)));
            for (int i = 0; i < SAMPLES_PER_VERSION; i++) {
                ApiMessage value = random.fillKafkas(newValue.get(), version);
                makeValid.accept(value);
                records.add(CoordinatorRecord.record(
                        random.fillKafkas(newKey.get(), (short) 0), new ApiMessageAndVersion(value, version)));
            }
        }
        return records;
    }

    /// We decode the record to the same fields and load it. Encoded by us, it has the same bytes and Kafka reads it.
    public void assertRoundTrip(CoordinatorRecord theirs) {
        byte[] key = kafka.serializeKey(theirs);
        byte[] value = kafka.serializeValue(theirs);

        var ours = Objects.requireNonNull(decoder.decode(ByteBuffer.wrap(key), wrap(value)), "the type is unknown");

        KafkaTwin.assertSame("key", ours.key(), theirs.key());
        KafkaTwin.assertSame(
                "value", ours.value(), value == null ? null : theirs.value().message());
        assertThat(ours.encodedKey()).isEqualTo(key);
        assertThat(ours.encodedValue()).isEqualTo(value);
        assertThat(kafka.deserialize(ByteBuffer.wrap(ours.encodedKey()), wrap(ours.encodedValue())))
                .isEqualTo(theirs);

        CoordinatorShard shard = newShard.get();
        shard.timeline().writeAt(Timeline.COMMITTED);
        shard.replay(-1L, (short) -1, ours);
        shard.onCommitted(Timeline.COMMITTED, 0);
        shard.timeline().writeAt(1);
        shard.onLoaded(0);
    }

    public static @Nullable ByteBuffer wrap(byte @Nullable [] bytes) {
        return bytes == null ? null : ByteBuffer.wrap(bytes);
    }
}
