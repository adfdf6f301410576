package io.moldau.log;

import io.moldau.common.ApiException;
import io.moldau.common.OffsetAndEpoch;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.append.AppendRules;
import io.moldau.log.epoch.LeaderEpochHistory;
import io.moldau.log.producer.ActiveProducer;
import io.moldau.log.producer.IdleBytes;
import io.moldau.log.producer.Rename;
import io.moldau.log.producer.TransactionTerms;
import io.moldau.log.producer.VerificationGuard;
import io.moldau.log.recovery.LogLoader;
import io.moldau.log.scrub.Damage;
import io.moldau.log.scrub.ReadGuard;
import io.moldau.log.scrub.ScrubbedLog;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.space.DirectorySpace;
import io.moldau.log.storage.OutOfDescriptorsException;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// One partition's log: appends, reads, rolls, truncates and deletes, in Kafka's files.
///
/// This is what others see of a log. [LogContent] has its state and its lock, [LogHome] the place on disk; each
/// kind of work has a class of its own: [LeaderAppender], [FollowerAppender], [LogReader], [LogTruncation],
/// [LogRetention], [SegmentReplacement], [LogSaver], [LogClosing].
///
/// One lock is held by whatever changes the log; in a node only the partition's mailbox and the upkeep call such
/// methods, so nobody waits for it on the way of a produce request. Reads take no lock: they work on the state
/// that the last change published. Files are opened on first use; until then [#view] answers from what the
/// directory remembers.
///
/// Every method throws [io.moldau.log.storage.StorageException] if the disk fails; the log's directory is offline from
/// then on.
public final class PartitionLog implements ScrubbedLog {

    /// Its records are deleted because later snapshots replace them, which a power loss must not take afterwards.
    private static final String PRUNED_TOPIC = "__share_group_state";

    private final LogEnvironment environment;
    private final LogSettings settings;
    private final LogFlush flush;
    private final LogHome home;
    private final LogEpochs epochs;
    private final LogProducers producers;
    private final LogContent content;
    private final DoomedSegments doomed;

    private final ReadGuard guard = new ReadGuard();
    private final LogReader reader;
    private final LogSaver saver;
    private final ActiveSegment activeSegment;
    private final LogRetention retention;

    private volatile boolean outdated;

    // Made by the first append: a node may have a hundred thousand logs, of which few are written to. Should two
    // threads make one each, either will do: it remembers nothing from one append to the next.
    private @Nullable LeaderAppender leaderAppender;
    private @Nullable FollowerAppender followerAppender;

    /// @param logDir the log directory; the partition's own directory is made in it by the first append
    /// @param summary what is known of it, null for a partition that has no directory yet
    public PartitionLog(
            TopicIdPartition partition,
            Path logDir,
            LogConfig config,
            LogEnvironment environment,
            LogJournal journal,
            @Nullable LogSummary summary) {
        this.environment = environment;
        settings = new LogSettings(config, environment.random());
        flush = new LogFlush(environment, summary == null ? 0 : summary.recoveryPoint());
        home = new LogHome(this, partition, logDir, journal, environment.storage(), flush, summary != null);
        epochs = new LogEpochs(home);
        producers = new LogProducers(home, environment);
        content = new LogContent(home, settings, epochs, producers, flush, environment, summary);
        doomed = new DoomedSegments(home, producers, settings, environment);
        reader = new LogReader(home, content, epochs, guard, environment);
        saver = new LogSaver(home, content, settings, epochs, producers, flush, environment);
        activeSegment = new ActiveSegment(home, content, settings, producers, environment);
        retention = new LogRetention(home, content, settings, saver, guard, activeSegment, doomed, environment);
    }

    private LeaderAppender leaderAppender() {
        var appender = leaderAppender;
        if (appender == null) {
            appender = new LeaderAppender(home, content, settings, producers, activeSegment, writer());
            leaderAppender = appender;
        }
        return appender;
    }

    private FollowerAppender followerAppender() {
        var appender = followerAppender;
        if (appender == null) {
            appender = new FollowerAppender(home, content, activeSegment, writer(), truncation(), environment);
            followerAppender = appender;
        }
        return appender;
    }

