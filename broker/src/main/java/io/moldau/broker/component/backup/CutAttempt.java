package io.moldau.broker.component.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.broker.component.backup.PartitionFaults.Stage;
import io.moldau.broker.config.QueueConfigKeys;
import io.moldau.broker.coordinator.transaction.TransactionsTopic;
import io.moldau.common.Failures;
import io.moldau.common.MoldauVersion;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.snapshot.ImageWriter;
import io.moldau.metadata.message.CutRequest;
import io.moldau.metadata.message.CutRequest.Step;
import io.moldau.metadata.message.CutResponse;
import io.moldau.metadata.message.CutResponse.Offsets;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.message.SavedTopic;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.Id;
import io.moldau.metadata.record.MetadataRecords;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// One attempt to find an end offset for every partition, such that no transaction is torn and no group is ahead of the
/// data. Owned by the steps of its run.
///
/// The cut is valid if the high watermarks of the transaction log are the same before and after the others are read.
/// Then a decided transaction has all its records inside, a complete one all its markers, and an open one no marker.
/// The hold only makes that likely. The controller confirms afterwards that every reporting broker was the leader.
/// Stale partitions take no part in this; [StaleRestore] makes up for them.
final class CutAttempt {
    record Key(Id topicId, int partition) {
        static Key of(SavedChain chain) {
            return new Key(chain.getTopicId(), chain.getPartition());
        }
    }

    /// One partition of the cut.
    record Target(String topic, int leader, Offsets offsets) {
        Key key() {
            return new Key(offsets.getTopicId(), offsets.getPartition());
        }

        @Override
        public String toString() {
            return topic + "-" + offsets.getPartition();
        }
    }

    /// Lets appends that were under way commit.
    private static final long SETTLE_MS = 5;

    private static final int MAX_READS = 20;

    final MetadataImage image;
    final CutTopics scope;
    private final BackupContext context;
    private final long token;
    private final PartitionFaults faults;

    /// The partitions that are not stale, without offsets.
    private final List<Target> wanted = new ArrayList<>();

    private final Set<Integer> leaders = new TreeSet<>();
    private final Map<Key, Offsets> found = new HashMap<>();
    private boolean paused;
    private boolean taking = true;
    private int reads;

    CutAttempt(BackupContext context, PartitionFaults faults) {
        this.faults = faults;
        this.context = context;
        this.image = context.node().image();
        this.token = context.node().platform().random().nextLong();
        this.scope = CutTopics.of(image, context.node().resolver());
        for (Target partition : scope.partitions()) {
            if (faults.stale(partition) != null) {
                continue;
            }
            if (partition.leader() == PartitionRegistration.NO_LEADER) {
                failed(partition, partition + " has no leader.");
            } else {
                wanted.add(partition);
                leaders.add(partition.leader());
            }
        }
        faults.requireNoneAwaited();
    }

    private void failed(Target partition, String cause) {
        faults.failed(Stage.OFFSETS, partition, cause, context.monotonicMs());
    }

    /// Completes with whether a compaction is still running.
    CompletableFuture<Boolean> pauseCompaction() {
        Step step = paused ? Step.RENEW : Step.PAUSE_COMPACTION;
        paused = true;
        return send(step).thenApply(CutResponse::getCompacting);
    }

    /// Fails if compaction may have run since it was paused.
    CompletableFuture<?> renew() {
        return paused ? send(Step.RENEW) : Steps.END;
    }

    /// Never fails: a broker that misses this resumes when its lease ends.
    CompletableFuture<?> resumeCompaction() {
        boolean was = paused;
        paused = false;
        taking = false;
        return was ? send(Step.RESUME_COMPACTION).handle((_, _) -> true) : Steps.END;
    }

    CompletableFuture<List<Target>> take() {
        return context.steps().repeat(this::read).thenApply(_ -> targets());
    }

