package io.moldau.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.metadata.controller.op.VacateBrokers;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.ReportSilenceRequest;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.TopicRecord;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Brokers 0 to 3.
class UnreachableBrokersTest {
    private final UnreachableBrokers brokers = new UnreachableBrokers();
    private MetadataImage image = TestImages.withBrokers(4);
    private long nowNanos;

    @Test
    void withoutAReportNothingIsProbed() {
        assertThat(brokers.beginRound(image.cluster(), nowNanos)).isFalse();
    }

    @Test
    void aFollowerAloneMarksNobodyAtOnce() {
        report(1, 0);

        assertThat(round(0, 1, 2, 3)).isEmpty();
    }

    @Test
    void oneEndOfABrokenLinkIsMarkedUntilTheReportsEnd() {
        Runnable both = () -> {
            report(0, 1);
            report(1, 0);
        };
        assertThat(rounds(3, both)).isEmpty();
        assertThat(rounds(1, both)).containsExactly(1);
        assertThat(rounds(10, () -> report(1, 0))).containsExactly(1);

        assertThat(round(0, 1, 2, 3)).isEmpty();
    }

    @Test
    void theCommonEndOfSeveralBrokenLinksIsMarked() {
        assertThat(rounds(10, () -> List.of(1, 2, 3).forEach(follower -> report(follower, 0))))
                .containsExactly(0);
    }

    @Test
    void ofALinkThatIsBrokenInOneDirectionTheLeaderIsMarked() {
        assertThat(rounds(10, () -> report(3, 1))).containsExactly(1);
    }

    @Test
    void aFollowerThatReachesNoLeaderMarksNobody() {
        assertThat(rounds(10, () -> report(0, 1, 2, 3))).isEmpty();
    }

    /// It has fetched nothing since the link broke, so records with acks=1 would be lost.
    @Test
    void theOtherEndOfABrokenLinkDoesNotTakeOver() {
        assertThat(rounds(4, () -> report(1, 0))).containsExactly(0);

        assertThat(leaderAfterVacating(List.of(0, 1, 2))).isEqualTo(2);
        assertThat(leaderAfterVacating(List.of(0, 1))).isZero();
    }

    @Test
    void aLeaderThatAllItsFollowersReportIsReplacedByOneOfThem() {
        assertThat(rounds(4, () -> List.of(1, 2).forEach(follower -> report(follower, 0))))
                .containsExactly(0);

        assertThat(leaderAfterVacating(List.of(0, 1, 2))).isEqualTo(1);
        assertThat(leaderAfterVacating(List.of(0, 1, 2, 3))).isEqualTo(3);
    }

    /// As when the active controller runs at the other end of the link.
    @Test
    void aFollowerWhoseLinkWorksTakesOverFromALeaderThatTheControllerMisses() {
        report(1, 0);
        assertThat(round(1, 2, 3)).containsExactly(0);

        assertThat(leaderAfterVacating(List.of(0, 1, 2))).isEqualTo(2);
    }

    @Test
    void aFollowerThatIsMarkedTooIsNoCandidate() {
        report(1, 0, 2);
        assertThat(round(1, 3)).containsExactly(0, 2);

        assertThat(leaderAfterVacating(List.of(0, 1, 2))).isEqualTo(1);
    }

    @Test
    void aFollowerWhoseLinkHasJustReturnedDoesNotTakeOver() {
        assertThat(rounds(4, () -> List.of(1, 2).forEach(follower -> report(follower, 0))))
                .containsExactly(0);

        assertThat(rounds(2, () -> report(2, 0))).containsExactly(0);

        assertThat(leaderAfterVacating(List.of(0, 1))).isZero();
    }

    /// Brokers 0 and 2 can serve the partition, and broker 1 could not.
    @Test
    void aSplitBetweenZonesMovesNoLeadershipAcrossIt() {
        report(1, 0, 2);
        report(0, 1, 3);
        assertThat(round(1, 3)).containsExactly(0, 2);

        assertThat(leaderAfterVacating(List.of(0, 1, 2))).isZero();
    }

    @Test
    void aControllerThatSuspectsItselfMovesNoLeader() {
        assertThat(rounds(4, () -> report(1, 0))).containsExactly(0);

        report(1, 0);
        assertThat(round(3)).containsExactly(0);

        assertThat(leaderAfterVacating(List.of(0, 1))).isZero();
    }

