package io.moldau.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.metadata.controller.op.FenceBroker;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.ReportSilenceRequest;
import io.moldau.metadata.record.ConfigRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.TopicRecord;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Brokers 0 to 3, of which broker 0 is reported.
class SilenceReportsTest {

    private static final Uuid TOPIC = new Uuid(70, 0);

    private final SilenceReports reports = new SilenceReports();
    private MetadataImage image = TestImages.apply(
            TestImages.withBrokers(4),
            List.of(MetadataRecords.of(TopicRecord.newBuilder()
                    .setName("t")
                    .setTopicId(MetadataRecords.id(TOPIC))
                    .build())));
    private long nowMs;
    private long heartbeatAgeMs;
    private boolean missesBroker3;

    /// The first replica leads.
    private void partition(int id, Integer... replicas) {
        var record = PartitionRecord.newBuilder()
                .setTopicId(MetadataRecords.id(TOPIC))
                .setPartitionId(id)
                .addAllReplicas(List.of(replicas))
                .addAllIsr(List.of(replicas))
                .setLeader(replicas[0]);
        List.of(replicas).forEach(_ -> record.addDirectories(MetadataRecords.id(Uuid.ZERO)));
        image = TestImages.apply(image, List.of(MetadataRecords.of(record.build())));
    }

    /// Returns whether the report gets broker 0 fenced. A silence of 0 withdraws the witness's report.
    private boolean report(int witness, long silentMs) {
        var request = ReportSilenceRequest.newBuilder()
                .setBrokerId(witness)
                .setTimeoutMs(2_000)
                .setHeartbeatIntervalMs(2_000);
        if (silentMs > 0) {
            request.addSilentBuilder().setBrokerId(0).setBrokerEpoch(100).setSilentMs(silentMs);
        }
        if (missesBroker3) {
            request.addSilentBuilder().setBrokerId(3).setBrokerEpoch(103).setSilentMs(1_000);
        }
        return !reports.add(
                        image,
                        request.build(),
                        _ -> heartbeatAgeMs,
                        id -> new FenceBroker(ControllerSettings.DEFAULTS).needsFollowers(image, id),
                        TimeUnit.MILLISECONDS.toNanos(nowMs))
                .isEmpty();
    }

    @Test
    void allFollowersAndLeadersMustReportIt() {
        partition(0, 0, 1, 2);
        partition(1, 3, 0);

        assertThat(List.of(report(1, 2_000), report(2, 2_000), report(3, 2_000)))
                .containsExactly(false, false, true);
    }

    @Test
    void anOldOrWithdrawnReportDoesNotCount() {
        partition(0, 0, 1, 2);
        report(1, 2_000);
        nowMs += 1_001;
        assertThat(report(2, 2_000)).isFalse();

        report(2, 0);
        assertThat(report(1, 3_000)).isFalse();
    }

    @Test
    void aSingleWitnessAlsoNeedsAnOverdueHeartbeat() {
        partition(0, 0, 1);
        heartbeatAgeMs = 2_100;
        assertThat(report(1, 8_000)).isFalse();

        heartbeatAgeMs = 2_600;
        assertThat(report(1, 2_000)).isTrue();
    }

    @Test
    void aWitnessThatMissesAllItsPeersAlsoNeedsAnOverdueHeartbeat() {
        partition(0, 0, 1, 2);
        partition(1, 1, 3);
        missesBroker3 = true;
        report(1, 2_000);
        missesBroker3 = false;
        assertThat(report(2, 2_000)).isFalse();

        heartbeatAgeMs = 2_600;
        assertThat(report(2, 2_000)).isTrue();
    }

    @Test
    void witnessesThatMissAWholeRackCountWhileTheyHearEachOther() {
        partition(0, 0, 1, 2);
        partition(1, 1, 2, 3);
        missesBroker3 = true;

        assertThat(List.of(report(1, 2_000), report(2, 2_000))).containsExactly(false, true);
    }

    @Test
    void theLastLinkToReturnAfterAFaultBetweenAllBrokersFencesNobody() {
        partition(0, 0, 1, 2);
        partition(1, 3, 1, 2);
        missesBroker3 = true;
        assertThat(List.of(report(1, 9_000), report(2, 9_000))).containsOnly(false);

        missesBroker3 = false;
        nowMs += 3_000;
        assertThat(List.of(report(1, 12_000), report(2, 12_000))).containsOnly(false);

        nowMs += 3_000;
        assertThat(List.of(report(1, 15_000), report(2, 15_000))).containsExactly(false, true);
    }

    @Test
    void followersOfOneRackCountOnlyIfItsLeadersCannotServeWithoutThem() {
        partition(0, 0, 1, 2);
        partition(1, 3, 1, 2);
        missesBroker3 = true;
        assertThat(List.of(report(1, 2_000), report(2, 2_000))).containsOnly(false);

        reports.clear();
        image = TestImages.apply(
                image,
                List.of(MetadataRecords.of(ConfigRecord.newBuilder()
                        .setResourceType(ConfigResource.Type.TOPIC.code())
                        .setResourceName("t")
                        .setName("min.insync.replicas")
                        .setValue("2")
                        .build())));
        assertThat(List.of(report(1, 2_000), report(2, 2_000))).containsExactly(false, true);
    }

    @Test
    void aBrokerThatSharesNoPartitionIsNoWitness() {
        partition(0, 0);
        heartbeatAgeMs = 5_000;

        assertThat(List.of(report(1, 5_000), report(2, 5_000))).containsOnly(false);
    }

    @Test
    void eachFencingDoublesTheSilenceForTenMinutes() {
        partition(0, 0, 1, 2);
        for (long neededMs : List.of(2_000L, 4_000L, 8_000L)) {
            report(1, neededMs);
            assertThat(report(2, neededMs - 1)).isFalse();
            assertThat(report(2, neededMs)).isTrue();
        }

        nowMs += 600_001;
        report(1, 2_000);
        assertThat(report(2, 2_000)).isTrue();
    }
}