    private BatchWriter writer() {
        return new BatchWriter(home, content, settings, epochs, producers, saver, environment);
    }

    // What is needed seldom is made when it is needed.

    private LogTruncation truncation() {
        return new LogTruncation(home, content, epochs, producers, flush, guard, doomed, environment);
    }

    private SegmentReplacement replacement() {
        return new SegmentReplacement(home, content, epochs, producers, flush, guard, doomed, saver, environment);
    }

    private LogClosing closing() {
        return new LogClosing(home, content, epochs, producers, flush, doomed, saver);
    }

    // ---- what it is

    @Override
    public TopicPartition topicPartition() {
        return home.topicPartition();
    }

    @Override
    public Uuid topicId() {
        return home.topicId();
    }

    /// The log directory (not the partition's own) it lives in.
    public Path logDir() {
        return home.place().logDir();
    }

    /// The partition's own directory; it exists from the first append on.
    public Path directory() {
        return home.directory();
    }

    public LogConfig config() {
        return settings.config();
    }

    /// What the topic demands of batches now.
    public AppendRules appendRules() {
        return settings.rules();
    }

    /// The node's memory for reading records.
    public RecordMemory recordMemory() {
        return environment.recordMemory();
    }

    /// From now on appends do not fsync for `flush.messages`: the caller does, by [#flushRecords] on a thread that
    /// may wait.
    public void deferFlushes() {
        settings.deferFlushes();
    }

    public void updateConfig(LogConfig newConfig) {
        content.lock();
        try {
            settings.update(newConfig);
            environment.watchList().add(topicPartition());
        } finally {
            content.unlock();
        }
    }

    /// Gives a log that was found without a topic id that of its partition. Waits for the disk.
    public void assignTopicId(Uuid topicId) {
        content.lock();
        try {
            // First, so that files that are refused stay as they are.
            content.ensureOpen();
            home.assignTopicId(topicId);
        } catch (IOException e) {
            throw home.unlessFull(e);
        } finally {
            content.unlock();
        }
    }

    /// The log's offsets. Opens the files only if a crash left them in doubt.
    public LogView view() {
        return content.view();
    }

    public long logStartOffset() {
        return view().logStartOffset();
    }

    public long logEndOffset() {
        return view().logEndOffset();
    }

    /// Of how many files of records the log consists.
    public int segmentCount() {
        return content.state().segments().length;
    }

    // ---- opening

    /// Opens the files, if that has not happened. Useful ahead of the first use, to do it on another thread.
    public void open() {
        content.opened();
    }

    /// Why the log cannot be opened, with what to do about it; null if it could be, or nobody has tried.
    public @Nullable String refusal() {
        return content.refusal();
    }

    /// The file whose read error is the cause of the [#refusal]; null for any other cause.
    public @Nullable Path unreadableFile() {
        return content.unreadableFile();
    }

    /// Whether the cause of its [#refusal] can end while the process runs: a read error, or a lack of disk space.
    public boolean awaitsRetry() {
        return content.awaitsRetry();
    }

    /// Whether it [#awaitsRetry], or has been opened since it did.
    public boolean wasUnreadable() {
        return content.wasUnreadable();
    }

    /// Opens a log that [#awaitsRetry] if the cause has ended, and no segment was changed. Waits for the disk.
    public void retryOpen() {
        content.retryOpen();
    }

    /// Whether it cannot be opened, but was closed cleanly and its files have no record after the end in [#view].
    public boolean isRefusedWithKnownEnd() {
        return content.isRefusedWithKnownEnd();
    }

    /// Whether it differs from the other replicas in dropped tombstones, in the state of its transactions or in
    /// uncommitted records that it cannot read, so that it must be copied again.
    public boolean isOutdated() {
        return outdated || producers.hasMissedTransaction();
    }

    public void setOutdated(boolean isOutdated) {
        outdated = isOutdated;
        environment.watchList().add(topicPartition());
    }

