package io.moldau.broker.coordinator.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.runtime.CoordinatorRecord;
import io.moldau.broker.coordinator.runtime.KafkaRecords;
import io.moldau.broker.coordinator.share.ShareState.Progress;
import io.moldau.common.Uuid;
import io.moldau.testing.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.kafka.coordinator.share.PersisterStateBatchCombiner;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.coordinator.share.generated.CoordinatorRecordType;
import org.apache.kafka.server.share.persister.PersisterStateBatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Records of `__share_group_state` are the same bytes as the reference's, both ways; what they say is put
/// together as there, and so are the keys by which clients look for a coordinator.
class ShareRecordParityTest {

    private final ShareCoordinatorRecordSerde reference = new ShareCoordinatorRecordSerde();
    private final ShareRecordDecoder ours = new ShareRecordDecoder();

    @ParameterizedTest
    @EnumSource
    void kafkasRecordsAreLoadedAndWrittenBack(CoordinatorRecordType type) {
        var records = new KafkaRecords(
                reference, ours, () -> new ShareStateShard(ShareCoordinatorConfig.DEFAULTS, (_, _) -> true, _ -> {}));
        KafkaRecords.samples(type::newRecordKey, type::newRecordValue, _ -> {}).forEach(records::assertRoundTrip);
    }

    private static SharePartitionKey key(SplittableRandom random) {
        return new SharePartitionKey(
                "group" + random.nextInt(), new Uuid(random.nextLong(), random.nextLong()), random.nextInt());
    }

    @Seeds
    void snapshotsAndUpdates(long seed) {
        var random = new SplittableRandom(seed);
        var batches = batches(random);
        int count = random.nextBoolean() ? ShareState.NO_COUNT : random.nextInt(100);
        check(ShareRecords.snapshot(
                key(random),
                new ShareState(
                        random.nextInt(),
                        random.nextInt(),
                        random.nextInt(),
                        random.nextInt(),
                        random.nextLong(),
                        count,
                        batches,
                        random.nextLong(),
                        random.nextLong(),
                        3)));
        check(ShareRecords.update(
                key(random), random.nextInt(), new Progress(random.nextInt(), random.nextLong(), count, batches)));
    }

    @Test
    void tombstones() {
        check(ShareRecords.tombstone(key(new SplittableRandom(1))));
    }

    private void check(CoordinatorRecord record) {
        var key = record.encodedKey();
        var value = record.encodedValue();
        var theirs = reference.deserialize(ByteBuffer.wrap(key), value == null ? null : ByteBuffer.wrap(value));
        assertThat(reference.serializeKey(theirs)).isEqualTo(key);
        assertThat(reference.serializeValue(theirs)).isEqualTo(value);
        assertThat(ours.decode(ByteBuffer.wrap(key), value == null ? null : ByteBuffer.wrap(value)))
                .isEqualTo(record);
    }

    @Seeds(count = 200)
    void batchesAreMergedAsTheReferenceDoes(long seed) {
        var random = new SplittableRandom(seed);
        var soFar = StateBatch.merge(List.of(), batches(random), -1);
        var added = batches(random);
        long start = random.nextInt(-1, 40);
        var theirs = new PersisterStateBatchCombiner(theirs(soFar), theirs(added), start).combineStateBatches();
        assertThat(theirs(StateBatch.merge(soFar, added, start))).isEqualTo(theirs);
    }

    private static List<StateBatch> batches(SplittableRandom random) {
        var batches = new ArrayList<StateBatch>();
        for (int i = random.nextInt(8); i > 0; i--) {
            long first = random.nextInt(50);
            batches.add(new StateBatch(
                    first, first + random.nextInt(12), (byte) (2 * random.nextInt(3)), (short) random.nextInt(1, 4)));
        }
        return batches;
    }

    private static List<PersisterStateBatch> theirs(List<StateBatch> batches) {
        return batches.stream()
                .map(it -> new PersisterStateBatch(it.first(), it.last(), it.state(), it.deliveries()))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "g:AAAAAAAAAAcAAAAAAAAABw:0",
                "a:b:AAAAAAAAAAcAAAAAAAAABw:7",
                "g:AAAAAAAAAAcAAAAAAAAABw:x",
                "g:AAAAAAAAAAcAAAAAAAAABw",
                "g:short:0",
                " :AAAAAAAAAAcAAAAAAAAABw:0",
                ":AAAAAAAAAAcAAAAAAAAABw:0",
                "::",
                ":",
                "",
                "g"
            })
    void keysOfCoordinators(String text) {
        boolean valid;
        try {
            org.apache.kafka.server.share.SharePartitionKey.validate(text);
            valid = true;
        } catch (IllegalArgumentException e) {
            valid = false;
        }
        assertThat(SharePartitionKey.isValid(text)).isEqualTo(valid);
    }

    @Test
    void aKeyIsWrittenAsTheReferenceDoes() {
        assertThat(new SharePartitionKey("g:h", new Uuid(7, -7), 3))
                .hasToString(org.apache.kafka.server.share.SharePartitionKey.asCoordinatorKey(
                        "g:h", new org.apache.kafka.common.Uuid(7, -7), 3));
    }
}
