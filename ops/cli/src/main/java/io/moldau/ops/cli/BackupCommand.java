package io.moldau.ops.cli;

import io.moldau.broker.backup.CutName;
import io.moldau.metadata.controller.op.BackupCalls;
import io.moldau.metadata.controller.op.RestoreCalls;
import io.moldau.metadata.image.BackupState;
import io.moldau.metadata.message.BackupStatusRequest;
import io.moldau.metadata.message.BackupStatusResponse;
import io.moldau.metadata.message.CreateBackupRequest;
import io.moldau.metadata.message.FinishRestoreRequest;
import io.moldau.metadata.message.StartRestoreRequest;
import io.moldau.metadata.record.BackupRecord;
import io.moldau.metadata.record.RestoreRecord;
import io.moldau.metadata.record.RestoreRecord.Phase;
import io.moldau.ops.report.Words;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `moldau backup`, and those of its commands that are sent to a cluster.
@Command(
        name = "backup",
        description = "Backs up a cluster to moldau.backup.url, and restores it with the same offsets.",
        footer = {
            "",
            "Examples:",
            "  moldau backup create",
            "  moldau backup list --url file:/backups",
            "  moldau backup restore"
        })
final class BackupCommand {
    private static final Duration POLL = Duration.ofMillis(250);

    static CommandLine commands(ToolContext context) {
        return new CommandLine(new BackupCommand())
                .addSubcommand(new Create(context))
                .addSubcommand(new Status(context))
                .addSubcommand(new BackupStoreCommand.Listing(context))
                .addSubcommand(new BackupStoreCommand.Verify(context))
                .addSubcommand(new Restore(context))
                .addSubcommand(new BackupStoreCommand.Prune(context));
    }

    /// @param time null for the newest
    static long timeMs(@Nullable String time) {
        try {
            return time == null
                    ? Long.MAX_VALUE
                    : OffsetDateTime.parse(time).toInstant().toEpochMilli();
        } catch (DateTimeParseException | ArithmeticException e) {
            throw new ToolException(
                    "'" + time + "' is not a time.", "Write it with its zone, as in 2026-03-01T12:00:00Z.");
        }
    }

    /// Polls while the condition holds, and notes each change of the progress.
    private static BackupStatusResponse follow(
            ToolContext context,
            Cluster cluster,
            BackupStatusResponse first,
            Predicate<BackupStatusResponse> running,
            Function<BackupStatusResponse, String> progress) {
        BackupStatusResponse status = first;
        String shown = "";
        while (running.test(status)) {
            if (!progress.apply(status).equals(shown)) {
                shown = progress.apply(status);
                context.note(shown);
            }
            context.machine().pause(POLL);
            status = cluster.operate(BackupCalls.STATUS, BackupStatusRequest.getDefaultInstance());
        }
        return status;
    }

    private static String backupText(BackupStatusResponse status) {
        BackupRecord backup = status.getBackup();
        String problem = backup.getProblem().isEmpty() ? "" : " Last error: " + backup.getProblem();
        if (backup.hasRun()) {
            return "Broker " + backup.getRun().getBrokerId() + " has copied "
                    + Words.bytes(backup.getRun().getCopiedBytes()) + "; "
                    + Words.count(backup.getRun().getRemainingOffsets(), "offset") + " left." + problem;
        }
        if (backup.getRequested() > backup.getFinished()) {
            return "A backup is waiting for its broker.";
        }
        BackupRecord.Result last = backup.getLast();
        String missed = last.getMissedOffsets() == 0
                ? ""
                : " " + Words.count(last.getMissedOffsets(), "offset") + " had been deleted before any backup.";
        return (backup.hasLast()
                        ? "The newest cut is of " + Words.instant(last.getCutMs())
                                + (isIncomplete(last.getCut()) ? " and incomplete" : "") + "; it added "
                                + Words.bytes(last.getCopiedBytes()) + "." + missed
                        : "This cluster has no backup.")
                + problem;
    }

