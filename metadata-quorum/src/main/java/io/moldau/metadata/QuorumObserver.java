package io.moldau.metadata;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.FaultHandler;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.time.Time;
import io.moldau.metadata.channel.ControllerChannels;
import io.moldau.metadata.channel.MetadataFetcher;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.metadata.event.EventLoop;
import io.moldau.metadata.event.ThreadEventLoop;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.loader.MetadataLoader;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import io.moldau.metadata.quorum.ratis.RatisQuorum;
import io.moldau.wire.message.AddRaftVoterRequestData;
import io.moldau.wire.message.AddRaftVoterResponseData;
import io.moldau.wire.message.DescribeQuorumRequestData;
import io.moldau.wire.message.DescribeQuorumResponseData;
import io.moldau.wire.message.RemoveRaftVoterRequestData;
import io.moldau.wire.message.RemoveRaftVoterResponseData;
import io.moldau.wire.protocol.Message;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Has a controller that is no voter follow the log by fetching it, as brokers do; and, if it is to join by itself,
/// asks to be made a voter once it has the log (KIP-1186).
///
/// Looks twice a second whether its node is a voter. All fields are its event loop's.
final class QuorumObserver implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(QuorumObserver.class);

    private static final String SUBJECT = "quorum observer";

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /// Longer than a controller holds a fetch: what it said about the leader is out of date then.
    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(12);

    /// A voter that has responded to the leader within this time still runs.
    private static final long RUNNING_MS = 3000;

    private static final long JOIN_TIMEOUT_MS = 30_000;
    private static final long FIRST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final MetadataQuorumConfig config;
    private final Uuid clusterId;
    private final Uuid directoryId;
    private final RatisQuorum quorum;
    private final ControllerChannels channels;
    private final NodeToController active;
    private final Supplier<MetadataPosition> seen;
    private final Hazards hazards;
    private final Path scratchFile;
    private final EventLoop loop;
    private final Time time;
    private final FaultHandler faults;

    private @Nullable MetadataFetcher fetcher;
    private Hazards fetchHazards = new Hazards();
    private boolean asking;
    private long nextTryNanos = Long.MIN_VALUE;
    private long pauseNanos = FIRST_PAUSE_NANOS;
    private boolean closed;
    private boolean leaving;

    /// The last request to become a voter; true if there was one.
    private CompletableFuture<Boolean> lastJoin = CompletableFuture.completedFuture(false);

    QuorumObserver(
            MetadataQuorumConfig config,
            Uuid clusterId,
            Uuid directoryId,
            RatisQuorum quorum,
            ControllerChannels channels,
            NodeToController active,
            Supplier<MetadataPosition> seen,
            Hazards hazards,
            Time time,
            FaultHandler faults) {
        this.config = config;
        this.clusterId = clusterId;
        this.directoryId = directoryId;
        this.quorum = quorum;
        this.channels = channels;
        this.active = active;
        this.seen = seen;
        this.hazards = hazards;
        this.scratchFile = config.directory().resolve("fetched.snapshot");
        this.time = time;
        this.faults = faults;
        this.loop = new ThreadEventLoop("quorum-observer-" + config.nodeId(), time, faults);
    }

    void start() {
        if (config.autoJoin() && config.address() != null) {
            quorum.joinsByItself("");
        }
        loop.execute(this::tick);
    }

    /// The node is stopping: it does not ask to become a voter any more. Any thread.
    ///
    /// @return completes when no such request is open, with whether there was one in this run
    CompletableFuture<Boolean> leaving() {
        var ended = new CompletableFuture<CompletableFuture<Boolean>>();
        loop.execute(() -> {
            leaving = true;
            ended.complete(lastJoin);
        });
        return ended.thenCompose(join -> join);
    }

    private void tick() {
        if (closed) {
            return;
        }
        if (quorum.isObserver() && !quorum.isSuperseded()) {
            observe();
        } else {
            stopFetching();
            pauseNanos = FIRST_PAUSE_NANOS;
        }
        reportRefusals();
        loop.schedule(time.nanoseconds() + TICK_NANOS, this::tick);
    }

    /// Under a subject of its own: the node's fetcher may be served by this controller, and then clears its hazards.
    private void reportRefusals() {
        String remedy = " To accept it, also move " + config.directory() + " aside and keep it. If this controller"
                + " belongs to an intact majority, stop the restored ones, and restart the others if they"
                + " elect no leader.";
        for (Hazard kind : List.of(Hazard.STALE_METADATA, Hazard.FOREIGN_METADATA)) {
            fetchHazards.all().stream()
                    .filter(raised -> raised.kind() == kind)
                    .findFirst()
                    .ifPresentOrElse(
                            raised -> hazards.raise(kind, SUBJECT, raised.text() + remedy),
                            () -> hazards.clear(kind, SUBJECT));
        }
    }

    private void observe() {
        MetadataFetcher current = fetcher;
        if (current == null) {
            var fetching = new ThreadEventLoop("metadata-observer-" + config.nodeId(), time, faults);
            var loader = new MetadataLoader(fetching, time, faults, List.of(new ToQuorum()));
            current = new MetadataFetcher(
                    config.nodeId(),
                    clusterId,
                    directoryId,
                    channels,
                    loader,
                    scratchFile,
                    fetching,
                    time,
                    this::requiredPosition,
                    fetchHazards);
            fetcher = current;
            current.start();
        }
        boolean silent = current.progress().silentNanos() > SILENT_NANOS;
        quorum.observed(
                silent ? -1 : current.leaderId(),
                quorum.applied().image().provenance().epoch());
        if (current.isKnownAsNonVoter() && current.whenCaughtUp().isDone()) {
            quorum.confirmRemoval();
        }
        if (config.autoJoin()
                && !leaving
                && !quorum.isDismissed()
                && !asking
                && current.whenCaughtUp().isDone()
                && !current.whenCaughtUp().isCompletedExceptionally()
                && (nextTryNanos == Long.MIN_VALUE || time.nanoseconds() - nextTryNanos >= 0)) {
            join();
        }
    }

    /// A node with empty log directories takes the position of any metadata, also beside an intact metadata log. Any
    /// thread.
    private MetadataPosition requiredPosition() {
        MetadataPosition ofNode = seen.get();
        MetadataPosition ofLog = quorum.committedAsVoter();
        boolean impliesLog = ofNode.activationId().equals(ofLog.activationId()) && ofNode.offset() > ofLog.offset();
        return ofLog.isNone() || impliesLog ? ofNode : ofLog;
    }

    private void stopFetching() {
        MetadataFetcher current = fetcher;
        fetcher = null;
        if (current != null) {
            current.close();
            fetchHazards = new Hazards();
        }
    }

    /// Hands what was fetched to the quorum's applied metadata.
    private final class ToQuorum implements MetadataPublisher {

        @Override
        public String name() {
            return "quorum observer";
        }

        @Override
        public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
            quorum.applied()
                    .reset(
                            newImage,
                            newImage.provenance().offset(),
                            newImage.provenance().epoch());
        }
    }

    // ---- Joining.

    private void join() {
        MetadataQuorumConfig.Address address = config.address();
        if (address == null) {
            return;
        }
        asking = true;
        LOG.info("asking to become a voter: directoryId={}", directoryId);
        var request = new AddRaftVoterRequestData()
                .setClusterId(clusterId.toString())
                .setTimeoutMs((int) JOIN_TIMEOUT_MS)
                .setVoterId(config.nodeId())
                .setVoterDirectoryId(directoryId)
                .setListeners(List.of(new AddRaftVoterRequestData.Listener()
                        .setName("CONTROLLER")
                        .setHost(address.host())
                        .setPort(address.port())));
        lastJoin = ask(request)
                .thenCompose(answer -> answer instanceof AddRaftVoterResponseData added
                                && added.errorCode() == Errors.DUPLICATE_VOTER.code()
                        ? removePredecessor()
                        : CompletableFuture.completedFuture(answer))
                .whenComplete((answer, failure) -> loop.execute(() -> asked(answer, failure)))
                .handle((_, _) -> true);
    }

    private CompletableFuture<Message> ask(Message request) {
        long deadlineNanos = time.nanoseconds() + TimeUnit.MILLISECONDS.toNanos(JOIN_TIMEOUT_MS);
        return active.forward(
                new ControllerContext("User:ANONYMOUS", "", request.highestSupportedVersion(), deadlineNanos), request);
    }

    /// A voter of the same node id with another directory: this node before its disk was lost.
    private CompletableFuture<Message> removePredecessor() {
        var topic = new DescribeQuorumRequestData.TopicData()
                .setTopicName("__cluster_metadata")
                .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData().setPartitionIndex(0)));
        return ask(new DescribeQuorumRequestData().setTopics(List.of(topic))).thenCompose(answer -> {
            if (answer instanceof DescribeQuorumResponseData description) {
                var voters =
                        description.topics().getFirst().partitions().getFirst().currentVoters();
                long leaderNowMs = voters.stream()
                        .mapToLong(voter -> voter.lastFetchTimestamp())
                        .max()
                        .orElse(0);
                for (var voter : voters) {
                    if (voter.replicaId() == config.nodeId()
                            && !voter.replicaDirectoryId().equals(directoryId)) {
                        if (leaderNowMs - voter.lastFetchTimestamp() < RUNNING_MS) {
                            throw new ApiException(
                                    Errors.DUPLICATE_VOTER,
                                    "Another controller with node.id " + config.nodeId()
                                            + " is a voter and responds. Stop it, or give this node another id and an empty directory.");
                        }
                        LOG.info("asking to remove this node's earlier directory {}", voter.replicaDirectoryId());
                        return ask(new RemoveRaftVoterRequestData()
                                .setClusterId(clusterId.toString())
                                .setVoterId(config.nodeId())
                                .setVoterDirectoryId(voter.replicaDirectoryId()));
                    }
                }
            }
            return CompletableFuture.completedFuture(answer);
        });
    }

    private void asked(@Nullable Message answer, @Nullable Throwable failure) {
        asking = false;
        if (answer instanceof RemoveRaftVoterResponseData removed && removed.errorCode() == 0) {
            // The quorum is one voter short until this one has joined.
            pauseNanos = FIRST_PAUSE_NANOS;
            return;
        }
        nextTryNanos = time.nanoseconds() + pauseNanos;
        pauseNanos = Math.min(LONGEST_PAUSE_NANOS, 2 * pauseNanos);
        String refusal = refusal(answer, failure);
        quorum.joinsByItself(refusal);
        if (!refusal.isEmpty()) {
            LOG.info("this controller did not become a voter yet: {}", refusal);
        }
    }

    /// Empty if there is none.
    private static String refusal(@Nullable Message answer, @Nullable Throwable failure) {
        if (failure != null) {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
            return String.valueOf((cause == null ? failure : cause).getMessage());
        }
        return switch (answer) {
            case AddRaftVoterResponseData added
            when added.errorCode() != 0 -> Errors.forCode(added.errorCode()) + ": " + added.errorMessage();
            case RemoveRaftVoterResponseData removed ->
                "this node's earlier directory is still a voter: " + removed.errorMessage();
            case null, default -> "";
        };
    }

    @Override
    public void close() {
        loop.execute(() -> {
            closed = true;
            stopFetching();
        });
        loop.close();
    }
}
