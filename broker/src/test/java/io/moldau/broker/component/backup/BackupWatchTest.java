package io.moldau.broker.component.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.image.BackupState;
import io.moldau.metadata.record.BackupRecord;
import io.moldau.metadata.record.RestoreRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupWatchTest {
    private static final long HOUR = 3_600_000;
    private static final long INTERVAL = 300_000;
    private static final BackupRecord NONE = BackupRecord.getDefaultInstance();
    private static final BackupRecord CUT_AT_0 = BackupRecord.newBuilder()
            .setLast(BackupRecord.Result.getDefaultInstance())
            .build();

    private final BackupWatch watch = new BackupWatch(true);

    @Test
    void aFailureIsReportedFromTheEndOfItsRunUntilACutIsStored() {
        BackupRecord failed = CUT_AT_0.toBuilder().setProblem("Access denied.").build();

        assertThat(hazard(running(failed), INTERVAL, 1)).isEmpty();
        assertThat(hazard(failed, INTERVAL, 2))
                .contains("backup failed", "moldau backup status")
                .doesNotContain("Access denied.");
        assertThat(hazard(running(failed), INTERVAL, 3)).contains("backup failed");
        assertThat(hazard(CUT_AT_0, INTERVAL, 4)).isEmpty();
        assertThat(hazard(running(failed), INTERVAL, 5)).isEmpty();
    }

    @Test
    void aClusterMayHaveTopicsAndNoBackupForAnHour() {
        assertThat(watch.hazard(NONE, false, INTERVAL, 0)).isEmpty();
        assertThat(watch.hazard(NONE, false, INTERVAL, 2 * HOUR)).isEmpty();
        assertThat(hazard(NONE, INTERVAL, 3 * HOUR)).isEmpty();
        assertThat(hazard(NONE, INTERVAL, 4 * HOUR)).isEmpty();

        assertThat(hazard(NONE, INTERVAL, 4 * HOUR + 1)).contains("has no backup", "do not start");
        assertThat(hazard(NONE, 0, 4 * HOUR + 1)).contains("None is scheduled");
        assertThat(hazard(running(NONE), INTERVAL, 4 * HOUR + 1)).contains("Broker 7 is still copying");
    }

    @Test
    void onlyAScheduledBackupBecomesOverdue() {
        assertThat(hazard(CUT_AT_0, INTERVAL, HOUR + 2 * INTERVAL)).isEmpty();
        assertThat(hazard(CUT_AT_0, INTERVAL, 2 * HOUR)).contains("1970-01-01T00:00:00Z");
        assertThat(hazard(CUT_AT_0, 0, 100 * HOUR)).isEmpty();
        assertThat(hazard(CUT_AT_0, Long.MAX_VALUE, 100 * HOUR)).isEmpty();
    }

    @Test
    void aBrokerWithoutAStoreReportsOnlyASchedule() {
        var withoutStore = new BackupWatch(false);

        assertThat(withoutStore.hazard(NONE.toBuilder().setProblem("No URL.").build(), true, 0, 0))
                .isEmpty();
        assertThat(withoutStore.hazard(NONE, true, INTERVAL, 0).orElseThrow()).contains("no moldau.backup.url");
    }

    private String hazard(BackupRecord backup, long intervalMs, long nowMs) {
        return watch.hazard(backup, true, intervalMs, nowMs).orElse("");
    }

    private static BackupRecord running(BackupRecord backup) {
        return backup.toBuilder()
                .setRun(BackupRecord.Run.newBuilder().setBrokerId(7))
                .build();
    }

    @Test
    void aRestoreThatWaitsForAnAbsentBrokerIsAHazard() {
        var state = new BackupState(
                BackupRecord.getDefaultInstance(),
                RestoreRecord.newBuilder().setPhase(RestoreRecord.Phase.LOADING).build());

        assertThat(BackupWatch.restoreHazard(state, List.of())).isEmpty();
        assertThat(BackupWatch.restoreHazard(state, List.of(2)).orElseThrow()).contains("[2]", "To give it up");
    }
}
