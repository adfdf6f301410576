package io.moldau.broker.api.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replica.AppendTerms;
import io.moldau.broker.replica.FetchIsolation;
import io.moldau.broker.replica.FileReads;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionRead;
import io.moldau.broker.replica.RecordParts;
import io.moldau.broker.replica.TopicSettings;
import io.moldau.log.LogConfig;
import io.moldau.log.clean.CleanerConfig;
import io.moldau.log.clean.CleaningPace;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.record.BatchBuilder;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the log has erased is not served from the tail cache.
class ErasedRecordsTest {

    @TempDir
    Path directory;

    private DataNode node;
    private Partition partition;
    private int tombstoneBytes;

    @BeforeEach
    void cacheAValueAndItsTombstone() throws Exception {
        node = new DataNode(directory);
        node.createTopic(
                "t",
                1,
                new TopicSettings(
                        LogConfig.DEFAULTS.toBuilder()
                                .compact(true)
                                .retentionMs(1)
                                .build(),
                        1));
        partition = node.partition("t", 0);
        read(0);
        append(new byte[1_000]);
        tombstoneBytes = append(null);
        var cached = ((PartitionRead.Data) read(0)).records();
        assertThat(cached).isInstanceOf(RecordParts.class);
        FileReads.release(cached);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private int append(byte @Nullable [] value) {
        var records = HeapRecords.of(
                new BatchBuilder().append(1, new byte[] {1}, value).build());
        partition.appendAsLeader(records, AppendTerms.CLIENT_ALL, outcome -> {});
        return records.sizeInBytes();
    }

    private PartitionRead read(long offset) {
        return partition.read(offset, 1 << 20, true, FetchIsolation.HIGH_WATERMARK, -1, -1, true);
    }

    @Test
    void compaction() {
        partition.log().roll();
        assertThat(node.logs().cleaner().cleanNext(new CleanerConfig(1 << 16, 0.9, 1 << 15), CleaningPace.UNBOUNDED))
                .isTrue();

        var records = ((PartitionRead.Data) read(0)).records();

        // The delete horizon makes the tombstone's timestamp a few bytes longer.
        assertThat(records.sizeInBytes()).isBetween(tombstoneBytes, tombstoneBytes + 10);
        FileReads.release(records);
    }

    @Test
    void retention() {
        assertThat(partition.log().deleteOldSegments(1_000)).isPositive();
        assertThat(read(0)).isInstanceOf(PartitionRead.OutOfRange.class);
    }

    @Test
    void deleteRecords() {
        partition.deleteRecordsBefore(1);
        assertThat(read(0)).isInstanceOf(PartitionRead.OutOfRange.class);
    }
}