    /// Whether it is flushed by time, has files to delete, is damaged, outdated or cannot be opened.
    public boolean needsWatching() {
        return config().flushMs() != Long.MAX_VALUE
                || !doomed.isEmpty()
                || !damages().isEmpty()
                || isOutdated()
                || producers.hasUnreportedRange()
                || refusal() != null;
    }

    /// Reads a range that the replay of producer state has skipped, which adds it to [#damages]. Until its repair, a
    /// transaction may be missing from that state, so it cannot wait for a scrub.
    ///
    /// @throws ApiException as a read of corrupt records does
    public void reportSkippedRange() {
        long offset = producers.takeUnreportedRange();
        if (offset >= 0
                && readVerified(Math.max(offset, view().localLogStartOffset()), 1)
                        instanceof ReadOutcome.Slice(var records)) {
            records.release();
        }
    }

    /// Whether anything was ever written.
    public boolean hasFiles() {
        return home.hasDirectory();
    }

    /// Whether the files need a check before the log may be used.
    public boolean isInDoubt() {
        return !content.isKnown();
    }

    /// About how much has to be read to check a log that is in doubt, by the sizes of its files.
    public long bytesInDoubt() {
        try {
            int soundBytes = content.state().activeSize();
            return LogLoader.bytesToCheck(environment.storage(), home.directory(), content.opening(), soundBytes);
        } catch (OutOfDescriptorsException e) {
            // Only the order of recovery and its progress depend on this.
            return 0;
        } catch (IOException e) {
            throw home.failed(e);
        }
    }

    // ---- the disk

    /// See [LogHome#readFailed].
    RuntimeException readFailed(IOException e) {
        return home.readFailed(e);
    }

    /// Has the segment repaired.
    void reportCorruptSegment(Damage damage) {
        reader.reportCorruptSegment(damage);
    }

    /// How much room there is where the log lives.
    public DirectorySpace space() {
        return home.space();
    }

    /// Throws if the log's directory is offline.
    public void checkOnline() {
        home.checkOnline();
    }

    // ---- appending

    /// Appends batches that need no word of a transaction coordinator.
    public AppendOutcome appendAsLeader(ByteBuffer records, int leaderEpoch, AppendOrigin origin, long nowMs) {
        return appendAsLeader(records, leaderEpoch, origin, TransactionTerms.NONE, nowMs);
    }

    /// Appends what a client, or a coordinator of this node, hands to the leader. Base offset and leader epoch
    /// are stamped in the given buffer, whose position and limit stay as they are.
    ///
    /// @param leaderEpoch of this leader
    /// @param nowMs the wall clock, for timestamps
    public AppendOutcome appendAsLeader(
            ByteBuffer records, int leaderEpoch, AppendOrigin origin, TransactionTerms transaction, long nowMs) {
        return leaderAppender().append(records, leaderEpoch, origin, transaction, nowMs);
    }

    /// [#appendAsFollower(ByteBuffer, int)] for batches of any leader epoch.
    public int appendAsFollower(ByteBuffer records) {
        return appendAsFollower(records, Integer.MAX_VALUE);
    }

    /// Appends batches fetched from the leader, as they are. What follows the last whole batch is
    /// left out, and so is everything from the first batch of a later leader epoch on: the log was
    /// asked of the leader of this one. Returns how many of the bytes were appended.
    public int appendAsFollower(ByteBuffer records, int leaderEpoch) {
        return followerAppender().append(records, leaderEpoch, true);
    }

    /// As [#appendAsFollower(ByteBuffer, int)], but stops at a gap that a corrupt base offset could explain. The next
    /// fetch then begins in that gap, which makes the leader verify it.
    public int appendFetched(ByteBuffer records, int leaderEpoch) {
        return followerAppender().append(records, leaderEpoch, false);
    }

    /// Begins a new segment now, unless the active one is empty.
    public void roll() {
        content.lock();
        try {
            content.ensureOpen();
            activeSegment.rollWritten();
        } catch (IOException e) {
            throw home.unlessFull(e);
        } finally {
            content.unlock();
        }
    }

    // ---- reading

