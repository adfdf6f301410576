package io.moldau.metadata.quorum.ratis;

import io.moldau.common.FaultHandler;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.time.Time;
import io.moldau.metadata.quorum.AppliedMetadata;
import io.moldau.metadata.quorum.QuorumMetrics;
import io.moldau.metadata.quorum.Voter;
import io.moldau.metadata.quorum.admission.Admission;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What the parts of a [RatisQuorum] that change its state have in common.
///
/// @param maintenance the one thread on which the log is opened and closed after the start
record QuorumParts(
        RatisQuorumConfig config,
        QuorumDirectory directory,
        RaftMember member,
        Admission admission,
        AppliedMetadata applied,
        ScheduledExecutorService maintenance,
        VoterDiskProbe disk,
        Time time,
        Hazards hazards,
        QuorumMetrics metrics,
        FaultHandler faults) {

    private static final Logger LOG = LoggerFactory.getLogger(RatisQuorum.class);

    void inMaintenance(Runnable task) {
        try {
            maintenance.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("the quorum is closing", e);
        }
    }

    /// Empty in a dynamic quorum.
    List<Voter> fixedVoters() {
        return config.fixed() ? config.voters() : List.of();
    }
}
