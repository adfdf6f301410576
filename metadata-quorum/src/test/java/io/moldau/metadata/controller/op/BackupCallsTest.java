package io.moldau.metadata.controller.op;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.BackupState;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.BackupStatusRequest;
import io.moldau.metadata.message.CreateBackupRequest;
import io.moldau.metadata.message.ReportBackupRequest;
import io.moldau.metadata.record.BackupRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.RestoreRecord;
import io.moldau.metadata.record.TopicRecord;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class BackupCallsTest {
    private MetadataImage image = TestImages.withBrokers(3);

    @Test
    void aFullBackupNeverSharesTheTicketThatARunMayHaveRead() {
        assertThat(create(false)).isEqualTo(1);
        assertThat(create(false)).isEqualTo(1);
        assertThat(create(true)).isEqualTo(2);
        assertThat(create(false)).isEqualTo(2);
        assertThat(image.backups().backup().getFull()).isEqualTo(2);
    }

    @Test
    void aFailedRequestStaysUnservedWhenTheNextRunClearsTheProblem() {
        report(ReportBackupRequest.newBuilder().setTicket(create(false)).setResult(result("first")));
        long failed = create(false);
        report(ReportBackupRequest.newBuilder().setTicket(failed).setProblem("The store is down."));
        report(ReportBackupRequest.newBuilder().setTicket(failed).setRun(BackupRecord.Run.getDefaultInstance()));
        assertThat(image.backups().backup().getProblem()).isEmpty();
        assertThat(image.backups().backup().getLast().getTicket()).isEqualTo(failed - 1);
    }

    @Test
    void theLateResultOfAPausedBrokerDoesNotReplaceANewerOne() {
        long paused = create(false);
        report(ReportBackupRequest.newBuilder().setTicket(paused).setRun(BackupRecord.Run.getDefaultInstance()));
        report(ReportBackupRequest.newBuilder().setTicket(create(false)).setResult(result("newer")));
        report(ReportBackupRequest.newBuilder().setTicket(paused).setResult(result("older")));
        assertThat(image.backups().backup().getLast().getCut()).isEqualTo("newer");
    }

    @Test
    void theStatusNamesTheStoppedBrokersThatARestoreWaitsFor() {
        var topic = MetadataRecords.id(new Uuid(7, 7));
        image = TestImages.apply(
                image,
                List.of(
                        MetadataRecords.of(TestImages.broker(2, true).toRecord()),
                        MetadataRecords.of(TopicRecord.newBuilder()
                                .setName("t")
                                .setTopicId(topic)
                                .build()),
                        MetadataRecords.of(Placement.newPartition(image.cluster(), List.of(1, 2), 0)
                                .toRecord(topic, 0)),
                        BackupState.recordOf(RestoreRecord.newBuilder()
                                .setPhase(RestoreRecord.Phase.LOADING)
                                .build())));
        assertThat(BackupCalls.status(image, BackupStatusRequest.getDefaultInstance())
                        .response()
                        .getAbsentBrokersList())
                .containsExactly(2);
    }

    private static BackupRecord.Result.Builder result(String cut) {
        return BackupRecord.Result.newBuilder().setCut(cut);
    }

    private long create(boolean full) {
        var request = CreateBackupRequest.newBuilder().setFull(full).build();
        image = TestImages.apply(image, BackupCalls.create(image, request).records());
        return image.backups().backup().getRequested();
    }

    private void report(ReportBackupRequest.Builder request) {
        request.setBrokerId(1)
                .setBrokerEpoch(
                        Objects.requireNonNull(image.cluster().broker(1)).epoch());
        image = TestImages.apply(
                image, BackupCalls.report(image, request.build()).records());
    }
}