    /// Finds the bytes to send for a fetch. Takes no lock.
    ///
    /// @param maxBytes how much is wanted
    /// @param upToOffset exclusive: the high watermark or the last stable offset for a consumer
    /// @param atLeastOneBatch whether the first batch is returned whole even if it is larger than `maxBytes`;
    ///     else nothing is returned then
    public ReadOutcome read(long offset, int maxBytes, long upToOffset, boolean atLeastOneBatch) {
        return reader.read(offset, maxBytes, upToOffset, atLeastOneBatch, false, false);
    }

    /// As [#read], but skips the empty batches that compaction left at the offset, unless they reach `upToOffset`.
    public ReadOutcome readSkippingEmpty(long offset, int maxBytes, long upToOffset, boolean atLeastOneBatch) {
        return reader.read(offset, maxBytes, upToOffset, atLeastOneBatch, true, false);
    }

    /// As [#read] to the end of the log, but also verifies what this process wrote or checked lately. Corrupt batches
    /// are then listed by [#damages], and repaired.
    ///
    /// @throws ApiException if the first batch is corrupt
    public ReadOutcome readVerified(long offset, int maxBytes) {
        return readVerified(offset, maxBytes, Long.MAX_VALUE, true);
    }

    /// The same with the limits of [#read].
    public ReadOutcome readVerified(long offset, int maxBytes, long upToOffset, boolean atLeastOneBatch) {
        return reader.read(offset, maxBytes, upToOffset, atLeastOneBatch, false, true);
    }

    /// Whether the log continues at that offset after so many bytes of a slice. That confirms the base offset of the
    /// batch that ends there, which no checksum covers.
    public boolean continuesAt(LogSlice slice, int bytes, long offset) throws IOException {
        return reader.continuesAt(slice, bytes, offset);
    }

    /// How far the batches show that a leader epoch reached; less than `end` if a gap lies before that ([EpochEnds]).
    ///
    /// @param end from [#endOffsetForEpoch]
    public long provenEndOfEpoch(int epoch, long end) {
        return reader.provenEndOfEpoch(epoch, end);
    }

    /// Whether compaction has left no batch from `offset` to `end`, exclusive. False if a header there is corrupt.
    public boolean isGap(long offset, long end) {
        return reader.provenEndOfEpoch(RecordBatch.NO_PARTITION_LEADER_EPOCH, end) <= offset;
    }

    /// The aborted transactions with records from `fromOffset` to `upToOffset`, exclusive.
    public List<AbortedTransaction> abortedTransactions(long fromOffset, long upToOffset) {
        return reader.abortedTransactions(fromOffset, upToOffset);
    }

    /// The aborted transactions with records in a slice that was read between these offsets, and few others.
    public List<AbortedTransaction> abortedTransactions(LogSlice slice, long fromOffset, long upToOffset) {
        return reader.abortedTransactions(slice, fromOffset, upToOffset);
    }

    /// The first record whose time is at or behind `timestamp`, exact also inside a compressed batch; null if
    /// there is none below `upToOffset`.
    ///
    /// @throws ApiException if records are damaged among which it may be
    public @Nullable TimestampAndOffset offsetForTimestamp(long timestamp, long upToOffset) {
        return reader.offsetForTimestamp(timestamp, upToOffset);
    }

    /// The timestamp of the first record at or behind `offset`, -1 if there is none below `upToOffset`. Reads the disk.
    public long timestampAt(long offset, long upToOffset) {
        return reader.timestampAt(offset, upToOffset);
    }

    /// The first record with the greatest timestamp in the log, null if no record has one.
    public @Nullable TimestampAndOffset maxTimestamp() {
        return reader.maxTimestamp();
    }

    @Override
    public void damaged(SegmentSet seen, LogSegment segment, List<Damage> found) {
        // Only compaction reads deleted records too.
        long start = config().compact() ? seen.localLogStartOffset() : -1;
        List<Damage> ranges = found.stream()
                .map(it -> it.toOffset() <= start ? Damage.ofDeletedRecords(it.segment(), it.what()) : it)
                .toList();
        reader.damaged(seen.truncations(), segment, ranges);
    }

    /// That range is not corrupt as it was recorded. Readers verify it again.
    public void forgetDamage(Damage damage) {
        reader.forget(damage);
    }

