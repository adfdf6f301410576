package io.moldau.metadata.controller.op;

import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.controller.OperatorCalls;
import io.moldau.metadata.image.BackupState;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.message.BackupStatusRequest;
import io.moldau.metadata.message.BackupStatusResponse;
import io.moldau.metadata.message.CreateBackupRequest;
import io.moldau.metadata.message.ReportBackupRequest;
import io.moldau.metadata.record.BackupRecord;
import java.util.List;

/// The controller's part in a backup: it keeps requests and progress. A broker does the work.
public final class BackupCalls {
    public static final NodeCall<BackupStatusRequest, BackupStatusResponse> STATUS = OperatorCalls.call(
            "backupStatus",
            20_060,
            BackupStatusRequest.getDefaultInstance(),
            BackupStatusResponse.getDefaultInstance());

    public static final NodeCall<CreateBackupRequest, BackupStatusResponse> CREATE = OperatorCalls.call(
            "createBackup",
            20_061,
            CreateBackupRequest.getDefaultInstance(),
            BackupStatusResponse.getDefaultInstance());

    public static final NodeCall<ReportBackupRequest, BackupStatusResponse> REPORT = new NodeCall<>(
            "reportBackup",
            20_062,
            NodeCall.Lane.FORWARDING,
            ReportBackupRequest.getDefaultInstance(),
            BackupStatusResponse.getDefaultInstance(),
            ReportBackupRequest::getSeen,
            (request, seen) -> request.toBuilder().setSeen(seen).build());

    private static final int MAX_PROBLEM_CHARS = 1000;

    private BackupCalls() {}

    public static BackupStatusResponse describe(BackupState state) {
        return BackupStatusResponse.newBuilder()
                .setBackup(state.backup())
                .setRestore(state.restore())
                .build();
    }

    public static ControllerResult<BackupStatusResponse> status(MetadataImage image, BackupStatusRequest request) {
        return ControllerResult.answer(describe(image.backups()).toBuilder()
                .addAllAbsentBrokers(RestoreCalls.absentBrokers(image))
                .build());
    }

    /// Requests share a ticket until a run has started for it, so every cut is later than its requests.
    public static ControllerResult<BackupStatusResponse> create(MetadataImage image, CreateBackupRequest request) {
        RestoreCalls.refuseWhileRestoring(image);
        BackupRecord before = image.backups().backup();
        // A run may have read the last ticket and not reported yet, so a full backup never shares one.
        long ticket = request.getFull()
                ? before.getRequested() + 1
                : Math.max(before.getRequested(), before.getStarted() + 1);
        BackupRecord after = before.toBuilder()
                .setRequested(ticket)
                .setFull(request.getFull() ? ticket : before.getFull())
                .build();
        return ControllerResult.atomic(
                List.of(BackupState.recordOf(after)),
                describe(new BackupState(after, image.backups().restore())));
    }

    /// Always writes a record: its commit proves that the leaderships in the response were current.
    public static ControllerResult<BackupStatusResponse> report(MetadataImage image, ReportBackupRequest request) {
        BrokerEpochs.check(image, request.getBrokerId(), request.getBrokerEpoch());
        BackupRecord.Builder state = image.backups().backup().toBuilder().setProblem(shortened(request.getProblem()));
        long ticket = Math.min(request.getTicket(), state.getRequested());
        state.setStarted(Math.max(state.getStarted(), ticket));
        if (request.hasRun()) {
            state.setRun(request.getRun());
        } else {
            state.clearRun().setFinished(Math.max(state.getFinished(), ticket));
        }
        if (request.hasResult() && ticket >= state.getLast().getTicket()) {
            state.setLast(request.getResult().toBuilder().setTicket(ticket));
        }
        return ControllerResult.atomic(
                List.of(BackupState.recordOf(state.build())),
                BackupStatusResponse.newBuilder()
                        .setLeaderships(request.getTakingCut() ? leaderships(image) : 0)
                        .build());
    }

    /// A hash that changes when a partition is created, deleted or enters another leader epoch.
    public static long leaderships(MetadataImage image) {
        long sum = 0;
        for (TopicImage topic : image.topics().topics()) {
            long ofTopic =
                    mix(mix(topic.id().mostSignificantBits()) + topic.id().leastSignificantBits());
            for (var partition : topic.partitions().entrySet()) {
                sum += mix(ofTopic
                        + ((long) partition.getKey() << 32)
                        + partition.getValue().leaderEpoch());
            }
        }
        return sum;
    }

    private static long mix(long value) {
        long mixed = (value ^ (value >>> 32)) * 0x9E37_79B9_7F4A_7C15L;
        mixed = (mixed ^ (mixed >>> 29)) * 0x9E37_79B9_7F4A_7C15L;
        return mixed ^ (mixed >>> 32);
    }

    static String shortened(String problem) {
        return problem.length() <= MAX_PROBLEM_CHARS ? problem : problem.substring(0, MAX_PROBLEM_CHARS) + "...";
    }
}