    private static String restoreText(BackupStatusResponse status) {
        RestoreRecord restore = status.getRestore();
        String cut = (isIncomplete(restore.getCut()) ? "the incomplete cut of " : "the cut of ")
                + Words.instant(restore.getCutMs());
        String state = switch (restore.getPhase()) {
            case NONE, UNRECOGNIZED -> "Nothing was restored.";
            case REQUESTED -> "Looking for the cut.";
            case IMPORTING -> "Creating the topics of " + cut + ".";
            case LOADING ->
                "Loading " + cut + ": "
                        + restore.getLoadsList().stream()
                                .mapToLong(RestoreRecord.Load::getLoadedOffsets)
                                .sum() + " of "
                        + restore.getLoadsList().stream()
                                .mapToLong(RestoreRecord.Load::getTotalOffsets)
                                .sum() + " offsets."
                        + (status.getAbsentBrokersCount() == 0
                                ? ""
                                : " The restore waits until these brokers run again: " + status.getAbsentBrokersList()
                                        + ".");
            case OPEN ->
                "Restored " + cut
                        + "; the cluster is open.\nRetention, compaction and the expiry of offsets are paused until 'moldau backup restore --finish'.";
            case FINISHED -> "The restore of " + cut + " is finished.";
        };
        return state
                + (restore.getWarning().isEmpty() || restore.getPhase().getNumber() < Phase.OPEN_VALUE
                        ? ""
                        : "\n" + restore.getWarning())
                + (restore.getReducedTopics() == 0
                        ? ""
                        : "\nToo few brokers were running to give " + Words.count(restore.getReducedTopics(), "topic")
                                + " the replicas of the backup. See 'moldau topics alter --replication-factor'.")
                + (restore.getSkippedSettingsCount() == 0
                        ? ""
                        : "\nSettings that this cluster does not accept: "
                                + String.join(", ", restore.getSkippedSettingsList()) + ".");
    }

    private static boolean isIncomplete(String cut) {
        CutName name = CutName.parse(cut);
        return name != null && name.isIncomplete();
    }

    private static String restoreProblem(RestoreRecord restore) {
        return new BackupState(BackupRecord.getDefaultInstance(), restore).restoreProblem();
    }

    private static Map<String, Object> json(BackupStatusResponse status, ExcludedTopics excluded) {
        Map<String, Object> value = json(status);
        if (excluded.names() != null) {
            value.put("excludedTopics", excluded.names());
        }
        return value;
    }

    private static Map<String, Object> json(BackupStatusResponse status) {
        BackupRecord backup = status.getBackup();
        RestoreRecord restore = status.getRestore();
        Map<String, Object> value = new LinkedHashMap<>();
        value.put("running", backup.hasRun());
        value.put("lastCutMs", backup.hasLast() ? backup.getLast().getCutMs() : -1);
        value.put(
                "copiedBytes",
                backup.hasRun()
                        ? backup.getRun().getCopiedBytes()
                        : backup.getLast().getCopiedBytes());
        value.put("lastCutIncomplete", isIncomplete(backup.getLast().getCut()));
        value.put("missedOffsets", backup.getLast().getMissedOffsets());
        value.put("stalePartitions", backup.getLast().getStalePartitions());
        value.put("problem", backup.getProblem());
        value.put("restorePhase", restore.getPhase().name().toLowerCase(Locale.ROOT));
        value.put("restoredCutMs", restore.getCut().isEmpty() ? -1 : restore.getCutMs());
        value.put("restoredCutIncomplete", isIncomplete(restore.getCut()));
        value.put("restoreProblem", restoreProblem(restore));
        value.put("restoreWarning", restore.getWarning());
        value.put("absentBrokers", List.copyOf(status.getAbsentBrokersList()));
        value.put("topicsWithFewerReplicas", restore.getReducedTopics());
        value.put("skippedSettings", List.copyOf(restore.getSkippedSettingsList()));
        return value;
    }

    @Command(
            name = "create",
            description =
                    "Takes a cut and copies what the store lacks of it. The backup goes on if the command is interrupted. Needs ALTER on the cluster.",
            footer = {"", "Examples:", "  moldau backup create", "  moldau backup create --full --json"})
    static final class Create extends ClusterCommand {
        @Option(
                names = "--full",
                description = "Copies all records again, so that later cuts need no object of earlier ones.")
        private boolean full;

        Create(ToolContext context) {
            super(context);
        }

        @Override
        int run(Cluster cluster) {
            BackupStatusResponse first = cluster.operate(
                    BackupCalls.CREATE,
                    CreateBackupRequest.newBuilder().setFull(full).build());
            long ticket = first.getBackup().getRequested();
            BackupStatusResponse status = follow(
                    context(), cluster, first, it -> it.getBackup().getFinished() < ticket, BackupCommand::backupText);
            // The problem is no evidence either way: it may already be that of the next run.
            if (status.getBackup().getLast().getTicket() < ticket) {
                String problem = status.getBackup().getProblem();
                throw new ToolException(
                        "The backup failed: " + (problem.isEmpty() ? "the broker's log has the cause." : problem),
                        "Remove the cause and run 'moldau backup create'; it continues from what was copied.");
            }
            var excluded = ExcludedTopics.of(cluster);
            print(json(status, excluded), backupText(status) + excluded.text());
            // Scripts take success to mean that every partition was copied.
            return status.getBackup().getLast().getStalePartitions() == 0 ? DONE : Tool.REFUSED;
        }
    }