    /// Whether nobody was found who has damaged records sound.
    public void hopeless(Damage damage, boolean isHopeless) {
        reader.hopeless(damage, isHopeless);
    }

    /// What is known to be damaged in the log's files, and not mended yet.
    public List<Damage> damages() {
        return reader.damages();
    }

    // ---- leader epochs

    /// A leader with this epoch begins at the log's end.
    public void beginEpoch(int leaderEpoch) {
        content.beginEpoch(leaderEpoch);
    }

    /// For a leader: the topic has had its current name since `renamedEpoch`. Producers may start their sequences
    /// again there. Call it before [#beginEpoch]: only then does a log without that epoch show that its
    /// removed batches have a former name.
    ///
    /// @param deletedMs when it was deleted under its former name
    public void restartSequencesAt(int renamedEpoch, long deletedMs) {
        int latest = view().latestEpoch();
        boolean exact = latest >= 0 && latest < renamedEpoch;
        leaderAppender()
                .renamed(() -> new Rename(
                        endOffsetForEpoch(renamedEpoch - 1).offset(),
                        exact ? 0 : view().localLogStartOffset(),
                        deletedMs));
    }

    /// Writes an epoch without records to the epoch file, for a replica whose records are committed in it. Nothing
    /// else shows that this log replaced those of the leaders in between. Does nothing if there can have been none,
    /// and does not wait for an fsync.
    public void saveLedEpoch(int leaderEpoch) {
        content.saveLedEpoch(leaderEpoch);
    }

    /// Whether a power cut can still undo [#saveLedEpoch]. Any flush ends that.
    public boolean isLedEpochUnflushed() {
        return flush.awaitsEpochs();
    }

    /// The epoch by which an election ranks this log: the latest in it, or a later one whose leader began
    /// with the same records. -1 if there is none.
    public int electionEpoch() {
        return Math.max(view().latestEpoch(), epochs.ledEpoch());
    }

    /// Reads the epoch checkpoint of a log that is not loaded, for [#recordEpochs]. Loads the log only if that
    /// file cannot be trusted.
    public void preloadEpochs() {
        content.preloadEpochs();
    }

    /// Whether the log is loaded, has no records, or [#preloadEpochs] has succeeded.
    public boolean knowsRecordEpochs() {
        return content.knowsRecordEpochs();
    }

    /// The epochs that have records. Reads no file, and so is empty unless [#knowsRecordEpochs].
    public LeaderEpochHistory recordEpochs() {
        var state = content.state();
        return (state.open() ? epochs.history() : epochs.preloaded())
                .truncateFromEnd(state.view().logEndOffset());
    }

    /// The latest of [#recordEpochs].
    public OptionalInt lastRecordEpoch() {
        int epoch = recordEpochs().latestEpoch();
        return epoch < 0 ? OptionalInt.empty() : OptionalInt.of(epoch);
    }

    /// Where an epoch ends, as OffsetForLeaderEpoch asks; [LeaderEpochHistory#UNDEFINED] if the log cannot know.
    public OffsetAndEpoch endOffsetForEpoch(int epoch) {
        var current = content.opened();
        return epochs.history().endOffsetFor(epoch, current.view().logEndOffset());
    }

    /// The leader epoch an offset was written in, -1 if that is not known.
    public int epochForOffset(long offset) {
        return leaderEpochs().epochForOffset(offset);
    }

    public LeaderEpochHistory leaderEpochs() {
        content.opened();
        return epochs.history();
    }

    // ---- producers

    /// Says that the transaction coordinator is going to be asked about a transaction of the producer; null if that is
    /// not needed, because the transaction is open here.
    ///
    /// @param sequence the first one of the batch that is to come, -1 if it has none
    /// @throws ApiException if the log has seen a later epoch of the producer
    public @Nullable VerificationGuard beginVerification(
            long producerId, short epoch, int sequence, TransactionTerms transaction, long nowMs) {
        return leaderAppender().beginVerification(producerId, epoch, sequence, transaction, nowMs);
    }

    /// How many producers the log remembers, 0 before its files are open.
    public int producerCount() {
        return producers.count();
    }

