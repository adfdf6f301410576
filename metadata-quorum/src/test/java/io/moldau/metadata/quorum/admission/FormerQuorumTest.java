package io.moldau.metadata.quorum.admission;

import static io.moldau.metadata.controller.TestImages.apply;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataRecovery;
import io.moldau.metadata.message.ControllerStatus;
import io.moldau.metadata.record.EndpointRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.RegisterBrokerRecord;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Brokers are written as `0 1f 2n`: `f` is fenced, and `n` has a new log directory.
class FormerQuorumTest {
    private static final Uuid FORMER = new Uuid(7, 7);
    private static final Uuid FIRST_DRILL = new Uuid(9, 9);
    private static final MetadataRecovery RECOVERY =
            new MetadataRecovery(List.of(FORMER, FIRST_DRILL), 1, 1, 0, List.of(), List.of(), true);

    private final Hazards hazards = new Hazards();
    private final FormerQuorum former = new FormerQuorum(hazards, 0);

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            voters that have just returned            | 0       | ''       | true
            the same before a broker has joined       | ''      | ''       | true
            the other side of a split                 | 2       | 0 1 2f   | true
            a split, with replaced brokers            | 0n 1n 2 | 0 1 2f   | true
            a split, with a broker from a snapshot    | 1 2     | 0 1 2f   | true
            a split, and the moved broker is down     | 2f      | 0 1 2f   | true
            a drill without brokers                   | ''      | 0 1 2f   | false
            a drill on copies                         | 0 1 2   | 0 1 2    | false
            a drill while another broker is down      | 0 1     | 0 1 2f   | false
            a drill whose copies have stopped         | 0f 1f   | 0 1 2    | false
            a drill with empty brokers                | 0n 1n   | 0 1f 2f  | false
            a drill with a broker of its own          | 5       | 0 1 2f   | false
            """)
    void aQuorumInServiceIsFencedOnlyIfItHasLostABroker(String name, String here, String there, boolean fenced) {
        assertThat(mayFence(here, there, 0)).as(name).isEqualTo(fenced);
        assertThat(hazards.count(Hazard.FOREIGN_CONTROLLER)).isEqualTo(fenced ? 0 : 1);
    }

    @Test
    void theFenceWaitsForASurvivingBrokerToJoin() {
        assertThat(mayFence("", "0 1 2f", 0)).isFalse();
        assertThat(mayFence("2", "0 1 2f", 5)).isTrue();
    }

    @Test
    void aBrokerThatHasMovedDelaysTheFenceOnlyUntilItsSessionEnds() {
        assertThat(mayFence("2", "0 1 2", 0)).isFalse();
        assertThat(mayFence("2", "0 1 2", 50)).isFalse();
        assertThat(mayFence("2", "0 1 2f", 90)).isTrue();
    }

    @Test
    void theOriginalMayRestartOneOfTheCopiedBrokers() {
        assertThat(mayFence("1 2", "0 1 2", 0)).isFalse();
        assertThat(mayFence("1 2", "0 1 2f", 1)).isFalse();
    }

    @Test
    void anOriginalThatRestartsIsNotTakenForALostQuorum() {
        assertThat(mayFence("", "0 1", 0)).isFalse();
        assertThat(mayFence("", "", 10)).isFalse();
    }

    @Test
    void afterThreeMinutesACopyNeverFences() {
        for (int second = 0; second <= 180; second += 10) {
            assertThat(mayFence("0", "0 1", second)).isFalse();
        }

        assertThat(mayFence("0", "0f 1", 190)).isFalse();
        assertThat(mayFence("0", "", 3600)).isFalse();
    }

    @Test
    void theHazardEndsAMinuteAfterTheLastResponse() {
        assertThat(mayFence("0", "0", 0)).isFalse();
        former.poll(nanos(59));
        assertThat(hazards.all()).hasSize(1);
        former.poll(nanos(60));
        assertThat(hazards.all()).isEmpty();
    }

    @Test
    void formerAddressesAreProbedOftenForAWeekAfterAFinishedRecovery() {
        var former = List.of(EndpointRecord.newBuilder().setHost("former").build());
        var finished = new MetadataRecovery(List.of(FORMER), 1, 1, 0, former, List.of(), false);

        assertThat(FormerQuorum.isRecent(finished, TimeUnit.DAYS.toMillis(6))).isTrue();
        assertThat(FormerQuorum.isRecent(finished, TimeUnit.DAYS.toMillis(8))).isFalse();
        assertThat(FormerQuorum.isRecent(RECOVERY, TimeUnit.DAYS.toMillis(8))).isTrue();
    }

    @Test
    void theNewestMetadataDecides() {
        ControllerStatus lagging = status("0f 1").setCommittedIndex(5).build();
        ControllerStatus current = status("0 1").setCommittedIndex(6).build();
        ControllerStatus restarted = status("").setCommittedIndex(7).build();

        assertThat(former.replaced(recovered("0"), List.of(lagging, current, restarted), 0))
                .isEmpty();
    }

    @Test
    void fencedVotersAndStrangersRaiseNothing() {
        ControllerStatus fenced = status("0")
                .addSupersededIncarnations(MetadataRecords.id(FORMER))
                .build();
        ControllerStatus stranger =
                status("0").setIncarnation(MetadataRecords.id(new Uuid(8, 8))).build();

        assertThat(former.replaced(recovered("0"), List.of(fenced, stranger), 0))
                .isEmpty();
        assertThat(hazards.all()).isEmpty();
    }

    @Test
    void aQuorumIsInServiceAfterThirtySecondsAndThroughAnElection() {
        var service = new QuorumService();
        var cluster = TestImages.withBrokers(2).cluster();
        List.of(0, 10, 20).forEach(second -> service.observe(true, nanos(second)));
        assertThat(service.brokers(cluster, nanos(29))).isEmpty();

        service.observe(true, nanos(30));
        service.observe(false, nanos(45));
        assertThat(service.brokers(cluster, nanos(45))).containsExactlyElementsOf(brokers("0 1"));

        service.observe(false, nanos(46));
        List.of(47, 57, 67).forEach(second -> service.observe(true, nanos(second)));
        assertThat(service.brokers(cluster, nanos(76))).isEmpty();
    }

    @Test
    void votersWithoutALeaderDoNotKeepEachOtherInService() {
        var service = new QuorumService();
        service.inherit(nanos(0));
        assertThat(service.isInService(nanos(0))).isTrue();

        service.inherit(nanos(10));
        service.observe(false, nanos(16));
        service.inherit(nanos(17));
        assertThat(service.isInService(nanos(17))).isFalse();
    }

    @Test
    void aProcessThatWasPausedIsNotInService() {
        var service = new QuorumService();
        service.inherit(nanos(0));

        assertThat(service.isInService(nanos(20))).isFalse();
        service.observe(true, nanos(20));
        assertThat(service.isInService(nanos(20))).isFalse();
    }

    @Test
    void eachFormerQuorumIsJudgedByItself() {
        ControllerStatus original = status("0 1").build();
        ControllerStatus firstDrill = status("0f")
                .setIncarnation(MetadataRecords.id(FIRST_DRILL))
                .setCommittedIndex(1_000)
                .build();

        assertThat(former.replaced(recovered("0"), List.of(original, firstDrill), 0))
                .containsExactly(FIRST_DRILL);
    }

    @Test
    void anEmptyControllerLearnsOfTheRecoveredOneUnlessItsQuorumIsInUse() {
        var address = new PeerAddress("former", 9093);
        var empty = new Survey(Map.of(address, ControllerStatus.getDefaultInstance()), List.of(), List.of());
        assertThat(former.recipients(empty, List.of())).containsExactly(address);

        assertThat(mayFence("0", "0 1", 0)).isFalse();
        assertThat(former.recipients(empty, List.of())).isEmpty();
    }

    @Test
    void aProbeDiffersFromTheStatusOfAControllerThatDoesNotKnowItsHost() {
        ControllerStatus leader = status("")
                .setCurrentTerm(5)
                .addVoters("1")
                .setVotersSettled(true)
                .build();

        assertThat(FormerQuorum.isProbe(leader)).isFalse();
        assertThat(FormerQuorum.isProbe(ControllerStatus.getDefaultInstance())).isFalse();
        assertThat(FormerQuorum.isProbe(FormerQuorum.probe(leader))).isTrue();
        assertThat(FormerQuorum.probe(leader).getVotersSettled()).isFalse();
    }

    private boolean mayFence(String here, String there, int second) {
        former.poll(nanos(second));
        return former.replaced(recovered(here), List.of(status(there).build()), nanos(second))
                .contains(FORMER);
    }

    private static MetadataImage recovered(String brokers) {
        MetadataImage image = apply(TestImages.empty(), List.of(RECOVERY.toRecord()));
        return apply(image, brokers(brokers).stream().map(MetadataRecords::of).toList());
    }

    private static ControllerStatus.Builder status(String brokers) {
        return ControllerStatus.newBuilder()
                .setIncarnation(MetadataRecords.id(FORMER))
                .addAllBrokers(brokers(brokers));
    }

    private static List<RegisterBrokerRecord> brokers(String text) {
        return List.of(text.split(" ", -1)).stream()
                .filter(word -> !word.isEmpty())
                .map(word -> RegisterBrokerRecord.newBuilder()
                        .setBrokerId(word.charAt(0) - '0')
                        .setFenced(word.endsWith("f"))
                        .addLogDirs(MetadataRecords.id(new Uuid(word.endsWith("n") ? 61 : 60, word.charAt(0) - '0')))
                        .build())
                .toList();
    }

    private static long nanos(int seconds) {
        return TimeUnit.SECONDS.toNanos(seconds);
    }
}