    @Command(
            name = "status",
            description = "Shows the newest cut, a running backup and a restore. Needs DESCRIBE on the cluster.",
            footer = {"", "Examples:", "  moldau backup status", "  moldau backup status --json"})
    static final class Status extends ClusterCommand {
        Status(ToolContext context) {
            super(context);
        }

        @Override
        int run(Cluster cluster) {
            BackupStatusResponse status = cluster.operate(BackupCalls.STATUS, BackupStatusRequest.getDefaultInstance());
            String restore = status.getRestore().getAttempt() == 0
                    ? ""
                    : "\n" + restoreText(status) + "\n" + restoreProblem(status.getRestore());
            var state = new BackupState(status.getBackup(), status.getRestore());
            if (state.isRestoring() && !state.restoreProblem().isEmpty()) {
                restore +=
                        "\nThe brokers keep trying. To give up this restore, start all nodes again with empty data directories.";
            }
            var excluded = ExcludedTopics.of(cluster);
            print(json(status, excluded), (backupText(status) + excluded.text() + restore).strip());
            return DONE;
        }
    }

    @Command(
            name = "restore",
            description =
                    "Restores a cut from the brokers' moldau.backup.url into a new cluster. The restore goes on if the command is interrupted; the same command follows it again. Needs ALTER on the cluster.",
            footer = {
                "",
                "Examples:",
                "  moldau backup restore",
                "  moldau backup restore --at 2026-03-01T12:00:00Z",
                "  moldau backup restore --finish"
            })
    static final class Restore extends ClusterCommand {
        @Option(
                names = "--at",
                paramLabel = "TIME",
                description = "The newest cut that is not after this time. Default: the newest.")
        private @Nullable String at;

        @Option(
                names = "--source",
                paramLabel = "ID",
                description = "The cluster to restore, if the store has several.")
        private String source = "";

        @Option(
                names = "--replicas",
                paramLabel = "N",
                description = "Replicas of every topic. Default: as in the backup, at most one for each broker.")
        private int replicas;

        @Option(
                names = "--exclude",
                paramLabel = "TOPIC",
                description = "Leaves a topic out, such as one with a corrupt object. May be repeated.")
        private List<String> excluded = new ArrayList<>();

        @Option(
                names = "--finish",
                description = "Resumes retention, compaction and the expiry of offsets after a restore.")
        private boolean finish;

        Restore(ToolContext context) {
            super(context);
        }

        @Override
        void check() {
            if (finish && (at != null || !source.isEmpty() || replicas != 0 || !excluded.isEmpty())) {
                throw new ToolException(
                        "--finish excludes --at, --source, --replicas and --exclude.",
                        "Restore first, check the cluster, then finish.");
            }
            timeMs(at);
        }

        @Override
        int run(Cluster cluster) {
            BackupStatusResponse status = finish
                    ? cluster.operate(RestoreCalls.FINISH, FinishRestoreRequest.getDefaultInstance())
                    : restore(cluster);
            print(json(status), restoreText(status));
            return DONE;
        }

        private BackupStatusResponse restore(Cluster cluster) {
            var wanted = RestoreRecord.Wanted.newBuilder()
                    .setCluster(source)
                    .setAtMs(timeMs(at))
                    .addAllExcludedTopics(excluded)
                    .setReplicas(replicas);
            BackupStatusResponse status = follow(
                    context(),
                    cluster,
                    cluster.operate(
                            RestoreCalls.START,
                            StartRestoreRequest.newBuilder().setWanted(wanted).build()),
                    it -> new BackupState(it.getBackup(), it.getRestore()).isRestoring()
                            && restoreProblem(it.getRestore()).isEmpty(),
                    BackupCommand::restoreText);
            String problem = restoreProblem(status.getRestore());
            if (!problem.isEmpty()) {
                throw new ToolException(
                        "The restore cannot go on: " + problem,
                        status.getRestore().getPhase() == Phase.NONE
                                ? "Nothing was changed. 'moldau backup list' shows the cuts."
                                : "The brokers keep trying; see 'moldau backup status'. For another cut, or to --exclude a topic, start again with empty data directories.");
            }
            return status;
        }
    }
}