    /// False if the log remembers nothing of the producer, or only batches under a former name of the topic.
    /// Opens the log's files, as an append does.
    public boolean mayKnowProducer(long producerId) {
        return leaderAppender().mayKnowProducer(producerId);
    }

    /// How many transactions are open in it.
    public int openTransactions() {
        return producers.openTransactions();
    }

    public List<ActiveProducer> activeProducers() {
        content.opened();
        content.lock();
        try {
            return producers.states().activeProducers();
        } finally {
            content.unlock();
        }
    }

    /// Memory is short: has the producers keep fewer batches, and adds those that could be evicted.
    public void shrinkProducers(IdleBytes idle, long nowMs) {
        if (producers.count() == 0 || !content.lockUnlessBusy()) {
            return;
        }
        try {
            producers.states().shrink();
            producers.noteCount();
            producers.states().addIdle(idle, nowMs);
        } finally {
            content.unlock();
        }
    }

    /// Forgets producers that have been idle for at least that long and have no open transaction.
    ///
    /// @return how many
    public int evictProducers(long nowMs, long idleMs) {
        if (!producers.takesMemory() || !content.lockUnlessBusy()) {
            return 0;
        }
        try {
            return producers.evictIdle(nowMs, idleMs);
        } finally {
            content.unlock();
        }
    }

    /// Forgets producers that have been silent for `producer.id.expiration.ms`.
    public void expireProducers(long nowMs) {
        if (!content.state().open()) {
            return;
        }
        content.lock();
        try {
            producers.removeExpired(nowMs);
        } finally {
            content.unlock();
        }
    }

    // ---- high watermark

    public long highWatermark() {
        view();
        return content.highWatermark();
    }

    /// The same without opening the files, so also of a log that cannot be opened. It can be lower after a crash.
    public long lastKnownHighWatermark() {
        return content.highWatermark();
    }

    /// Takes note of the high watermark: for the checkpoint file, and because nothing at or behind it may be
    /// deleted.
    public void setHighWatermark(long offset) {
        content.setHighWatermark(offset);
    }

    /// What a consumer that wants only committed records may read up to, exclusive.
    public long lastStableOffset() {
        return view().lastStableOffset(content.highWatermark());
    }

    // ---- truncating

    /// Cuts the log so that it ends at `offset`, or before the batch that holds it, or where the last batch before it
    /// ends. Leader epochs that begin there or behind are forgotten, also where the log itself is short enough.
    public void truncateTo(long offset) {
        truncation().truncateTo(offset);
    }

    /// Throws everything away; the log is empty and begins at `offset`.
    public void truncateFullyAndStartAt(long offset) {
        truncation().truncateFullyAndStartAt(offset);
    }

    /// [#truncateFullyAndStartAt(long)] for a log whose earlier records are in tiered storage.
    ///
    /// @param producerSnapshot the producer states at `offset`; empty if they are unknown
    public void truncateFullyAndStartAt(long offset, byte[] producerSnapshot) {
        truncation().truncateFullyAndStartAt(offset, producerSnapshot);
    }

    /// Makes everything below `offset` unreadable, as DeleteRecords asks. Durable on return: the records never
    /// come back, whatever happens next. Segments that hold nothing else go with the next retention.
    ///
    /// @throws ApiException `OFFSET_OUT_OF_RANGE` behind the high watermark
    public void advanceLogStartOffset(long offset) {
        // A power loss could otherwise leave torn batches before live ones, where they hide those from every reader
        // that begins at the start of the segment. It could also take the producer snapshot at that offset.
        if (flush.flushedUpTo() <= offset || topicPartition().topic().equals(PRUNED_TOPIC)) {
            saver.flushRecords();
        }
        truncation().advanceLogStart(offset);
    }

    // ---- retention

    /// Lets go of the segments that are too old, too many or below the log start. Nobody reads them
    /// from now on; their files go with [#deleteDoomedFiles]. One caller at a time. Looks at the files
    /// without the append lock, and holds it for no file but that of a new active segment.
    ///
    /// @return how many
    public int deleteOldSegments(long nowMs) {
        return deleteOldSegments(nowMs, RemovalGate.OPEN);
    }

