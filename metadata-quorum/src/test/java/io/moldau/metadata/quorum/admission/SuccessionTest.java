package io.moldau.metadata.quorum.admission;

import static io.moldau.metadata.controller.TestImages.apply;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.FaultHandler;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataRecovery;
import io.moldau.metadata.message.ControllerStatus;
import io.moldau.metadata.quorum.Voter;
import io.moldau.metadata.quorum.transport.InMemoryRaftNetwork;
import io.moldau.metadata.quorum.transport.RaftMessage;
import io.moldau.metadata.record.EndpointRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.testing.Await;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An original voter on host 1, and a controller on host 2 that was recovered from its directory.
class SuccessionTest {
    private static final Uuid ORIGINAL = new Uuid(7, 7);
    private static final String KEY = "1.directory";

    private final InMemoryRaftNetwork network = new InMemoryRaftNetwork();
    private final MockTime time = new MockTime();
    private final Map<Integer, Hazards> hazards = Map.of(1, new Hazards(), 2, new Hazards(), 3, new Hazards());
    private final FaultHandler.Recording faults = new FaultHandler.Recording();

    @TempDir
    private Path folder;

    @AfterEach
    void nothingFailed() {
        assertThat(faults.faults()).isEmpty();
    }

    @Test
    void aCopyLeavesAQuorumInServiceAloneAlthoughItsSettingsNameIt() throws IOException {
        MetadataImage serving = TestImages.withBrokers(2);
        try (Admission original = inService(start(1, ORIGINAL, serving));
                Admission copy = start(2, new Uuid(8, 8), recovered(serving, true), address(1))) {
            Await.until(
                    "the hazards of both",
                    () -> hazards.values().stream()
                                    .filter(it -> it.count(Hazard.FOREIGN_CONTROLLER) == 1)
                                    .count()
                            == 2);
            Await.until("the copy's survey", () -> !copy.isSearchingForClones());
            Await.until("the original's rest", original::isResting);

            assertThat(original.isSuperseded()).isFalse();
            assertThat(original.addressOf(KEY)).isNotEqualTo(address(2));
        }
    }

    @Test
    void aQuorumThatHasLostABrokerIsFenced() throws IOException {
        MetadataImage both = TestImages.withBrokers(2);
        MetadataImage split = apply(
                both, List.of(MetadataRecords.of(TestImages.broker(0, true).toRecord())));
        try (Admission original = inService(start(1, ORIGINAL, split));
                Admission _ = start(2, new Uuid(8, 8), recovered(TestImages.withBrokers(1), true))) {
            Await.until("the fence", original::isSuperseded);
        }
    }

    @Test
    void aQuorumAtAnAddressThatOnlyTheSettingsNameIsFenced() throws IOException {
        MetadataImage split = apply(
                TestImages.withBrokers(2),
                List.of(MetadataRecords.of(TestImages.broker(0, true).toRecord())));
        try (Admission original = inService(start(1, ORIGINAL, split));
                Admission _ = start(2, new Uuid(8, 8), recovered(TestImages.withBrokers(1), false), address(1))) {
            Await.until("the fence", original::isSuperseded);
        }
    }

    @Test
    void aReturningVoterIsFencedByTheResponseToItsOwnSurvey() throws IOException {
        MetadataImage stale = TestImages.withBrokers(2);
        try (Admission _ = start(2, new Uuid(8, 8), recovered(stale, false));
                Admission original = start(1, ORIGINAL, stale, address(2))) {
            Await.until("the fence", original::isSuperseded);
        }
    }

    @Test
    void aBrokerFencesOnlyAVoterThatIsNotInService() throws IOException {
        MetadataImage image = TestImages.withBrokers(2);
        try (Admission serving = inService(start(1, ORIGINAL, image));
                Admission restarted = start(2, ORIGINAL, image)) {
            serving.superseded(List.of(ORIGINAL));
            restarted.superseded(List.of(ORIGINAL));
            Await.until("the fence", restarted::isSuperseded);

            // The response shows that the first one has also processed the broker's report.
            assertThat(restarted
                            .statuses(List.of(new Voter(
                                    1, Uuid.ZERO, address(1).host(), address(1).port())))
                            .join())
                    .singleElement()
                    .satisfies(
                            it -> assertThat(it.getSupersededIncarnationsList()).isEmpty());
            assertThat(serving.isSuperseded()).isFalse();
            assertThat(Objects.requireNonNull(hazards.get(1)).count(Hazard.FOREIGN_CONTROLLER))
                    .isOne();
        }
    }

    @Test
    void aRestartedVoterTakesOverThatItsQuorumIsInService() throws IOException {
        MetadataImage image = TestImages.withBrokers(2);
        try (Admission serving = inService(start(1, ORIGINAL, image));
                Admission _ = start(2, ORIGINAL, image, address(1))) {
            var restarted =
                    new Voter(2, Uuid.ZERO, address(2).host(), address(2).port());
            Await.until(
                    "its brokers",
                    () -> serving.statuses(List.of(restarted)).join().stream()
                            .anyMatch(it -> it.getBrokersCount() == 2));
        }
    }

