package io.moldau.metadata.quorum.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataRecovery;
import io.moldau.metadata.message.ControllerStatus;
import io.moldau.metadata.record.MetadataRecords;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The old quorum had the voters 1, 2 and 3.
class PredecessorsTest {

    private static final Uuid OLD = new Uuid(1, 1);
    private static final MetadataRecovery RECOVERY =
            new MetadataRecovery(List.of(OLD), 1, 1, 0, List.of(), List.of(), true);

    @Test
    void aLeaderOrAMajorityIsAWorkingQuorum() {
        assertThat(isWorking(voter("1", OLD).setVotersSettled(true))).isTrue();
        assertThat(isWorking(voter("1", OLD), voter("2", OLD))).isTrue();
    }

    @Test
    void aMinorityDoesNotPreventARecovery() {
        assertThat(isWorking()).isFalse();
        assertThat(isWorking(voter("1", OLD), voter("1", OLD), voter("4", OLD))).isFalse();
    }

    @Test
    void emptyFencedAndForeignVotersDoNotCount() {
        assertThat(isWorking(voter("1", OLD), voter("2", Uuid.ZERO))).isFalse();
        assertThat(isWorking(voter("1", OLD), voter("2", OLD).addSupersededIncarnations(MetadataRecords.id(OLD))))
                .isFalse();
        assertThat(isWorking(voter("1", new Uuid(2, 2)).setVotersSettled(true))).isFalse();
    }

    private static ControllerStatus.Builder voter(String key, Uuid incarnation) {
        return ControllerStatus.newBuilder()
                .setKey(key)
                .setIncarnation(MetadataRecords.id(incarnation))
                .addAllVoters(List.of("1", "2", "3"));
    }

    private static boolean isWorking(ControllerStatus.Builder... statuses) {
        return Predecessors.isAnyWorking(
                RECOVERY,
                Stream.of(statuses).map(ControllerStatus.Builder::build).toList());
    }
}