    /// As [#deleteOldSegments(long)], as far as the gate permits. Segments below the log start need no permission.
    public int deleteOldSegments(long nowMs, RemovalGate gate) {
        return retention.deleteOldSegments(nowMs, end -> gate.permittedEnd(this, RemovalGate.Kind.RETENTION, end));
    }

    /// What keeps old segments, as the last [#deleteOldSegments] found; null if nothing does.
    public @Nullable HeldRetention heldRetention() {
        return retention.held();
    }

    @Override
    public boolean mayHaveGaps() {
        return home.mayHaveGaps();
    }

    /// Whether [#deleteDoomedFiles] has something to do.
    public boolean hasDoomedFiles(long nowMs) {
        return doomed.hasWork(nowMs);
    }

    /// Whether files are there that should have been deleted before that time.
    public boolean hasOverdueFiles(long sinceMs) {
        return doomed.isOverdue(sinceMs);
    }

    /// How many bytes the log has let go of whose files are still there.
    public long doomedBytes() {
        return doomed.bytes();
    }

    /// [#deleteDoomedFiles(long, BooleanSupplier)] as long as it takes.
    public void deleteDoomedFiles(long nowMs) {
        deleteDoomedFiles(nowMs, () -> true);
    }

    /// Renames the files of segments the log has let go of, and deletes those whose delay is over. Takes no lock of the
    /// log's: appends go on meanwhile.
    ///
    /// @param mayGoOn asked before each segment
    public void deleteDoomedFiles(long nowMs, BooleanSupplier mayGoOn) {
        try {
            doomed.work(nowMs, mayGoOn);
        } catch (IOException e) {
            throw home.unlessFull(e);
        }
    }

    // ---- compaction

    /// Up to where the log has been compacted, -1 if it never was.
    public long cleanedUpTo() {
        return home.cleanedUpTo();
    }

    @Override
    public @Nullable SegmentSet pinSegments() {
        return replacement().pinSegments();
    }

    @Override
    public LogSegment createCleaned(long baseOffset) throws IOException {
        return replacement().createCleaned(baseOffset);
    }

    @Override
    public boolean replace(SegmentSet seen, List<LogSegment> old, LogSegment cleaned) {
        return replacement().replace(seen.truncations(), old, cleaned);
    }

    /// As [#replace(SegmentSet, List, LogSegment)] for a repair.
    ///
    /// @param restored the leader epochs of the batches from another replica, which may have compacted less
    public boolean replaceRepaired(SegmentSet seen, LogSegment old, LogSegment repaired, LeaderEpochHistory restored) {
        return replacement().replaceRepaired(seen.truncations(), old, repaired, restored);
    }

    @Override
    public boolean hasChangedSince(SegmentSet seen) {
        return replacement().hasChangedSince(seen.truncations());
    }

    /// Takes note of a finished compaction, unless the log has been cut or deleted since.
    public void cleaned(SegmentSet seen, long upTo) {
        replacement().cleaned(seen.truncations(), upTo);
    }

    /// Tombstones and transaction markers below this offset may have been dropped, here or by the replica that this log
    /// was copied from. A log that ends below it cannot be continued from this one. 0 until the files are open.
    public long expiredBelow() {
        return home.expiredBelow();
    }

    /// To be called before such records go missing. Durable on return.
    public void raiseExpiredBelow(long offset) {
        content.lock();
        try {
            content.ensureOpen();
            home.raiseExpiredBelow(offset);
        } catch (IOException e) {
            throw home.unlessFull(e);
        } finally {
            content.unlock();
        }
    }

    /// @deprecated use [#pinSegments]
    @Deprecated
    public @Nullable CleaningView viewForCleaning() {
        return replacement().viewForCleaning();
    }

    /// @deprecated use [#replace(SegmentSet, List, LogSegment)]
    @Deprecated
    public boolean replace(CleaningView seen, List<LogSegment> old, LogSegment cleaned) {
        return replacement().replace(seen.truncations(), old, cleaned);
    }

