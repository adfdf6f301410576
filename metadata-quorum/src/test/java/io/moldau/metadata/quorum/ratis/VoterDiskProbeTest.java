package io.moldau.metadata.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.MockTime;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VoterDiskProbeTest {

    @TempDir
    private Path root;

    private final MockTime time = new MockTime();
    private final AtomicLong usable = new AtomicLong(FullDiskPause.RETRY_BYTES);
    private final Queue<Runnable> started = new ArrayDeque<>();

    private VoterDiskProbe probe() {
        return new VoterDiskProbe(root, usable::get, time, started::add);
    }

    @Test
    void aProbePassesOnlyWithTheSpaceThatEndsAPause() {
        var probe = probe();
        usable.decrementAndGet();
        probe.runNow();
        assertThat(VoterDiskProbe.passedMs(probe.ageMs(), time.milliseconds())).isEqualTo(-1);

        usable.incrementAndGet();
        probe.runNow();
        assertThat(probe.ageMs()).isZero();

        usable.decrementAndGet();
        time.advanceMillis(1000);
        probe.runNow();
        assertThat(probe.ageMs()).isEqualTo(1000);
        assertThat(root.resolve(VoterDiskProbe.FILE)).hasSize(1);
    }

    @Test
    void aSlowProbeIsNotRepeatedAndCountsFromItsStart() {
        var probe = probe();
        probe.request();
        time.advanceMillis(7000);
        probe.request();

        assertThat(started).hasSize(1);
        started.remove().run();
        assertThat(probe.ageMs()).isEqualTo(7000);
    }

    @Test
    void aVoterOfAnEarlierReleaseCountsWithoutAProbe() {
        assertThat(RaftStamp.probeAgeMs(AppendEntriesReplyProto.getDefaultInstance()))
                .isZero();
    }
}
