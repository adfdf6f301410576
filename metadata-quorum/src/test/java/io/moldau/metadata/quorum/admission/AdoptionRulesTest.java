package io.moldau.metadata.quorum.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.ControllerAddress;
import io.moldau.metadata.message.ControllerStatus;
import io.moldau.metadata.quorum.Voter;
import io.moldau.metadata.quorum.admission.AdmissionRules.Found;
import io.moldau.metadata.quorum.admission.AdmissionRules.Second;
import io.moldau.metadata.quorum.admission.AdmissionRules.Undecided;
import io.moldau.metadata.quorum.admission.AdmissionRules.Verdict;
import io.moldau.metadata.quorum.admission.AdmissionRules.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdoptionRulesTest {

    private static final Uuid CLUSTER = new Uuid(7, 7);
    private static final Verdict FOUND = new Found(Optional.of(CLUSTER));
    private static final Verdict SECOND = new Second(CLUSTER);

    private boolean fixed = true;
    private boolean ordered;

    private static AdoptedCopy copy(int epoch, long endOffset) {
        return new AdoptedCopy(CLUSTER, epoch, endOffset, List.of(1, 2, 3));
    }

    private static ControllerStatus status(int id, String evidence) {
        return ControllerStatus.newBuilder()
                .setController(ControllerAddress.newBuilder().setControllerId(id))
                .setEvidence(evidence)
                .build();
    }

    private static ControllerStatus adopted(int id, int epoch, long endOffset) {
        return status(id, copy(epoch, endOffset).describe());
    }

    private Verdict decide(int id, ControllerStatus... all) {
        List<Voter> voters = fixed ? List.of(new Voter(id, Uuid.ZERO, "host", 1)) : List.of();
        var settings = new AdmissionSettings(id, Path.of("quorum"), null, voters, List.of(), true, 0, "");
        return AdoptionRules.decide(
                settings, List.of(all), all.length < 3 ? List.of("host:1") : List.of(), ordered, "found");
    }

    @Test
    void aLaterEpochWinsOverALongerUncommittedTail() {
        ControllerStatus[] all = {adopted(1, 4, 900), adopted(2, 5, 100), adopted(3, 5, 101)};
        assertThat(List.of(decide(1, all), decide(2, all), decide(3, all))).containsExactly(SECOND, SECOND, FOUND);
    }

    @Test
    void aDynamicQuorumHasOneFounderAlsoAmongEqualCopies() {
        fixed = false;
        ControllerStatus[] all = {adopted(1, 5, 99), adopted(3, 5, 100), adopted(2, 5, 100)};
        assertThat(List.of(decide(1, all), decide(2, all), decide(3, all)))
                .containsExactly(new Undecided(), FOUND, new Undecided());
    }

    @Test
    void aMajorityWaitsForTheLastVoterUnlessOrdered() {
        assertThat(decide(1, adopted(1, 5, 100), adopted(2, 5, 100))).isInstanceOf(Wait.class);
        ordered = true;
        assertThat(decide(1, adopted(1, 5, 100), adopted(2, 5, 100))).isEqualTo(FOUND);
        assertThat(decide(3, adopted(1, 5, 100), adopted(2, 5, 100), status(3, "")))
                .isEqualTo(SECOND);
    }

    @Test
    void noOrderLetsAMinorityDecide() {
        ordered = true;
        assertThat(decide(1, adopted(1, 5, 100))).isInstanceOf(Wait.class);
        assertThat(decide(2, adopted(1, 5, 100), status(2, ""), status(3, ""))).isInstanceOf(Wait.class);
    }

    @Test
    void copiesOfDifferentClustersAreNotCompared() {
        var foreign = status(3, new AdoptedCopy(new Uuid(1, 1), 9, 9, List.of(1, 2, 3)).describe());
        assertThat(decide(3, adopted(1, 5, 100), adopted(2, 5, 100), foreign)).isInstanceOf(Wait.class);
    }

    @Test
    void anOutdatedCopyStaysOutdatedOverARestartAndGoesWithTheFirstMetadata(@TempDir Path data) throws IOException {
        Path quorum = data.resolve("quorum");
        Path file = Files.write(
                AdoptedMetadata.fileBeside(quorum), new AdoptedMetadata(copy(5, 100), MetadataImage.EMPTY).toBytes());
        new Adoption(quorum, new AdmissionFiles(quorum)).markOutdated();

        var restarted = new Adoption(quorum, new AdmissionFiles(quorum));
        assertThat(restarted.copy()).isEqualTo(copy(5, 100));
        assertThatThrownBy(restarted::image).hasMessageContaining("newer metadata");

        restarted.finish();
        assertThat(file).doesNotExist();
        assertThat(new Adoption(quorum, new AdmissionFiles(quorum)).isOutdated())
                .isFalse();
    }
}