    private CompletableFuture<Boolean> read() {
        found.clear();
        return send(Step.HOLD_TRANSACTIONS)
                .thenCompose(_ -> context.steps().pause(SETTLE_MS << Math.min(reads, 6)))
                .thenCompose(_ -> collect(Step.HOLD_TRANSACTIONS))
                .thenCompose(_ -> collect(Step.READ_GROUPS))
                .thenCompose(_ -> collect(Step.READ_DATA))
                .thenCompose(_ -> send(Step.RELEASE_TRANSACTIONS))
                .thenCompose(after -> {
                    if (isUnchanged(after)) {
                        return Steps.END;
                    }
                    if (++reads == MAX_READS) {
                        throw Steps.passing("Transactions kept changing while the offsets were read.");
                    }
                    return context.steps().pause(100);
                });
    }

    /// A partition that is absent both times has no offsets in the cut, which [#targets] notices.
    private boolean isUnchanged(CutResponse after) {
        Map<Key, Offsets> later = new HashMap<>();
        after.getOffsetsList().forEach(it -> later.put(new Key(it.getTopicId(), it.getPartition()), it));
        return wanted.stream()
                .filter(partition -> partition.topic().equals(TransactionsTopic.NAME))
                .allMatch(partition -> isSame(found.get(partition.key()), later.get(partition.key())));
    }

    private static boolean isSame(@Nullable Offsets before, @Nullable Offsets now) {
        return before == null || now == null
                ? before == null && now == null
                : before.getEndOffset() == now.getEndOffset() && before.getLeaderEpoch() == now.getLeaderEpoch();
    }

    private CompletableFuture<Void> collect(Step step) {
        return send(step)
                .thenAccept(response -> response.getOffsetsList()
                        .forEach(it -> found.put(new Key(it.getTopicId(), it.getPartition()), it)));
    }

    private List<Target> targets() {
        taking = false;
        var targets = new ArrayList<Target>();
        for (Target partition : wanted) {
            Offsets offsets = found.get(partition.key());
            if (offsets == null
                    || offsets.getLeaderEpoch() != partition.offsets().getLeaderEpoch()) {
                failed(partition, "The leader of " + partition + " is changing, or does not know its high watermark.");
            } else {
                faults.passed(Stage.OFFSETS, partition);
                targets.add(new Target(partition.topic(), partition.leader(), offsets));
            }
        }
        faults.requireNoneAwaited();
        return targets;
    }

    /// The present log start of a partition outside the internal topics. Only a follower's fetch would report it.
    CompletableFuture<Long> logStart(Target target) {
        return send(Step.READ_DATA, Set.of(target.leader()))
                .thenApply(response -> response.getOffsetsList().stream()
                        .filter(now -> target.key().equals(new Key(now.getTopicId(), now.getPartition()))
                                && now.getLeaderEpoch() == target.offsets().getLeaderEpoch())
                        .findFirst()
                        .orElseThrow(() -> Steps.passing("The leader of " + target + " is changing."))
                        .getStartOffset());
    }

    /// The merged responses of all leaders.
    private CompletableFuture<CutResponse> send(Step step) {
        return send(step, leaders);
    }

    private CompletableFuture<CutResponse> send(Step step, Set<Integer> brokers) {
        byte[] request = CutRequest.newBuilder()
                .setStep(step)
                .setToken(token)
                .setSkipsStalled(faults.allowsStale())
                .build()
                .toByteArray();
        Map<Integer, CompletableFuture<ByteBuffer>> calls = new TreeMap<>();
        for (int leader : brokers) {
            calls.put(
                    leader,
                    context.links()
                            .call(
                                    leader,
                                    CutService.KEY,
                                    MoldauVersion.LEVEL_3,
                                    ByteBuffer.wrap(request),
                                    BackupContext.TIMEOUT_MS));
        }
        return CompletableFuture.allOf(calls.values().toArray(CompletableFuture[]::new))
                .handleAsync((_, failure) -> merge(calls, failure), context.steps());
    }

