package io.moldau.metadata.channel;

import io.moldau.common.Errors;
import io.moldau.common.Failures;
import io.moldau.common.InvariantViolation;
import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.common.disk.NewerFormatException;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.time.Repeats;
import io.moldau.common.time.Time;
import io.moldau.metadata.event.EventLoop;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.image.loader.MetadataLoader;
import io.moldau.metadata.image.snapshot.ImageReader;
import io.moldau.metadata.message.FetchMetadataRequest;
import io.moldau.metadata.message.FetchMetadataResponse;
import io.moldau.metadata.message.FetchSnapshotRequest;
import io.moldau.metadata.message.FetchSnapshotResponse;
import io.moldau.metadata.message.SnapshotId;
import io.moldau.metadata.record.MetadataRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Follows the metadata log: asks a controller for what comes next, waits there when there is nothing, hands what
/// it gets to the [MetadataLoader], goes to another controller after an error, and takes a snapshot when it is too
/// far behind.
///
/// Lives on the loader's event loop.
public final class MetadataFetcher implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MetadataFetcher.class);

    private static final int MAX_BYTES = 1 << 20;
    private static final int SNAPSHOT_CHUNK = 1 << 20;
    private static final int MAX_WAIT_MS = 10_000;
    private static final long MIN_BACKOFF_MS = 50;
    private static final long MAX_BACKOFF_MS = 1000;
    private static final long FENCING_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final int brokerId;
    private final Uuid clusterId;
    private final Uuid directoryId;
    private final ControllerChannels channels;
    private final MetadataLoader loader;
    private final SnapshotDownload download;
    private final EventLoop loop;
    private final Time time;
    private final Supplier<MetadataPosition> seen;
    private final FetchHazards hazards;
    private final CompletableFuture<Void> caughtUp = new CompletableFuture<>();
    private volatile long nextIndex;
    private volatile int leaderId = -1;
    private volatile boolean knownAsNonVoter;
    private volatile long knownIndex = -1;
    private volatile long heardNanos;
    private volatile OptionalLong supersededNanos = OptionalLong.empty();
    // Event loop
    private int lastTerm;
    private MetadataPosition lastLoaded = MetadataPosition.NONE;
    private long backoffMs = MIN_BACKOFF_MS;
    private final Repeats failures = new Repeats();
    private long catchUpTo = -1;
    private boolean closed;

    /// For a node whose metadata have no directory of their own.
    public MetadataFetcher(
            int brokerId,
            Uuid clusterId,
            ControllerChannels channels,
            MetadataLoader loader,
            Path scratchFile,
            EventLoop loop,
            Time time) {
        this(brokerId, clusterId, Uuid.ZERO, channels, loader, scratchFile, loop, time);
    }

    /// For a node that stores no position and reports no hazards.
    public MetadataFetcher(
            int brokerId,
            Uuid clusterId,
            Uuid directoryId,
            ControllerChannels channels,
            MetadataLoader loader,
            Path scratchFile,
            EventLoop loop,
            Time time) {
        this(
                brokerId,
                clusterId,
                directoryId,
                channels,
                loader,
                scratchFile,
                loop,
                time,
                () -> MetadataPosition.NONE,
                new Hazards());
    }

    /// @param directoryId of this node's metadata; zero if it has none
    /// @param scratchFile where a snapshot is kept while it is being fetched
    /// @param seen metadata that does not contain this position never reaches the loader
    public MetadataFetcher(
            int brokerId,
            Uuid clusterId,
            Uuid directoryId,
            ControllerChannels channels,
            MetadataLoader loader,
            Path scratchFile,
            EventLoop loop,
            Time time,
            Supplier<MetadataPosition> seen,
            Hazards hazards) {
        this.seen = seen;
        this.hazards = new FetchHazards(hazards, time.nanoseconds());
        this.brokerId = brokerId;
        this.clusterId = clusterId;
        this.directoryId = directoryId;
        this.channels = channels;
        this.loader = loader;
        this.download = new SnapshotDownload(scratchFile);
        this.loop = loop;
        this.time = time;
        this.heardNanos = time.nanoseconds();
    }

    public void start() {
        loop.execute(this::fetch);
    }

    /// Completes when everything has been published that the first controller to answer knew then.
    public CompletableFuture<Void> whenCaughtUp() {
        return caughtUp;
    }

    /// The last index that is covered by what was published; for heartbeats.
    public long appliedIndex() {
        return nextIndex - 1;
    }

    /// The active controller's node in the last accepted response; -1 if that came from an observer or named none.
    public int leaderId() {
        return leaderId;
    }

    /// Whether the last accepted response came from a quorum that has a leader and does not list this node.
    public boolean isKnownAsNonVoter() {
        return knownAsNonVoter;
    }

    /// When a fenced voter last responded that a recovery has replaced this node's quorum.
    public OptionalLong supersededNanos() {
        return supersededNanos;
    }

    /// How this node follows.
    ///
    /// @param entriesBehind entries a controller had applied when it answered last, and this node has not
    /// @param silentNanos since a controller answered; one that has nothing new does so within ten seconds
    public record Progress(long entriesBehind, long silentNanos) {}

    public Progress progress() {
        return new Progress(Math.max(0, knownIndex - appliedIndex()), time.nanoseconds() - heardNanos);
    }

    private void fetch() {
        if (closed) {
            return;
        }
        NodeToController channel = channels.current();
        // The image can be ahead of the stored position, which leaves out no-ops or is absent. Continuing it with
        // another history would skip that history's changes below the image's offset.
        MetadataPosition stored = seen.get();
        MetadataPosition position = lastLoaded.offset() > stored.offset() ? lastLoaded : stored;
        FetchMetadataRequest request = FetchMetadataRequest.newBuilder()
                .setClusterId(MetadataRecords.id(clusterId))
                .setIncarnation(MetadataRecords.id(
                        position.isNone() ? loader.image().cluster().incarnation() : position.incarnation()))
                .setSeen(position.toRecord())
                .addAllSupersededIncarnations(MetadataRecords.ids(superseded()))
                .setBrokerId(brokerId)
                .setBrokerEpoch(-1)
                .setNextIndex(nextIndex)
                .setLastTerm(lastTerm)
                .setMaxBytes(MAX_BYTES)
                .setMaxWaitMs(MAX_WAIT_MS)
                .setDirectoryId(MetadataRecords.id(directoryId))
                .build();
        channel.fetchMetadata(request)
                .whenComplete((response, failure) -> enqueue(() -> {
                    if (failure != null) {
                        if (Failures.error(failure) == Errors.STALE_CONTROLLER_EPOCH) {
                            supersededNanos = OptionalLong.of(time.nanoseconds());
                        }
                        retry(channel, String.valueOf(failure.getMessage()));
                    } else {
                        fetched(channel, position, response);
                    }
                }));
    }

    /// The incarnations whose voters this node fences. Those that keep refusing it are in service, so this node may
    /// belong to a drill, and must not fence one of them when it restarts.
    private List<Uuid> superseded() {
        return hazards.isRefusedFor(FENCING_NANOS, time.nanoseconds())
                ? List.of()
                : loader.image().history().recovery().predecessors();
    }

    private void enqueue(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("the metadata fetcher is closed already", e);
        }
    }

    /// Whether the controller's metadata is that of another cluster, or lacks what the node has seen.
    public static boolean isRefusal(FetchMetadataResponse response) {
        return response.getErrorCode() == Errors.INCONSISTENT_CLUSTER_ID.code()
                || response.getErrorCode() == Errors.FENCED_LEADER_EPOCH.code();
    }

    private void fetched(NodeToController channel, MetadataPosition position, FetchMetadataResponse response) {
        if (isRefusal(response)) {
            hazards.refused(response, time.nanoseconds());
            retry(channel, FetchHazards.cause(response));
            return;
        }
        if (response.getErrorCode() != 0) {
            retry(channel, Errors.forCode((short) response.getErrorCode()) + ": " + response.getErrorMessage());
            return;
        }
        if (response.getAppliedIndex() < position.offset()) {
            // A controller of an older release does not check this itself.
            retry(
                    channel,
                    "the controller is at offset " + response.getAppliedIndex() + ", this node has seen "
                            + position.offset());
            return;
        }
        // Not earlier: a controller that is behind may follow a leader with another history. Observers list no voters,
        // and could repeat a stale leader to each other forever.
        leaderId = response.getVotersCount() > 0 ? response.getLeaderId() : -1;
        knownAsNonVoter = leaderId >= 0 && !response.getVotersList().contains(brokerId);
        if (response.getAppliedIndex() >= 0) {
            hazards.accepted();
        } else {
            hazards.unserved(time.nanoseconds());
        }
        heardNanos = time.nanoseconds();
        knownIndex = Math.max(knownIndex, response.getAppliedIndex());
        if (response.hasSnapshot()) {
            fetchSnapshot(channel, response.getSnapshot());
            return;
        }
        backoffMs = MIN_BACKOFF_MS;
        if (catchUpTo < 0) {
            catchUpTo = response.getAppliedIndex();
        }
        if (response.getEntriesCount() > 0) {
            loader.entries(response.getEntriesList());
            lastLoaded = MetadataPosition.of(loader.image());
            lastTerm = response.getEntries(response.getEntriesCount() - 1).getTerm();
        }
        advance(response.getNextIndex());
        fetch();
    }

    private void advance(long index) {
        if (index > nextIndex) {
            // Entries without metadata may follow the last batch; their term is not known here.
            if (index - 1 != loader.image().offset()) {
                lastTerm = 0;
            }
            nextIndex = index;
        }
        if (catchUpTo >= 0 && nextIndex > catchUpTo) {
            caughtUp.complete(null);
        }
    }

    private void retry(NodeToController channel, String why) {
        hazards.unserved(time.nanoseconds());
        if (failures.next(time.nanoseconds())) {
            LOG.info("fetching metadata failed, trying again: failures={} error={}", failures.count(), why);
        }
        channels.failed(channel);
        loop.schedule(time.nanoseconds() + TimeUnit.MILLISECONDS.toNanos(backoffMs), this::fetch);
        backoffMs = Math.min(MAX_BACKOFF_MS, backoffMs * 2);
    }

    // ---- Snapshots.

    private void fetchSnapshot(NodeToController channel, SnapshotId snapshot) {
        LOG.info("fetching a metadata snapshot: offset={} bytes={}", snapshot.getIndex(), snapshot.getSize());
        chunk(channel, snapshot, 0);
    }

    private void chunk(NodeToController channel, SnapshotId snapshot, long position) {
        FetchSnapshotRequest request = FetchSnapshotRequest.newBuilder()
                .setClusterId(MetadataRecords.id(clusterId))
                .setSnapshot(snapshot)
                .setPosition(position)
                .setMaxBytes(SNAPSHOT_CHUNK)
                .build();
        channel.fetchSnapshot(request)
                .whenComplete((response, failure) ->
                        enqueue(() -> chunkFetched(channel, snapshot, position, response, failure)));
    }

    private void chunkFetched(
            NodeToController channel,
            SnapshotId snapshot,
            long position,
            @Nullable FetchSnapshotResponse response,
            @Nullable Throwable failure) {
        try {
            if (failure != null || response == null || response.getErrorCode() != 0 || closed) {
                download.discard();
                retry(
                        channel,
                        "the snapshot transfer was interrupted: "
                                + (response == null ? String.valueOf(failure) : response.getErrorMessage()));
                return;
            }
            download.add(response.getData(), position == 0);
            long next = position + response.getData().size();
            if (next < snapshot.getSize()) {
                if (next == position) {
                    throw new IOException("the snapshot ends at " + next + " of " + snapshot.getSize() + " bytes");
                }
                chunk(channel, snapshot, next);
                return;
            }
            load();
            download.discard();
            fetch();
        } catch (IOException e) {
            download.failed();
            if (e instanceof NewerFormatException newer && newer.what().equals(MoldauVersion.FEATURE)) {
                // Every controller has that level, and will keep it.
                throw new InvariantViolation("This node is too old for its cluster. " + e.getMessage());
            }
            retry(channel, "the snapshot cannot be used: " + e.getMessage());
        }
    }

    private void load() throws IOException {
        try (var in = download.open()) {
            ImageReader.Loaded loaded = ImageReader.read(in);
            loader.snapshot(loaded.image());
            if (!loaded.image().history().recovery().isNone()
                    && !lastLoaded.incarnation().equals(loaded.image().cluster().incarnation())) {
                lastLoaded = MetadataPosition.ofRecovery(loaded.image());
            }
            lastTerm = loaded.term();
            nextIndex = loaded.index() + 1;
        }
    }

    @Override
    public void close() {
        enqueue(() -> closed = true);
        loop.close();
        if (!caughtUp.isDone()) {
            caughtUp.completeExceptionally(new IllegalStateException("closed"));
        }
    }
}
