package io.moldau.ops.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.message.AlterRecoveryRequest;
import io.moldau.metadata.message.BackupStatusRequest;
import org.junit.jupiter.api.Test;

class OperatorClientTest {
    @Test
    void aReleaseKnowsOnlyTheRequestsOfItsLevels() {
        assertThat(OperatorClient.isKnown(1, AlterRecoveryRequest.getDefaultInstance()))
                .isFalse();
        assertThat(OperatorClient.isKnown(2, AlterRecoveryRequest.getDefaultInstance()))
                .isTrue();
        assertThat(OperatorClient.isKnown(2, BackupStatusRequest.getDefaultInstance()))
                .isFalse();
        assertThat(OperatorClient.isKnown(3, BackupStatusRequest.getDefaultInstance()))
                .isTrue();
    }
}