    private CutResponse merge(Map<Integer, CompletableFuture<ByteBuffer>> calls, @Nullable Throwable failure) {
        if (failure != null) {
            calls.forEach(this::blamePartitions);
            throw new CompletionException(Failures.cause(failure));
        }
        var merged = CutResponse.newBuilder();
        calls.forEach((leader, call) -> {
            try {
                merged.mergeFrom(CutResponse.parseFrom(call.resultNow()));
            } catch (InvalidProtocolBufferException e) {
                throw Steps.passing("Broker " + leader + " sent a malformed response: " + e.getMessage());
            }
        });
        return merged.build();
    }

    /// Once they are all stale, their leader is no longer needed. After the offsets are read, a failure may be the
    /// backup's own, such as a lease that ended during a slow upload.
    private void blamePartitions(int leader, CompletableFuture<?> call) {
        if (!taking || !call.isCompletedExceptionally()) {
            return;
        }
        String reason = Steps.describe(call.exceptionNow());
        wanted.stream()
                .filter(partition -> partition.leader() == leader)
                .forEach(
                        it -> failed(it, "Broker " + leader + " does not report the offsets of " + it + ": " + reason));
    }

    /// The metadata that a restore needs. Brokers, their own settings and delegation tokens are left out.
    SavedCut.Builder metadata() {
        var cut = SavedCut.newBuilder().setNextProducerId(image.producerIds().nextProducerId());
        Map<String, SavedTopic.Builder> topics = new TreeMap<>();
        for (TopicImage topic : scope.included()) {
            var saved = SavedTopic.newBuilder()
                    .setName(topic.name())
                    .setId(MetadataRecords.id(topic.id()))
                    .setPartitions(topic.partitions().size());
            topic.partitions()
                    .values()
                    .forEach(it -> saved.setReplicas(Math.max(
                                    saved.getReplicas(), it.targetReplicas().size()))
                            .setLeaderEpoch(Math.max(saved.getLeaderEpoch(), it.leaderEpoch())));
            String headers = QueueConfigKeys.HEADERS.name();
            if (topic.formerQueue()
                    && !image.configs()
                            .overrides(ConfigResource.topic(topic.name()))
                            .containsKey(headers)) {
                // This has the same effect, and every release with work queues restores it.
                saved.addConfigsBuilder()
                        .setResourceType(ConfigResource.Type.TOPIC.code())
                        .setResourceName(topic.name())
                        .setName(headers)
                        .setValue("false");
            }
            topics.put(topic.name(), saved);
        }
        var uncommitted = new HashSet<>(image.openTransaction());
        ImageWriter.records(image, record -> {
            if (uncommitted.contains(record)) {
                return;
            }
            if (record.hasAccessControlEntry() || record.hasUserScramCredential() || record.hasClientQuota()) {
                cut.addRecords(record);
            } else if (record.hasFormerName()) {
                Optional.ofNullable(image.topics()
                                .topic(MetadataRecords.uuid(
                                        record.getFormerName().getTopicId())))
                        .map(live -> topics.get(live.name()))
                        .ifPresent(it -> it.addFormerNames(record.getFormerName()));
            } else if (record.getPartition().hasHistory()) {
                var partition = record.getPartition();
                Optional.ofNullable(image.topics().topic(MetadataRecords.uuid(partition.getTopicId())))
                        .map(live -> topics.get(live.name()))
                        .ifPresent(it -> it.addHistoriesBuilder()
                                .setPartition(partition.getPartitionId())
                                .setHistory(partition.getHistory()));
            } else if (record.hasConfig() && !record.getConfig().getName().contains(".throttled.")) {
                ConfigResource resource = ConfigResource.of(record.getConfig());
                if (resource.type() == ConfigResource.Type.TOPIC) {
                    Optional.ofNullable(topics.get(resource.name())).ifPresent(it -> it.addConfigs(record.getConfig()));
                } else if (resource.type() != ConfigResource.Type.BROKER
                        || resource.name().isEmpty()) {
                    cut.addRecords(record);
                }
            }
        });
        topics.values().forEach(cut::addTopics);
        return cut;
    }
}
