package io.moldau.metadata.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.quorum.AppliedMetadata;
import io.moldau.metadata.record.MetadataBatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotPolicyTest {

    @ParameterizedTest
    @CsvSource(useHeadersInDisplayName = true, textBlock = """
        interval, last snapshot, bytes, elapsed, due
        1000,     0,             99,    999,     false
        1000,     0,             100,   0,       true
        1000,     0,             1,     1000,    true
        1000,     5,             0,     1000,    false
        0,        0,             99,    1000,    false
        0,        0,             100,   0,       true
        """)
    void aSnapshotIsDueBySizeOrTimeButOnlyAtABatch(
            long intervalMs, long lastIndex, long bytes, long elapsedMs, boolean due) {
        var policy = new SnapshotPolicy(100, intervalMs);
        long elapsed = TimeUnit.MILLISECONDS.toNanos(elapsedMs);
        var applied = new AppliedMetadata();

        applied.apply(5, 1, MetadataBatch.getDefaultInstance(), 1);
        assertThat(policy.isDue(applied.position(), lastIndex, bytes, elapsed)).isEqualTo(due);

        applied.skip(6, 2);
        assertThat(policy.isDue(applied.position(), lastIndex, bytes, elapsed)).isFalse();
    }
}
