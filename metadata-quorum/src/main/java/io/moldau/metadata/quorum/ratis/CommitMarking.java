package io.moldau.metadata.quorum.ratis;

import io.moldau.common.FaultHandler;
import io.moldau.common.FullDisk;
import java.io.IOException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the [CommitMark] up with the applied entries, and checks an opened log against it. Owned by the
/// quorum's maintenance thread.
final class CommitMarking {

    private static final Logger LOG = LoggerFactory.getLogger(RatisQuorum.class);

    private final RaftMember member;
    private final CommitMark commitMark;
    private final QuorumDirectory directory;
    private final FaultHandler faults;

    private final long machineRun = CommitMark.machineRun();

    private boolean markLagsBehind;
    /// After a start Ratis has applied only the snapshot, until it hears from a leader.
    private volatile TermIndex markedAtStart = TermIndex.INITIAL_VALUE;

    CommitMarking(RaftMember member, CommitMark commitMark, QuorumDirectory directory, FaultHandler faults) {
        this.member = member;
        this.commitMark = commitMark;
        this.directory = directory;
        this.faults = faults;
    }

    /// @return false after a fault
    boolean advance() {
        try {
            markCommitted();
            markLagsBehind = false;
        } catch (IOException e) {
            if (!FullDisk.isCauseOf(e)) {
                faults.handle("storing the commit mark of the metadata log", e);
                return false;
            }
            // The mark that is there is true as well; it guards less, and that is no reason to end.
            if (!markLagsBehind) {
                markLagsBehind = true;
                LOG.warn(
                        "the metadata disk is full: free disk space in {}; this controller pauses when its log cannot"
                                + " grow",
                        directory.path());
            }
        }
        return true;
    }

    private void markCommitted() throws IOException {
        CommitMark.Mark committed = committed();
        if (committed != null) {
            commitMark.write(committed);
        }
    }

    /// Not what was fetched from others: this log's own word.
    CommitMark.@Nullable Mark committed() {
        RatisStateMachine machine = member.stateMachine;
        @Nullable TermIndex last = machine == null ? null : machine.getLastAppliedTermIndex();
        if (last == null || last.getIndex() < markedAtStart.getIndex()) {
            last = markedAtStart;
        }
        return last.getIndex() < 0 ? null : new CommitMark.Mark((int) last.getTerm(), last.getIndex(), -1, machineRun);
    }

    /// Precedes any message of a leader.
    void opened(RaftServer.Division own) throws IOException {
        CommitMark.Mark mark = commitMark.read();
        markedAtStart = mark == null ? TermIndex.INITIAL_VALUE : TermIndex.valueOf(mark.term(), mark.index());
        if (mark == null) {
            return;
        }
        checkNothingCommittedIsLost(own, mark);
        // Removes the log's end at the last stop from the mark, since a leader may truncate below that.
        advance();
    }

    private static void checkNothingCommittedIsLost(RaftServer.Division own, CommitMark.Mark mark) throws IOException {
        RaftLog log = own.getRaftLog();
        @Nullable TermIndex last = log.getLastEntryTermIndex();
        long lastIndex = Math.max(last == null ? -1 : last.getIndex(), log.getSnapshotIndex());
        @Nullable TermIndex marked = log.getTermIndex(mark.index());
        if (lastIndex < mark.index() || (marked != null && marked.getTerm() != mark.term())) {
            throw new IOException("entry " + mark.index() + " of term " + mark.term()
                    + " was committed but is not in the log any more (the log ends at " + lastIndex
                    + "): the disk lost or corrupted it. Restore the directory, or empty it and add this node"
                    + " to the quorum again as a new voter");
        }
    }
}
