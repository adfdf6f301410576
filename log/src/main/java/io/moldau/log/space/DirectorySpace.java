package io.moldau.log.space;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// How much room one log directory has, and what is done about it. Thread-safe; [#refusal] is one volatile read as
/// long as there is enough.
///
/// A full volume is the one failure of a disk that ends by itself, so it takes nothing offline: writes are refused
/// in time, some room is held back for what the node itself must write, and they return when there is space.
public final class DirectorySpace {

    /// Something that writes.
    @FunctionalInterface
    public interface Step<T> {
        T run() throws IOException;
    }

    /// What is known of a directory's room.
    ///
    /// @param usableBytes free, with the reserve if that was given up; -1 if nobody has looked
    /// @param reserveHeld whether it is there; false also if only its last part is
    /// @param overBudget topics that have more than their budget on this broker
    public record State(
            SpaceLevel level, long usableBytes, long totalBytes, boolean reserveHeld, Set<String> overBudget) {
        public State {
            overBudget = Set.copyOf(overBudget);
        }

        private State with(SpaceLevel newLevel) {
            return new State(newLevel, usableBytes, totalBytes, false, overBudget);
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(DirectorySpace.class);

    private static final State UNKNOWN = new State(SpaceLevel.AMPLE, -1, -1, false, Set.of());

    /// How long a directory counts as full after the disk said so, whatever it says of its free space: a quota is
    /// not seen there.
    private static final long FULL_MS = 1_000;

    /// How long retention and the deletion of removed segments get to end a shortage before records are deleted early.
    private static final long CLEANUP_MS = 5_000;

    /// Brief shortages within this time share one pair of log lines.
    private static final long BRIEF_SHORTAGE_LOG_MS = 60_000;

    /// A controller's start preallocates 1 MiB for its log, beside smaller files.
    private static final long CONTROLLER_START_BYTES = 2 << 20;

    private final LogStorage storage;
    private final Path path;
    private final SpaceReserve reserve;
    private final boolean holdsRecords;
    private final AtomicLong essentialBytes = new AtomicLong();
    private final TemporaryBytes temporaryBytes = new TemporaryBytes();

    private volatile Set<String> heldByQueues = Set.of();
    private volatile Predicate<String> deadLetterTopics = _ -> false;

    /// Written under this object's lock.
    private volatile State state = UNKNOWN;

    /// The level without temporary copies, to which the hysteresis applies once [#isConfirmedShort]. Written under
    /// this object's lock.
    private volatile SpaceLevel confirmed = SpaceLevel.AMPLE;

    private volatile boolean deletesEarly;
    private volatile boolean cleanedUp;
    private volatile boolean shortAfterCleanup;
    private volatile boolean nearReserve;
    private volatile boolean untested;
    private volatile long timesFull;
    private volatile MarkSettings lastSettings = MarkSettings.DEFAULTS;
    private volatile int logCount;
    private volatile String deviceId = "";
    private volatile BooleanSupplier mayReserve = () -> true;
    private volatile LongSupplier temporaryOnNode = temporaryBytes::total;

    // Guarded by this.
    private boolean ranOut;
    private boolean reserveFailed;
    private SpaceLevel logged = SpaceLevel.AMPLE;
    private long loggedAtMs;
    private long shortMs;
    private long checkedAtMs;
    private long fullUntilMs = Long.MIN_VALUE;

    /// Of a log directory.
    public DirectorySpace(LogStorage storage, Path path) {
        this(storage, path, true);
    }

    private DirectorySpace(LogStorage storage, Path path, boolean holdsRecords) {
        this.storage = storage;
        this.path = path;
        this.reserve = new SpaceReserve(storage, path);
        this.holdsRecords = holdsRecords;
    }

    /// Of a directory that has the metadata log and no partitions.
    public static DirectorySpace ofMetadata(LogStorage storage, Path path) {
        return new DirectorySpace(storage, path, false);
    }

    /// Before somebody starts who cannot ask for room later: what is held back is for what the node itself must write,
    /// so it is given up where no more than that is free.
    public static void makeRoomToStart(LogStorage storage, Path path) throws IOException {
        var reserve = new SpaceReserve(storage, path);
        long held = reserve.heldBytes();
        if (held > 0 && (storage.usableBytes(path) < held || lacksSpaceToStart(storage, path))) {
            reserve.giveUp();
        }
    }

    /// As [#makeRoomToStart(LogStorage, Path)]. If that is not enough, log directories may hold space on that volume.
    public static void makeRoomToStart(LogStorage storage, Path path, List<Path> logDirs) throws IOException {
        makeRoomToStart(storage, path);
        for (Path logDir : logDirs) {
            try {
                if (new SpaceReserve(storage, logDir).heldBytes() > 0 && lacksSpaceToStart(storage, path)) {
                    makeRoomToStart(storage, logDir);
                }
            } catch (IOException e) {
                LOG.warn("Could not release the reserved disk space path={}", logDir, e);
            }
        }
    }

    private static boolean lacksSpaceToStart(LogStorage storage, Path path) throws IOException {
        return storage.usableBytes(path) < CONTROLLER_START_BYTES
                || new SpaceReserve(storage, path).lacksSpaceFor(CONTROLLER_START_BYTES);
    }

    /// Whether that is the name of a file that only reserves space.
    public static boolean isReserve(String name) {
        return name.equals(SpaceReserve.FILE_NAME) || name.equals(SpaceReserve.LAST_FILE_NAME);
    }

    public Path path() {
        return path;
    }

    public State state() {
        return state;
    }

    /// Whether partitions are here; metadata alone otherwise.
    public boolean holdsRecords() {
        return holdsRecords;
    }

    public SpaceLevel level() {
        return state.level();
    }

    /// Whether followers could reach the reserve before the next check of the disk, or a start has not tested the disk
    /// yet. Followers and coordinators may then write only what [#claimEssential] grants.
    public boolean isNearReserve() {
        return nearReserve || untested;
    }

    /// Claims space for commits and transaction markers, which may use most of the released reserve.
    public boolean claimEssential(int bytes) {
        return essentialBytes.getAndUpdate(left -> left >= bytes ? left - bytes : left) >= bytes;
    }

    /// How often the disk itself said that it is full.
    public long timesFull() {
        return timesFull;
    }

    /// Why a client's records for the topic are not taken; null if they are.
    public @Nullable String refusal(String topic) {
        State now = state;
        return switch (now.level()) {
            case AMPLE -> null;
            case SHORT -> refusalWhileShort(topic, now);
            case FULL -> !isNearReserve() && deadLetterTopics.test(topic) ? refusalWhileShort(topic, now) : full(now);
        };
    }

    private @Nullable String refusalWhileShort(String topic, State now) {
        return now.overBudget().contains(topic) ? overBudget(topic, now) : heldByQueue(topic, now);
    }

    /// These topics accept records for as long as followers do, since retention can be waiting for a dead letter.
    public void preferDeadLetters(Predicate<String> topics) {
        deadLetterTopics = topics;
    }

    /// Why a coordinator's records are rejected; null if their space is claimed.
    public @Nullable String refusalOfEssential(int bytes) {
        return !isNearReserve() || claimEssential(bytes)
                ? null
                : "Log directory '" + path + "' has only the space for its metadata and restarts left: it rejects"
                        + " offset commits and transaction markers. Delete topics or free disk space.";
    }

    /// These topics grow beyond their retention for a work queue. They reject records before all others have to.
    public void heldByQueues(Set<String> topics) {
        heldByQueues = Set.copyOf(topics);
    }

    private @Nullable String heldByQueue(String topic, State now) {
        return heldByQueues.contains(topic)
                ? "Topic '" + topic
                        + "' keeps a work queue's unfinished records beyond its retention while log directory '"
                        + path + "' is low on disk space (" + mib(now.usableBytes())
                        + " free). Run or delete the group that 'moldau doctor' names, raise the retention, or free disk space;"
                        + " writes resume automatically."
                : null;
    }

    private String overBudget(String topic, State now) {
        return "Topic '" + topic + "' is over its moldau.storage.budget.bytes while log directory '" + path
                + "' is low on disk space (" + mib(now.usableBytes())
                + " free). Delete records, lower its retention, raise the budget, or free disk space;"
                + " writes resume automatically.";
    }

    /// What is wrong for those who use the node, and what to do about it; null if nothing is.
    public @Nullable String trouble() {
        State now = state;
        if (!holdsRecords) {
            return now.level() == SpaceLevel.FULL ? metadataFull(now) : null;
        }
        return switch (now.level()) {
            case AMPLE -> null;
            case SHORT ->
                now.overBudget().isEmpty()
                        ? null
                        : "Log directory '" + path + "' is low on disk space (" + mib(now.usableBytes())
                                + " free): topics over their moldau.storage.budget.bytes reject produce requests.";
            case FULL -> full(now);
        };
    }

    private String metadataFull(State now) {
        return "The disk of the metadata log in '" + path + "' is full (" + mib(now.usableBytes())
                + " free): this controller pauses when its log cannot grow. Free disk space there.";
    }

    private String full(State now) {
        return "Log directory '" + path + "' is full (" + mib(now.usableBytes())
                + " free): it rejects produce requests. Delete records, lower the retention of its topics,"
                + " or free disk space; writes resume automatically.";
    }

    private static String mib(long bytes) {
        return bytes < 0 ? "an unknown amount" : (bytes >> 20) + " MiB";
    }

    // ---- when the disk says that it is full

    /// Runs a step that the node cannot do without and that can be done again. If the disk is full, the reserve is
    /// given up and the step is tried once more; the last part of it only if nothing else helps.
    public <T> T withRoom(Step<T> step) throws IOException {
        try {
            return step.run();
        } catch (IOException e) {
            if (!DiskException.isFull(e)) {
                throw e;
            }
            ranOut(e);
        }
        try {
            return step.run();
        } catch (IOException e) {
            if (!DiskException.isFull(e)) {
                throw e;
            }
            giveUpReserve();
            return step.run();
        }
    }

    /// Takes note that the disk is full: from now on no client writes, and the reserve is there for the others.
    ///
    /// @return what to throw
    public ApiException ranOut(IOException cause) {
        State now;
        synchronized (this) {
            ranOut = true;
            nearReserve = true;
            long reserved = marks(state.totalBytes()).reserveBytes();
            if (reserved > 0) {
                essentialBytes.accumulateAndGet(reserved / 4, Math::min);
            }
            timesFull++;
            logged = SpaceLevel.FULL;
            if (state.level() != SpaceLevel.FULL) {
                LOG.warn(
                        "The disk is full; produce requests are rejected until space is freed path={} cause=\"{}\"",
                        path,
                        cause.getMessage());
            }
            makeRoom();
            if (temporaryOnNode.getAsLong() == 0) {
                confirmed = SpaceLevel.FULL;
                deletesEarly = true;
            }
            now = state.with(SpaceLevel.FULL);
            state = now;
        }
        return new ApiException(Errors.KAFKA_STORAGE_ERROR, full(now) + " (" + cause.getMessage() + ")");
    }

    /// Leaves most of the reserved room to whoever writes next.
    public synchronized void makeRoom() {
        try {
            reserve.giveUpMost();
        } catch (IOException e) {
            LOG.warn("Could not release the reserved disk space path={}", path, e);
        }
    }

    private synchronized void giveUpReserve() {
        try {
            reserve.giveUp();
        } catch (IOException e) {
            LOG.warn("Could not release the reserved disk space path={}", path, e);
        }
    }

    // ---- looking

    /// Asks the disk how much is free, and decides. Waits for the disk.
    ///
    /// @return what it is now
    public State look(MarkSettings settings, long nowMs) {
        return look(settings, /* marksKnown= */ true, nowMs);
    }

    /// @param marksKnown false while the settings lack those that the metadata stores
    public State look(MarkSettings settings, boolean marksKnown, long nowMs) {
        lastSettings = settings;
        temporaryBytes.expire(nowMs);
        try {
            if (deviceId.isEmpty()) {
                deviceId = storage.deviceId(path);
            }
            // First, or the free space could be from before the cleanup.
            boolean afterCleanup = cleanedUp;
            long usable = storage.usableBytes(path);
            long total = storage.totalBytes(path);
            return decide(marks(total), usable, total, marksKnown, afterCleanup, nowMs);
        } catch (IOException e) {
            // Whoever writes there will be told; this is not the place to judge a disk.
            LOG.debug("Could not read the free disk space path={}", path, e);
            return state;
        }
    }

    TemporaryBytes temporaryBytes() {
        return temporaryBytes;
    }

    /// @param all a live view of the node's directories, including this one
    public void countTemporaryBytesOf(Collection<DirectorySpace> all) {
        temporaryOnNode = () -> all.stream()
                .filter(this::mayShareVolumeWith)
                .mapToLong(it -> it.temporaryBytes.total())
                .sum();
    }

    private boolean mayShareVolumeWith(DirectorySpace other) {
        return deviceId.isEmpty() || other.deviceId.isEmpty() || deviceId.equals(other.deviceId);
    }

    /// Counts all used space as temporary until then. Only for callers of the released API: a [SpaceClaim] does
    /// not hide a disk that is really full.
    public void provisionalUntil(BooleanSupplier logsAreRecovered) {
        temporaryOnNode = () -> logsAreRecovered.getAsBoolean() ? 0 : Long.MAX_VALUE;
    }

    /// Whether space is short even without temporary copies, and maintenance has had its time to end that or there is
    /// no time to wait. Only that justifies deleting records early.
    public boolean isConfirmedShort() {
        return deletesEarly;
    }

    /// Whether it [#isConfirmedShort] although its expired segments have been deleted, or have had their time for that.
    public boolean needsTrash() {
        return deletesEarly && shortAfterCleanup;
    }

    /// Retention has run during this shortage, and the files that it removed are gone.
    public void noteCleanup() {
        cleanedUp = true;
    }

    /// Whether the level is ample, or short only by its hysteresis.
    public boolean isAboveShortMark() {
        State now = state;
        return now.level() == SpaceLevel.AMPLE
                || (now.level() == SpaceLevel.SHORT
                        && now.usableBytes() >= marks(now.totalBytes()).shortBytes());
    }

    /// How much can be written before space is short; by the default limits until the first [#look].
    public long spareBytes() throws IOException {
        SpaceMarks marks = marks(storage.totalBytes(path));
        return storage.usableBytes(path) - marks.shortBytes() - marks.reserveBytes();
    }

    /// How much can be written without passing a mark, also on a disk that is short of space. Limits as in
    /// [#spareBytes].
    public long bytesToNextMark() throws IOException {
        SpaceMarks marks = marks(storage.totalBytes(path));
        long usable = storage.usableBytes(path);
        long next = usable < marks.shortBytes() ? marks.fullBytes() : marks.shortBytes();
        return usable - next - marks.reserveBytes();
    }

    /// How much followers can write before they pause. Unlimited without a full mark, since only a failed write then
    /// pauses them.
    public long bytesForReplication() throws IOException {
        SpaceMarks marks = marks(storage.totalBytes(path));
        return marks.fullBytes() == 0
                ? Long.MAX_VALUE
                : Math.max(0, storage.usableBytes(path) - marks.replicationMarginBytes());
    }

    /// Equal for directories that are known to share their free space.
    public String volume() {
        return deviceId.isEmpty() ? path.toString() : deviceId;
    }

    /// Leaves the reserve as it is while that is false. Under a quota that the free space does not show, writing the
    /// reserve takes all space for a moment, which would end a controller in its first election.
    public void reserveOnlyIf(BooleanSupplier controllerHasStarted) {
        mayReserve = controllerHasStarted;
    }

    /// Lets followers and coordinators write although the reserve is still being written.
    public void stopWaitingForReserve() {
        untested = false;
    }

    /// The number of logs in the directory, on which the space for a start depends.
    public void noteLogCount(int count) {
        logCount = count;
    }

    /// Gives a stop most of the reserve if the disk is full, and keeps what the next start needs from it. An earlier
    /// start may have released that part, and a stop can write more than any disk has left.
    public synchronized void beforeStop() {
        if (level() == SpaceLevel.FULL) {
            makeRoom();
        }
        try {
            if (level() != SpaceLevel.AMPLE) {
                SpaceMarks marks = marks(storage.totalBytes(path));
                reserve.holdLast(marks.keptForStart(reserve.fillLast(marks.wantedAtStop()), logCount));
            }
        } catch (IOException e) {
            LOG.warn("Not all space for the next start is reserved path={} cause=\"{}\"", path, e.getMessage());
        }
    }

    private SpaceMarks marks(long totalBytes) {
        MarkSettings settings = lastSettings;
        SpaceMarks marks = settings.marks(totalBytes);
        return settings.reserveBytes() < 0 ? marks.withReserveFor(logCount, totalBytes) : marks;
    }

    private synchronized State decide(
            SpaceMarks marks, long usable, long total, boolean marksKnown, boolean afterCleanup, long nowMs)
            throws IOException {
        // Further failures do not extend the wait: only the check at its end renews the limit for commits.
        if (ranOut && fullUntilMs == Long.MIN_VALUE) {
            fullUntilMs = nowMs + FULL_MS;
        } else if (nowMs >= fullUntilMs) {
            fullUntilMs = Long.MIN_VALUE;
        }
        ranOut = false;
        State before = state;
        long held = reserve.heldBytes();
        long lacking = Math.max(0, marks.reserveBytes() - held);
        long free = Math.max(0, usable - lacking);
        boolean waiting = nowMs < fullUntilMs;
        // A brief shortage ends at the mark. With hysteresis it would either last or cost the trash.
        SpaceLevel from = deletesEarly ? confirmed : SpaceLevel.AMPLE;
        SpaceLevel level = waiting ? SpaceLevel.FULL : marks.next(from, free);
        // The cluster's marks may be lower than the node's. Until they are known, only a start's own need is certain.
        long least = Math.min(marks.fullBytes(), CONTROLLER_START_BYTES);
        SpaceMarks certain = marksKnown ? marks : new SpaceMarks(least, least, 0);
        long temporary = temporaryOnNode.getAsLong();
        long freeWithoutCopies = Math.min(free, Long.MAX_VALUE - temporary) + temporary;
        SpaceLevel withoutCopies =
                waiting && confirmed == SpaceLevel.FULL ? SpaceLevel.FULL : certain.next(from, freeWithoutCopies);
        boolean reserving = mayReserve.getAsBoolean();
        // A failed attempt releases the last part too, and with a full mark of 0 a short disk can have no space at all.
        boolean fits =
                level == SpaceLevel.AMPLE || (level == SpaceLevel.SHORT && usable - lacking >= CONTROLLER_START_BYTES);
        boolean withinMargin = level == SpaceLevel.FULL && usable - lacking < marks.replicationMarginBytes();
        // Before the reserve is released, or a follower would take it.
        nearReserve |= withinMargin;
        if (usable < marks.fullBytes() / 4 && reserve.hasMore()) {
            // Somebody else fills the disk. Better now than when the metadata log is told that there is no space.
            reserve.giveUpMost();
            held = reserve.heldBytes();
        } else if (fits && held != marks.reserveBytes() && reserving) {
            held = hold(marks, lacking > 0 ? Math.clamp(usable - lacking, 0, marks.shortBytes()) / 2 : 0);
            if (ranOut || (held == 0 && before.level() == SpaceLevel.FULL)) {
                // The disk says that there is room and takes nothing: a quota, or no more inodes.
                ranOut = false;
                level = SpaceLevel.FULL;
                withoutCopies = temporaryOnNode.getAsLong() == 0 ? level : withoutCopies;
                fullUntilMs = nowMs + FULL_MS;
            }
        }
        boolean briefShortageEnded = logged == SpaceLevel.SHORT && level == SpaceLevel.AMPLE && !deletesEarly;
        if (level != logged && (!briefShortageEnded || nowMs - loggedAtMs >= BRIEF_SHORTAGE_LOG_MS)) {
            tell(logged, level, usable, total);
            logged = level;
            loggedAtMs = nowMs;
        }
        State now = new State(level, usable, total, held > 0 && reserve.hasMore(), before.overBudget());
        confirm(withoutCopies, certain, freeWithoutCopies, nowMs);
        // Logs have no retention before the metadata is loaded.
        if (level == SpaceLevel.AMPLE || !marksKnown) {
            cleanedUp = false;
            shortAfterCleanup = false;
        } else if ((afterCleanup && !waiting) || shortMs == CLEANUP_MS) {
            // The wait after a failed write says nothing about the space that the cleanup has freed.
            shortAfterCleanup = true;
        }
        state = now;
        boolean waitsForTest = !reserving && lacking > 0 && !now.reserveHeld();
        // The reported free space may then hide a quota, so it can only lower the limit.
        boolean inDoubt = waitsForTest || nowMs < fullUntilMs;
        long releasable = now.reserveHeld() ? held - held / 4 : 0;
        long margin = held > 0 ? marks.commitMarginBytes() : marks.commitMarginAfterStartBytes();
        long essential = Math.min(usable, Long.MAX_VALUE - releasable) + releasable - margin;
        essentialBytes.updateAndGet(left -> inDoubt ? Math.min(left, essential) : essential);
        nearReserve = withinMargin || nowMs < fullUntilMs;
        untested = waitsForTest;
        return now;
    }

    private void confirm(SpaceLevel level, SpaceMarks marks, long freeBytes, long nowMs) {
        // A balance, because retention can interrupt a lasting shortage for a moment every few seconds.
        long elapsedMs = Math.clamp(nowMs - checkedAtMs, 0, CLEANUP_MS);
        shortMs = Math.clamp(shortMs + (confirmed == SpaceLevel.AMPLE ? -elapsedMs : elapsedMs), 0, CLEANUP_MS);
        checkedAtMs = nowMs;
        // A purge takes seconds too, and needs most of the space between the marks.
        boolean urgent = marks.shortBytes() - freeBytes > (marks.shortBytes() - marks.fullBytes()) / 8;
        deletesEarly = switch (level) {
            case AMPLE -> false;
            case SHORT -> deletesEarly || urgent || shortMs == CLEANUP_MS;
            case FULL -> true;
        };
        confirmed = level;
    }

    /// @param freeBytes what the disk says is free beside it, at least. Under a quota that may be wrong, and the
    ///     reserve must not take the space of the controller's next election.
    private long hold(SpaceMarks marks, long freeBytes) throws IOException {
        long bytes = marks.reserveBytes();
        try {
            reserve.hold(bytes, Math.min(freeBytes, CONTROLLER_START_BYTES));
            reserveFailed = false;
            return bytes;
        } catch (IOException e) {
            if (Thread.currentThread().isInterrupted() && !DiskException.isFull(e)) {
                // The node is stopping, and may need the space. Its next start needs the last part.
                reserve.giveUpMost();
                throw e;
            }
            // First, because the attempt has taken all free space, and a failed write of the metadata log is fatal.
            try {
                long written = reserve.heldBytes();
                // Without inodes no file can be created, but existing ones still grow.
                essentialBytes.set(written == 0 ? bytes / 4 : written - marks.commitMarginBytes());
            } finally {
                reserve.giveUp();
            }
            LOG.atLevel(reserveFailed || state.level() == SpaceLevel.FULL ? Level.DEBUG : Level.WARN)
                    .log("No space could be reserved path={} cause=\"{}\"", path, e.getMessage());
            reserveFailed = true;
            // Also after a start, which does not know that the disk was full. Producers would use up the reserve.
            ranOut |= freeBytes > 0 && DiskException.isFull(e);
            return 0;
        }
    }

    private void tell(SpaceLevel before, SpaceLevel now, long usable, long total) {
        if (!holdsRecords && now != SpaceLevel.AMPLE) {
            LOG.warn(
                    "Disk space for the metadata log is low; free some before it runs out path={} usable={}"
                            + " total={}",
                    path,
                    usable,
                    total);
            return;
        }
        switch (now) {
            case AMPLE -> LOG.info("There is enough disk space again path={} usable={} total={}", path, usable, total);
            case SHORT ->
                LOG.warn(
                        "Disk space is low; topics over their budget reject produce requests path={} usable={}"
                                + " total={} before={}",
                        path,
                        usable,
                        total,
                        before);
            case FULL ->
                LOG.warn(
                        "Disk space is nearly exhausted; produce requests are rejected until space is freed"
                                + " path={} usable={} total={}",
                        path,
                        usable,
                        total);
        }
    }

    /// Names the topics that have more than their budget.
    public synchronized void overBudget(Set<String> topics) {
        State now = state;
        if (!now.overBudget().equals(topics)) {
            state = new State(now.level(), now.usableBytes(), now.totalBytes(), now.reserveHeld(), topics);
        }
    }
}
