package io.moldau.metadata.controller.op;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.metadata.controller.ConfigValidator;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.controller.OperatorCalls;
import io.moldau.metadata.image.BackupState;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.TrashImage;
import io.moldau.metadata.message.AdvanceRestoreRequest;
import io.moldau.metadata.message.BackupStatusResponse;
import io.moldau.metadata.message.FinishRestoreRequest;
import io.moldau.metadata.message.StartRestoreRequest;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.RestoreRecord;
import io.moldau.metadata.record.RestoreRecord.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The phases of a restore. Partitions have no leader until every replica has read its records from the store, so no
/// client and no coordinator sees a part of them.
public final class RestoreCalls {
    public static final NodeCall<StartRestoreRequest, BackupStatusResponse> START = OperatorCalls.call(
            "startRestore",
            20_063,
            StartRestoreRequest.getDefaultInstance(),
            BackupStatusResponse.getDefaultInstance());

    public static final NodeCall<FinishRestoreRequest, BackupStatusResponse> FINISH = OperatorCalls.call(
            "finishRestore",
            20_064,
            FinishRestoreRequest.getDefaultInstance(),
            BackupStatusResponse.getDefaultInstance());

    public static final NodeCall<AdvanceRestoreRequest, BackupStatusResponse> ADVANCE = new NodeCall<>(
            "advanceRestore",
            20_065,
            NodeCall.Lane.FORWARDING,
            AdvanceRestoreRequest.getDefaultInstance(),
            BackupStatusResponse.getDefaultInstance(),
            AdvanceRestoreRequest::getSeen,
            (request, seen) -> request.toBuilder().setSeen(seen).build());

    /// Clients may hold producer ids from after the cut. The random part separates two restores of one cut.
    private static final long PRODUCER_ID_GAP = 1L << 32;

    private static final long RANDOM_PRODUCER_ID_GAP = 1L << 42;

    private static final int MAX_EXCLUDED_TOPICS = 200;
    private static final String TRANSACTIONS_TOPIC = "__transaction_state";

    private final ConfigValidator validator;
    private final RandomGenerator random;

    public RestoreCalls(ConfigValidator validator, RandomGenerator random) {
        this.validator = validator;
        this.random = random;
    }

    /// For operations that would change the partitions, or hand out ids, under a restore.
    public static void refuseWhileRestoring(MetadataImage image) {
        if (image.backups().isRestoring()) {
            throw new ApiException(
                    Errors.POLICY_VIOLATION,
                    "A backup is being restored into this cluster. Wait until 'moldau backup status' shows it as open.");
        }
    }

    /// Repeating the request of a running restore changes nothing.
    public static ControllerResult<BackupStatusResponse> start(MetadataImage image, StartRestoreRequest request) {
        RestoreRecord before = image.backups().restore();
        if (image.backups().isRestoreUnfinished() && before.getWanted().equals(request.getWanted())) {
            return result(image, List.of(), before);
        }
        refuseWhileRestoring(image);
        String used = use(image);
        if (used != null) {
            throw new ApiException(
                    Errors.POLICY_VIOLATION,
                    "The cluster is not empty: " + used
                            + ". Restore into nodes with new, empty data directories, and keep"
                            + " clients away until the restore has started: they create topics and take producer ids.");
        }
        RestoreRecord.Wanted wanted = request.getWanted();
        int brokers = RestoredMetadata.brokers(image).size();
        if (wanted.getReplicas() < 0 || wanted.getReplicas() > brokers) {
            throw new ApiException(
                    Errors.INVALID_REPLICATION_FACTOR,
                    "Topics cannot have " + wanted.getReplicas() + " replicas on " + brokers
                            + " running brokers. Start more brokers, or ask for fewer replicas.");
        }
        if (!wanted.getCluster().matches("[A-Za-z0-9_-]{0,22}")) {
            throw new ApiException(
                    Errors.POLICY_VIOLATION, "That is not a source id. 'moldau backup list' shows the sources.");
        }
        checkExcluded(wanted.getExcludedTopicsList());
        return result(
                image,
                List.of(),
                RestoreRecord.newBuilder()
                        .setPhase(Phase.REQUESTED)
                        .setAttempt(before.getAttempt() + 1)
                        .setWanted(wanted)
                        .build());
    }

    private static void checkExcluded(List<String> topics) {
        if (topics.size() > MAX_EXCLUDED_TOPICS
                || topics.stream().anyMatch(name -> TopicNames.problem(name).isPresent())) {
            throw new ApiException(
                    Errors.POLICY_VIOLATION, "Exclude at most " + MAX_EXCLUDED_TOPICS + " topics, by their names.");
        }
        if (topics.contains(TRANSACTIONS_TOPIC)) {
            throw new ApiException(
                    Errors.POLICY_VIOLATION,
                    "Without " + TRANSACTIONS_TOPIC + " the cut's open transactions would never end. Restore another"
                            + " cut instead.");
        }
    }

