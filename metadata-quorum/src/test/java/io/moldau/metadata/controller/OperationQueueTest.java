package io.moldau.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.FaultHandler;
import io.moldau.common.MoldauVersion;
import io.moldau.metadata.controller.op.Bootstrap;
import io.moldau.metadata.event.ManualEventLoop;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.quorum.QuorumListener;
import io.moldau.metadata.quorum.SimulatedQuorum;
import io.moldau.metadata.record.FeatureLevelRecord;
import io.moldau.metadata.record.FormatLevels;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.ProducerIdsRecord;
import io.moldau.testing.MockTime;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class OperationQueueTest {

    private final MockTime time = new MockTime();
    private final ManualEventLoop loop = new ManualEventLoop(time);
    private final SimulatedQuorum.Group group = new SimulatedQuorum.Group(1, new SplittableRandom(1));
    private final FaultHandler.Recording faults = new FaultHandler.Recording();
    private final OperationQueue queue = new OperationQueue(
            0,
            group.member(0),
            loop,
            time,
            ControllerMetrics.NONE,
            faults,
            new FormatLevels(List.of(
                    new FormatLevels.Row(MoldauVersion.LEVEL_0, "MetadataRecord", ""),
                    new FormatLevels.Row(MoldauVersion.LEVEL_1, "MetadataRecord", "producer_ids"))),
            reason -> {
                throw new AssertionError(reason);
            });

    private void settle() {
        while (group.step() || loop.step()) {
            // Until nothing is left to do.
        }
    }

    private CompletableFuture<Boolean> write(MetadataRecord... records) {
        CompletableFuture<Boolean> written = queue.submit(
                "test",
                ControllerContext.internal(time.nanoseconds() + 1),
                _ -> ControllerResult.of(List.of(records), true),
                (response, _) -> response);
        settle();
        return written;
    }

    @Test
    void anOperationWithARecordAboveTheFinalizedLevelWritesNothing() {
        group.member(0).start(new QuorumListener() {
            @Override
            public void onLeaderReady(int epoch) {
                queue.open(
                        epoch,
                        MetadataImage.EMPTY,
                        Bootstrap.records(TestImages.CLUSTER, ControllerSettings.DEFAULTS, new SplittableRandom(2)),
                        () -> {});
            }

            @Override
            public void onLeadershipLost() {}

            @Override
            public void onLeaderChanged(int leaderId) {}
        });
        group.elect(0);
        settle();
        MetadataRecord gated = MetadataRecords.of(
                ProducerIdsRecord.newBuilder().setNextProducerId(7).build());
        long before = group.committedIndex();

        assertThat(write(MetadataRecords.noOp(), gated).exceptionNow())
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.error()).isEqualTo(Errors.UNSUPPORTED_VERSION));
        assertThat(group.committedIndex()).isEqualTo(before);

        assertThat(write(MetadataRecords.of(FeatureLevelRecord.newBuilder()
                        .setName(MoldauVersion.FEATURE)
                        .setLevel(1)
                        .build())))
                .isCompleted();
        assertThat(write(gated)).isCompleted();
        assertThat(queue.image().producerIds().nextProducerId()).isEqualTo(7);
    }
}