    @Test
    void aBrokerDoesNotFenceAVoterThatRestartsInAQuorumInService() throws IOException {
        MetadataImage image = TestImages.withBrokers(2);
        try (Admission serving = inService(start(1, ORIGINAL, image))) {
            network.detach(1);
            try (Admission restarted = start(2, ORIGINAL, image, address(1))) {
                Await.until("its rest", restarted::isResting);
                network.attach(1, (_, request) -> serving.onStatus(request));

                restarted.superseded(List.of(ORIGINAL));

                var voter =
                        new Voter(2, Uuid.ZERO, address(2).host(), address(2).port());
                Await.until(
                        "its brokers",
                        () -> serving.statuses(List.of(voter)).join().stream()
                                .anyMatch(it -> it.getBrokersCount() == 2));
                assertThat(restarted.isSuperseded()).isFalse();
            }
        }
    }

    /// The whole status follows only when all probes have ended, and fixed voters ignore its address.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aProbeKeepsAnEmptyFormerControllerFromFounding(boolean fixed) throws IOException {
        var voters =
                List.of(new Voter(1, Uuid.ZERO, address(1).host(), address(1).port()));
        var settings = new AdmissionSettings(
                1, folder.resolve("empty"), address(1), fixed ? voters : List.of(), List.of(), true, 1_500, "");
        var own = Objects.requireNonNull(hazards.get(1));
        try (Admission empty = Admission.start(settings, network.from(1), time, own, faults)) {
            empty.listening();
            var recovered = ControllerStatus.newBuilder().setCurrentTerm(1_000);
            empty.onStatus(FormerQuorum.probe(recovered.build()).toByteString().asReadOnlyByteBuffer())
                    .join();

            Await.until("a decision", () -> {
                time.advanceMillis(1_000);
                return own.count(Hazard.QUORUM_NOT_FOUNDED) > 0 || empty.isFounder();
            });

            assertThat(empty.isFounder()).isFalse();
        }
    }

    @Test
    void aVoterThatWasFencedInServiceFencesTheOthers() throws IOException {
        MetadataImage split = apply(
                TestImages.withBrokers(2),
                List.of(MetadataRecords.of(TestImages.broker(0, true).toRecord())));
        try (Admission reached = inService(start(1, ORIGINAL, split, address(3)));
                Admission other = start(3, ORIGINAL, split, address(1))) {
            Await.until("its rest", other::isResting);
            try (Admission _ = start(2, new Uuid(8, 8), recovered(TestImages.withBrokers(1), true))) {
                Await.until("the first fence", reached::isSuperseded);
            }

            // It still has a leader, as it has if it leads.
            Await.until("the second fence", () -> {
                time.advanceMillis(100);
                return other.isSuperseded();
            });
        }
    }

    @Test
    void aDrillsResponseDoesNotFenceAVoterThatRestartsInAQuorumInService() throws IOException {
        MetadataImage image = TestImages.withBrokers(2);
        try (Admission _ = inService(start(1, ORIGINAL, image));
                Admission _ = start(2, new Uuid(8, 8), recovered(image, false));
                Admission restarted = start(3, ORIGINAL, image, address(1), address(2))) {
            Await.until("its rest", restarted::isResting);

            assertThat(restarted.isSuperseded()).isFalse();
        }
    }

    @Test
    void aBrokerDoesNotFenceAVoterThatWasPausedInAQuorumInService() throws IOException {
        MetadataImage image = TestImages.withBrokers(2);
        try (Admission serving = inService(start(1, ORIGINAL, image));
                Admission paused = start(2, ORIGINAL, image, address(1))) {
            Await.until("its rest", paused::isResting);
            // Its thread needs the monitor.
            synchronized (paused) {
                inService(serving);
            }
            int asked = network.sent(RaftMessage.STATUS);

            paused.superseded(List.of(ORIGINAL));

            Await.until("its survey", () -> network.sent(RaftMessage.STATUS) > asked && paused.isResting());
            assertThat(paused.isSuperseded()).isFalse();
        }
    }

    private Admission inService(Admission voter) {
        Await.until("the rest", voter::isResting);
        for (int step = 0; step < 3; step++) {
            time.advanceMillis(10_000);
            voter.leadershipInDoubt();
            Await.until("the next rest", voter::isResting);
        }
        return voter;
    }

    private static MetadataImage recovered(MetadataImage image, boolean knowsAddress) {
        var former = EndpointRecord.newBuilder()
                .setHost(address(knowsAddress ? 1 : 9).host())
                .setPort(address(1).port())
                .build();
        var recovery = new MetadataRecovery(List.of(ORIGINAL), 1, 1, 0, List.of(former), List.of(), true);
        return apply(image, List.of(recovery.toRecord()));
    }

    private Admission start(int host, Uuid incarnation, MetadataImage image, PeerAddress... listed) throws IOException {
        Path directory = Files.createDirectory(folder.resolve("host-" + host));
        Files.createFile(directory.resolve("commit.mark"));
        var settings = new AdmissionSettings(host, directory, address(host), List.of(), List.of(listed), false, 0, "");
        var admission =
                Admission.start(settings, network.from(host), time, Objects.requireNonNull(hazards.get(host)), faults);
        var end = new LogPosition(1, 5);
        String key = incarnation.equals(ORIGINAL) ? host + ".directory" : KEY;
        long term = incarnation.equals(ORIGINAL) ? 1 : 1_000;
        admission.attach(
                () -> new Admission.MemberState(key, incarnation, term, end, end, end, true, true, true, 1, List.of()),
                () -> image);
        network.attach(host, (_, request) -> admission.onStatus(request));
        return admission;
    }

    private static PeerAddress address(int host) {
        return new PeerAddress(InMemoryRaftNetwork.host(host), InMemoryRaftNetwork.port());
    }
}