    /// Restored topics keep their ids, which must not be known as deleted, and producers keep theirs.
    private static @Nullable String use(MetadataImage image) {
        if (!image.topics().topics().isEmpty()) {
            return "it has the topic '"
                    + image.topics().topics().iterator().next().name() + "'";
        }
        if (!image.history().deletedTopics().isEmpty() || !image.trash().equals(TrashImage.EMPTY)) {
            return "it has had topics";
        }
        return image.producerIds().nextProducerId() == 0 ? null : "producers have used it";
    }

    public static ControllerResult<BackupStatusResponse> finish(MetadataImage image, FinishRestoreRequest request) {
        refuseWhileRestoring(image);
        RestoreRecord before = image.backups().restore();
        return result(
                image,
                List.of(),
                before.getPhase() == Phase.OPEN
                        ? before.toBuilder().setPhase(Phase.FINISHED).build()
                        : before);
    }

    public ControllerResult<BackupStatusResponse> advance(
            MetadataImage image, AdvanceRestoreRequest request, long nowMs) {
        BrokerEpochs.check(image, request.getBrokerId(), request.getBrokerEpoch());
        RestoreRecord before = image.backups().restore();
        if (!image.backups().isRestoring()
                || before.getAttempt() != request.getAttempt()
                || before.getPhase() != request.getPhase()) {
            return result(image, List.of(), before);
        }
        String problem = BackupCalls.shortened(request.getProblem());
        RestoreRecord.Builder state = before.toBuilder();
        var restored = new RestoredMetadata(image, validator, random, state);
        if (request.hasLoad()) {
            noteLoad(state, request, problem);
        } else if (!problem.isEmpty()) {
            // Until a cut is chosen nothing has changed, and the operator may ask for another.
            state.setProblem(problem).setPhase(before.getPhase() == Phase.REQUESTED ? Phase.NONE : before.getPhase());
        } else if (before.getPhase() == Phase.REQUESTED) {
            restored.skipProducerIds(
                    request.getNextProducerId() + PRODUCER_ID_GAP + random.nextLong(RANDOM_PRODUCER_ID_GAP));
            state.setPhase(Phase.IMPORTING)
                    .setCut(request.getCut())
                    .setCutMs(request.getCutMs())
                    .setWarning(BackupCalls.shortened(request.getWarning()));
        } else if (before.getPhase() == Phase.IMPORTING) {
            request.getRecordsList().forEach(restored::add);
            request.getTopicsList().forEach(restored::addTopic);
            state.clearProblem().setPhase(request.getLast() ? Phase.LOADING : Phase.IMPORTING);
        } else if (awaitedBrokers(image).isEmpty()) {
            request.getRecordsList().forEach(restored::add);
            state.clearProblem();
            if (request.getLast()) {
                restored.electLeaders();
                state.setPhase(Phase.OPEN).clearLoads().setOpenedMs(Math.max(nowMs, before.getCutMs()));
            }
        }
        return result(image, restored.records(), state.build());
    }

    private static void noteLoad(RestoreRecord.Builder state, AdvanceRestoreRequest request, String problem) {
        List<RestoreRecord.Load> others = state.getLoadsList().stream()
                .filter(load -> load.getBrokerId() != request.getBrokerId())
                .toList();
        state.clearLoads()
                .addAllLoads(others)
                .addLoads(request.getLoad().toBuilder()
                        .setBrokerId(request.getBrokerId())
                        .setBrokerEpoch(request.getBrokerEpoch())
                        .setProblem(problem));
    }

    /// The brokers that a loading restore waits for, and that are not running.
    public static List<Integer> absentBrokers(MetadataImage image) {
        if (image.backups().restore().getPhase() != Phase.LOADING) {
            return List.of();
        }
        return awaitedBrokers(image).stream()
                .filter(id -> !(image.cluster().broker(id) instanceof BrokerRegistration broker && broker.isActive()))
                .toList();
    }

    /// The brokers with replicas that are down, or whose current process has not loaded them all.
    public static Set<Integer> awaitedBrokers(MetadataImage image) {
        Set<Integer> awaited = new TreeSet<>();
        for (TopicImage topic : image.topics().topics()) {
            topic.partitions().values().forEach(partition -> awaited.addAll(partition.replicas()));
        }
        for (RestoreRecord.Load load : image.backups().restore().getLoadsList()) {
            BrokerRegistration broker = image.cluster().broker(load.getBrokerId());
            if (load.getComplete() && broker != null && broker.isActive() && broker.epoch() == load.getBrokerEpoch()) {
                awaited.remove(load.getBrokerId());
            }
        }
        return awaited;
    }

    private static ControllerResult<BackupStatusResponse> result(
            MetadataImage image, List<MetadataRecord> changes, RestoreRecord after) {
        var records = new ArrayList<>(changes);
        if (!after.equals(image.backups().restore())) {
            records.add(BackupState.recordOf(after));
        }
        BackupStatusResponse response =
                BackupCalls.describe(new BackupState(image.backups().backup(), after));
        // The elections may exceed one entry. If they are interrupted, the phase stays and they are repeated.
        return after.getPhase() == Phase.OPEN
                ? ControllerResult.of(records, response)
                : ControllerResult.atomic(records, response);
    }
}