    /// @deprecated use [#hasChangedSince(SegmentSet)]
    @Deprecated
    public boolean hasChangedSince(CleaningView seen) {
        return replacement().hasChangedSince(seen.truncations());
    }

    /// @deprecated use [#cleaned(SegmentSet, long)]
    @Deprecated
    public void cleaned(CleaningView seen, long upTo) {
        replacement().cleaned(seen.truncations(), upTo);
    }

    /// @deprecated use [#damaged(SegmentSet, LogSegment, List)]
    @Deprecated
    public void damaged(CleaningView seen, LogSegment segment, List<Damage> found) {
        reader.damaged(seen.truncations(), segment, found);
    }

    // ---- moving to another log directory

    /// What a log leaves behind when it moves.
    ///
    /// @param segments who still reads them may go on; to be released
    public record Vacated(Path directory, LogJournal journal, List<LogSegment> segments) {}

    /// The log's files as [FutureLog] copies them. Null if the log is gone. To be closed.
    @Nullable
    SegmentSet pinForMoving() {
        return replacement().pinForMoving();
    }

    /// Goes on with the copy's files, in its directory. Records, offsets and everything else stay
    /// what they are; for compactions and flushes that are under way it is as if the log had been
    /// cut.
    ///
    /// @return null if the copy is not ready
    @Nullable
    Vacated moveTo(FutureLog copy) {
        synchronized (content.startLock) {
            return replacement().moveTo(copy);
        }
    }

    // ---- flushing and saving

    /// Whether `flush.ms` has passed since the last flush, with something to flush.
    public boolean flushIsDue(long nowMs) {
        return saver.isDue(nowMs);
    }

    /// Below this offset the records survive a power cut. Never below the recovery point.
    public long flushedUpTo() {
        view();
        return flush.flushedUpTo();
    }

    /// Makes everything that is in the log now durable, and moves the recovery point. Appends go on meanwhile.
    public void flush() {
        saver.flush();
    }

    /// Makes the records that are in the log now durable, and moves [#flushedUpTo]; what can be built again from
    /// them is left for later. Appends go on meanwhile.
    public void flushRecords() {
        saver.flushRecords();
    }

    /// Moves the recovery point up to [#flushedUpTo]. Appends go on meanwhile.
    public void advanceRecoveryPoint() {
        saver.advanceRecoveryPoint();
    }

    /// Makes what lies before the active segment durable.
    public void flushInactive() {
        saver.flushInactive();
    }

    /// Takes what a summary of a log, while the log cannot change.
    public interface SummarySink {
        void accept(LogSummary summary) throws IOException;
    }

    /// Tells the sink what the directory should remember of the log now, after saving what goes with it; not if
    /// nothing has changed since the last call. The next change after it is announced to the journal again.
    ///
    /// @param owner of the directory that is to remember it; nothing happens if the log is not
    ///     there any more
    public void save(LogJournal owner, SummarySink sink) {
        saver.save(owner, sink);
    }

    // ---- the end

    /// Flushes and closes the files so that the next start finds nothing in doubt.
    ///
    /// @return what the directory should remember, null if there is nothing on disk
    public @Nullable LogSummary close() {
        synchronized (content.startLock) {
            return closing().close();
        }
    }

    /// As [#close], but a full disk does not take the directory offline.
    ///
    /// @throws ApiException if the disk is full; the caller then calls [#abandon]
    public @Nullable LogSummary closeUnlessFull() {
        synchronized (content.startLock) {
            return closing().closeUnlessFull();
        }
    }

    /// Lets go of the files without a word, as after a failure of the directory.
    public void abandon() {
        closing().abandon();
    }

    /// Renames the partition's directory after [#close] or [#abandon], for another log to take over.
    public void renameClosed(String newName) throws IOException {
        closing().renameClosed(newName);
    }

    /// Renames the partition's directory; nothing can be appended any more. The caller deletes it later.
    ///
    /// @return the new name, null if there never was a directory
    public @Nullable Path renameForDeletion(String newName) {
        synchronized (content.startLock) {
            return closing().renameForDeletion(newName);
        }
    }
}
