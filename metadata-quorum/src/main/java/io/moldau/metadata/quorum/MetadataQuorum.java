package io.moldau.metadata.quorum;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.record.MetadataBatch;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// One member of the group of controllers that agree on the order of the metadata log. The seam behind which Apache
/// Ratis works, or a simulation.
///
/// What it promises the controller:
///  * a batch is appended only while the term is the batch's epoch, so a batch that was computed in one epoch never
///    gets into the log in another;
///  * when [QuorumListener#onLeaderReady(int)] comes, every entry before this epoch has been applied;
///  * committed entries are never taken back.
///
/// All methods are safe for use by any thread. [#append(MetadataBatch)] is meant to be called with one batch in
/// flight.
public interface MetadataQuorum extends AutoCloseable {

    /// Joins the group. Call once.
    ///
    /// @throws IOException if the log cannot be opened, or lost committed entries
    void start(QuorumListener listener) throws IOException;

    /// Appends a batch in its epoch. Completes when it is committed and applied here, or fails with
    /// [LeadershipLostException].
    ///
    /// @throws IllegalArgumentException if the batch is larger than [#maxBatchBytes()]
    CompletableFuture<Applied> append(MetadataBatch batch);

    /// No larger batch can be appended.
    int maxBatchBytes();

    QuorumState state();

    /// What is committed and applied on this node.
    AppliedMetadata applied();

    /// Whether a recovered quorum has replaced the one that this member belongs to. It must serve nothing then.
    default boolean isSuperseded() {
        return false;
    }

    /// Whether it [is superseded][#isSuperseded()], and its log is of that incarnation or was recovered from it.
    default boolean isSuperseded(Uuid incarnation) {
        return false;
    }

    /// A node reports the incarnations that a recovery has replaced. Never blocks.
    default void superseded(List<Uuid> incarnations) {}

    /// Committed entries from `from` on that the log on disk still holds, or null if the first of them is not there
    /// any more. Reads the disk.
    @Nullable
    LogRange readLog(long from, int maxBytes) throws IOException;

    /// The term of an entry that the log still holds, or -1.
    int termAt(long index);

    SnapshotSource snapshots();

    /// Writes a snapshot of the applied metadata and lets the log forget what it covers. Completes with its index.
    CompletableFuture<Long> takeSnapshot();

    /// Hands leadership to another voter if there is one that can take it; at most `timeoutMs`.
    void resign(long timeoutMs);

    /// Whether another voter's requests reach this leader. Leading proves only the other direction.
    default boolean isReachedByVoter() {
        return true;
    }

    /// How far the voters are. Only the leader knows about others.
    default QuorumDescription describe() {
        QuorumState state = state();
        return new QuorumDescription(
                state.leaderId(), state.epoch(), applied().position().index() + 1, List.of());
    }

    /// `controller.quorum.election.timeout.ms`. Heartbeats go out four times in it.
    default int electionTimeoutMs() {
        return 1000;
    }

    /// When this node began to lead in the present term, wall clock; -1 if it does not lead or does not know.
    default long leadingSinceMs() {
        return -1;
    }

    /// Whether this controller has taken its place since its start: it waits for nothing, and has known a leader.
    default boolean hasJoined() {
        return true;
    }

    /// Why this controller cannot replace another voter yet, although it is meant to vote. Empty once it votes and
    /// has applied the committed log, and for an observer that is to stay one.
    default Optional<String> pendingVote() {
        return Optional.empty();
    }

    /// Whether it has joined without a [#pendingVote] at some time since its start, or a hazard has said why not.
    default boolean hasStartEnded() {
        return true;
    }

    /// What the library below tells of itself.
    default OwnMetrics ownMetrics() {
        return OwnMetrics.NONE;
    }

    /// The metadata of Apache Kafka that an empty quorum is to begin with; null for a new cluster.
    default @Nullable MetadataImage adoptedImage() {
        return null;
    }

    /// The highest level of `moldau.version` that all controllers which found this cluster support.
    default int foundingLevel() {
        return MoldauVersion.LATEST.level();
    }

    /// Asks the processes that run at these addresses now for the highest level of `moldau.version` that they
    /// support. Completes within seconds and never fails; a controller that does not respond has no entry.
    ///
    /// @param controllers other than this one, voters or not; one may be listed with several addresses
    default CompletableFuture<Map<Integer, Integer>> highestLevels(List<Voter> controllers) {
        var levels = new HashMap<Integer, Integer>();
        controllers.forEach(controller -> levels.put(controller.nodeId(), (int) MoldauVersion.LATEST.level()));
        return CompletableFuture.completedFuture(levels);
    }

    /// Whether this controller runs with `controller.quorum.voters`.
    default boolean hasFixedVoters() {
        return true;
    }

    /// Makes a controller a voter, once it has the log. It must run and be reachable. Asked of the leader.
    ///
    /// Completes when the change is committed. Fails with [ApiException]: NOT_CONTROLLER, DUPLICATE_VOTER,
    /// UNSUPPORTED_VERSION if the voters are fixed by configuration, REQUEST_TIMED_OUT if the controller does not
    /// answer or catch up, or another change is under way, INVALID_REQUEST if no majority of the voters keeps up.
    default CompletableFuture<Void> addVoter(Voter voter, long timeoutMs) {
        return CompletableFuture.failedFuture(fixedVoters());
    }

    /// Removes a voter. Fails like [#addVoter], with VOTER_NOT_FOUND, and with INVALID_REQUEST if no
    /// majority of the remaining voters keeps up. A leader that is to go hands leadership over
    /// and answers NOT_CONTROLLER: the next one is to be asked.
    default CompletableFuture<Void> removeVoter(int nodeId, Uuid directoryId, long timeoutMs) {
        return CompletableFuture.failedFuture(fixedVoters());
    }

    private static ApiException fixedVoters() {
        return new ApiException(Errors.UNSUPPORTED_VERSION, "The voters of this quorum cannot be changed.");
    }

    @Override
    void close();
}
