package io.moldau.ops.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.message.PermitStopResponse;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StopPermissionTest {

    /// The node itself sees only a partition with a single replica.
    @ParameterizedTest
    @CsvSource({"1, false, false", "1, true, true", "2, false, true"})
    void aStopWaitsForWhatOnlyTheControllerSees(int partitions, boolean quorum, boolean waits) {
        var own = new Answers.Safe(false, List.of("t-0 would be offline"), 1, false, "", false, false);
        var response = PermitStopResponse.newBuilder()
                .setBlockedPartitions(partitions)
                .setQuorumBlocked(quorum)
                .build();

        assertThat(StopPermission.hasMoreObstacles(response, own)).isEqualTo(waits);
    }
}
