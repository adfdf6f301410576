package io.moldau.metadata.controller.op;

import io.moldau.common.Uuid;
import io.moldau.common.WriteCounts;
import io.moldau.metadata.controller.op.PreviousRun.End;
import io.moldau.metadata.controller.op.PreviousRun.Replica;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.RunProgress;
import io.moldau.metadata.message.LogDirEvidence;
import io.moldau.metadata.message.RegisterBrokerRequest;
import io.moldau.metadata.message.RunEvidence;
import io.moldau.metadata.record.MetadataRecords;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// How the previous process left each log directory of a registering broker, and so each replica. Pure.
final class DirectoryEnds {

    private final BrokerRegistration existing;
    private final RunProgress required;
    /// By broker epoch, the highest write count of a directory that was stopped cleanly.
    private final Map<Long, Long> countsAtStop = new HashMap<>();
    private final Map<Uuid, End> byDirectory = new HashMap<>();
    private final Map<Replica, End> byLog = new HashMap<>();
    private final End ofUnlisted;

    /// @param heardWriteCount the highest in the heartbeats of the existing registration, 0 if none is known
    DirectoryEnds(BrokerRegistration existing, RegisterBrokerRequest request, long heardWriteCount) {
        this.existing = existing;
        List<LogDirEvidence> directories = request.getLogDirEvidenceList();
        this.required = required(existing, directories, heardWriteCount);
        for (LogDirEvidence directory : directories) {
            RunEvidence run = directory.getRun();
            if (directory.getCleanEpoch() >= 0) {
                countsAtStop.merge(run.getBrokerEpoch(), run.getWriteCount(), Math::max);
            }
        }

        var online = new HashSet<>(MetadataRecords.uuids(request.getLogDirsList()));
        boolean knowsDirectories =
                !existing.logDirs().isEmpty() && !existing.logDirs().contains(Uuid.ZERO);
        // A directory that failed is no longer in the registration.
        Set<Uuid> used = knowsDirectories ? new HashSet<>(existing.logDirs()) : online;
        End worst = End.CLEAN;
        for (LogDirEvidence directory : directories) {
            Uuid id = MetadataRecords.uuid(directory.getLogDir());
            End end = online.contains(id) && used.contains(id) ? judge(directory) : End.REPLACED;
            byDirectory.put(id, end);
            Replica.allOf(directory.getReplicasList()).forEach(replica -> byLog.merge(replica, end, End::worse));
            if (outlivedFailure(directory.getRun())) {
                worst = End.REPLACED;
            } else if (directory.getHasUnlisted()) {
                worst = worst.worse(end);
            }
        }
        this.ofUnlisted = used.stream().map(this::ofDirectory).reduce(worst, End::worse);
    }

    private static RunProgress required(BrokerRegistration existing, List<LogDirEvidence> directories, long heard) {
        RunProgress required =
                heard > 0 ? existing.progress().advancedTo(existing.epoch(), heard) : existing.progress();
        for (LogDirEvidence directory : directories) {
            RunEvidence run = directory.getRun();
            long everywhere = WriteCounts.reachedEverywhere(run.getWriteCount());
            if (run.getBrokerEpoch() == required.brokerEpoch()) {
                required = required.advancedTo(run.getBrokerEpoch(), everywhere);
            }
        }
        return required;
    }

    private End judge(LogDirEvidence directory) {
        long cleanEpoch = directory.getCleanEpoch();
        if (cleanEpoch == existing.epoch()) {
            return End.CLEAN;
        }
        if (cleanEpoch >= 0) {
            return isCurrent(cleanEpoch) ? End.KILLED : End.REPLACED;
        }
        RunEvidence run = directory.getRun();
        if (run.getBrokerEpoch() < 0) {
            return End.UNMARKED;
        }
        if (!isCurrent(run.getBrokerEpoch()) || !directory.getHasWitness()) {
            return End.REPLACED;
        }
        long written = run.getBrokerEpoch() == required.brokerEpoch() ? required.writeCount() : 0;
        if (run.getSameBoot()) {
            End ofOriginal = directory.getRemounted() ? End.MACHINE_FAILED : End.KILLED;
            return run.getSameFiles() && run.getWriteCount() >= written ? ofOriginal : End.REPLACED;
        }
        long durable = written - written % Math.max(1, directory.getFsyncInterval());
        // A copy is likelier than a power loss between the stops of two directories.
        long atStop = countsAtStop.getOrDefault(run.getBrokerEpoch(), 0L);
        return run.getWriteCount() >= Math.max(durable, atStop) ? End.MACHINE_FAILED : End.REPLACED;
    }

    private boolean isCurrent(long brokerEpoch) {
        return brokerEpoch >= required.brokerEpoch() && brokerEpoch <= existing.epoch();
    }

    private boolean outlivedFailure(RunEvidence run) {
        return isCurrent(run.getBrokerEpoch()) && WriteCounts.showsFailure(run.getWriteCount());
    }

    private End ofDirectory(Uuid id) {
        return byDirectory.getOrDefault(id, End.REPLACED);
    }

    /// What the directories were compared with. It also holds for the next start, if this one ends early.
    RunProgress required() {
        return required;
    }

    /// The metadata names the target of a move before the log is there, so a log that is not listed can have been in
    /// any directory.
    ///
    /// @param assigned the replica's directory in the metadata, zero if it has none yet
    End of(Replica replica, Uuid assigned) {
        End end = byLog.getOrDefault(replica, ofUnlisted);
        return assigned.equals(Uuid.ZERO) ? end : end.worse(ofDirectory(assigned));
    }
}