    @Test
    void aControllerThatDoesNotKnowTheLinksMovesNoLeader() {
        report(1, 0);
        assertThat(round(1, 2, 3)).containsExactly(0);
        assertThat(leaderAfterVacating(List.of(0, 1))).isEqualTo(1);

        nowNanos += TimeUnit.MINUTES.toNanos(1);

        assertThat(leaderAfterVacating(List.of(0, 1))).isZero();
    }

    private int leaderAfterVacating(List<Integer> isr) {
        MetadataImage before = withPartition(isr);
        var vacate = new VacateBrokers(
                ControllerSettings.DEFAULTS,
                (partition, replica) -> brokers.mayTakeOver(image.cluster(), partition, replica, nowNanos));
        return TestImages.partition(TestImages.apply(before, vacate.plan(before).records()), "t", 0)
                .leader();
    }

    @Test
    void brokenLinksWithoutACommonEndMarkNobody() {
        assertThat(rounds(10, () -> {
                    report(0, 1);
                    report(2, 3);
                }))
                .isEmpty();
    }

    @Test
    void aLinkThatWorksInBetweenMarksNobody() {
        rounds(3, () -> report(0, 1));
        assertThat(brokers.beginRound(image.cluster(), nowNanos)).isFalse();

        assertThat(rounds(3, () -> report(0, 1))).isEmpty();
    }

    @Test
    void ofTwoThatTheControllerMissesOnlyTheReportedOneIsMarked() {
        report(1, 0);

        assertThat(round(1, 2)).containsExactly(0);
    }

    @Test
    void aFollowerThatIsUnreachableItselfIsNoWitness() {
        report(1, 0);

        assertThat(round(2, 3)).isEmpty();
    }

    @Test
    void aControllerThatReachesFewBrokersSuspectsItself() {
        report(1, 0, 2, 3);

        assertThat(round(1)).isEmpty();
    }

    @Test
    void aRackIsMarkedUntilEachBrokerAccepts() {
        report(1, 2, 3);
        assertThat(round(0, 1)).containsExactly(2, 3);

        // They lead nothing now, so no follower reports them.
        assertThat(round(0, 1)).containsExactly(2, 3);
        assertThat(round(3)).containsExactly(2);
        assertThat(round(0, 1, 2, 3)).isEmpty();
        assertThat(brokers.beginRound(image.cluster(), nowNanos)).isFalse();
    }

    /// Led by broker 0.
    private MetadataImage withPartition(List<Integer> isr) {
        var id = MetadataRecords.id(new Uuid(70, 70));
        return TestImages.apply(
                image,
                List.of(
                        MetadataRecords.of(TopicRecord.newBuilder()
                                .setName("t")
                                .setTopicId(id)
                                .build()),
                        MetadataRecords.of(PartitionRecord.newBuilder()
                                .setTopicId(id)
                                .addAllReplicas(List.of(0, 1, 2, 3))
                                .addAllDirectories(MetadataRecords.ids(IntStream.range(0, 4)
                                        .mapToObj(broker -> new Uuid(60, broker))
                                        .toList()))
                                .addAllIsr(isr)
                                .build())));
    }

    private void report(int follower, Integer... leaders) {
        brokers.add(
                ReportSilenceRequest.newBuilder()
                        .setBrokerId(follower)
                        .addAllUnresponsiveLeaders(List.of(leaders))
                        .build(),
                nowNanos);
    }

    /// Two seconds apart, and the controller connects to all.
    private List<Integer> rounds(int count, Runnable reports) {
        List<Integer> marked = List.of();
        for (int i = 0; i < count; i++) {
            reports.run();
            marked = round(0, 1, 2, 3);
        }
        return marked;
    }

    /// @return the brokers that are marked afterwards
    private List<Integer> round(Integer... reached) {
        assertThat(brokers.beginRound(image.cluster(), nowNanos)).isTrue();
        var accepted = new TreeMap<Integer, Boolean>();
        IntStream.range(0, 4).forEach(id -> accepted.put(id, List.of(reached).contains(id)));
        brokers.probed(nowNanos);
        image = TestImages.apply(image, brokers.plan(image.cluster(), accepted, nowNanos));
        nowNanos += TimeUnit.SECONDS.toNanos(2);
        return accepted.keySet().stream()
                .filter(id -> image.cluster().mode(id).unreachable())
                .toList();
    }
}
