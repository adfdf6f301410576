package io.moldau.metadata.image;

import io.moldau.common.Uuid;
import io.moldau.metadata.record.BrokerModeRecord;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// What operators and the controller want of a node. It is not part of the registration, which every restart
/// replaces.
///
/// @param maintenanceUntilMs the end of a permission to stop, by the controller's clock; 0 if there is none
/// @param maintenanceProcess the process that got that permission
/// @param slow whether the balancer found its disks slow
/// @param removedDirectories the log directories that a removed broker had
/// @param lostDirectoryUntilMs until when the balancer avoids a broker that has registered without one of its log
///     directories, by the controller's clock; 0 if it does not
/// @param unreachable whether other brokers cannot connect to it, or it to them
public record BrokerMode(
        State state,
        long maintenanceUntilMs,
        Uuid maintenanceProcess,
        boolean slow,
        List<Uuid> removedDirectories,
        long lostDirectoryUntilMs,
        boolean unreachable) {

    public static final BrokerMode DEFAULT = new BrokerMode(State.ACTIVE, 0, Uuid.ZERO, false, List.of());

    public enum State {
        ACTIVE,
        /// Its replicas move to other brokers, and it gets no new ones.
        DRAINING,
        /// It may not register with the directories that it had.
        REMOVED
    }

    /// Of a node that is reachable.
    public BrokerMode(
            State state,
            long maintenanceUntilMs,
            Uuid maintenanceProcess,
            boolean slow,
            List<Uuid> removedDirectories,
            long lostDirectoryUntilMs) {
        this(state, maintenanceUntilMs, maintenanceProcess, slow, removedDirectories, lostDirectoryUntilMs, false);
    }

    /// Of a node that has lost no directory.
    public BrokerMode(
            State state,
            long maintenanceUntilMs,
            Uuid maintenanceProcess,
            boolean slow,
            List<Uuid> removedDirectories) {
        this(state, maintenanceUntilMs, maintenanceProcess, slow, removedDirectories, 0);
    }

    public static BrokerMode from(BrokerModeRecord record) {
        State state = record.getRemoved() ? State.REMOVED : record.getDraining() ? State.DRAINING : State.ACTIVE;
        return new BrokerMode(
                state,
                record.getMaintenanceUntilMs(),
                MetadataRecords.uuid(record.getMaintenanceProcess()),
                record.getSlow(),
                record.getRemovedDirectoriesList().stream()
                        .map(MetadataRecords::uuid)
                        .toList(),
                record.getLostDirectoryUntilMs(),
                record.getUnreachable());
    }

    public MetadataRecord toRecord(int brokerId) {
        BrokerModeRecord.Builder record = BrokerModeRecord.newBuilder()
                .setBrokerId(brokerId)
                .setDraining(state == State.DRAINING)
                .setRemoved(state == State.REMOVED)
                .setMaintenanceUntilMs(maintenanceUntilMs)
                .setMaintenanceProcess(MetadataRecords.id(maintenanceProcess))
                .setSlow(slow)
                .setUnreachable(unreachable)
                .setLostDirectoryUntilMs(lostDirectoryUntilMs);
        removedDirectories.forEach(directory -> record.addRemovedDirectories(MetadataRecords.id(directory)));
        return MetadataRecord.newBuilder().setBrokerMode(record).build();
    }

    public boolean inMaintenance() {
        return maintenanceUntilMs != 0;
    }

    public boolean hasLostDirectory() {
        return lostDirectoryUntilMs != 0;
    }

    /// If false, the broker leads only partitions that no other in-sync replica can take.
    public boolean shouldLead() {
        return state == State.ACTIVE && !slow && !unreachable && !inMaintenance();
    }

    public boolean takesReplicas() {
        return state == State.ACTIVE;
    }

    public BrokerMode withState(State next) {
        return new BrokerMode(
                next, maintenanceUntilMs, maintenanceProcess, slow, List.of(), lostDirectoryUntilMs, unreachable);
    }

    public BrokerMode withSlow(boolean next) {
        return new BrokerMode(
                state,
                maintenanceUntilMs,
                maintenanceProcess,
                next,
                removedDirectories,
                lostDirectoryUntilMs,
                unreachable);
    }

    public BrokerMode withMaintenance(long untilMs, Uuid process) {
        return new BrokerMode(state, untilMs, process, slow, removedDirectories, lostDirectoryUntilMs, unreachable);
    }

    public BrokerMode withLostDirectory(long untilMs) {
        return new BrokerMode(
                state, maintenanceUntilMs, maintenanceProcess, slow, removedDirectories, untilMs, unreachable);
    }

    public BrokerMode withUnreachable(boolean next) {
        return new BrokerMode(
                state, maintenanceUntilMs, maintenanceProcess, slow, removedDirectories, lostDirectoryUntilMs, next);
    }

    public BrokerMode withoutMaintenance() {
        return withMaintenance(0, Uuid.ZERO);
    }

    public static BrokerMode removed(List<Uuid> directories) {
        return new BrokerMode(State.REMOVED, 0, Uuid.ZERO, false, List.copyOf(directories));
    }

    /// How it differs from the default: `draining`, `removed`, `maintenance`, `slow`, `lost_directory` and
    /// `unreachable`.
    public List<String> flags() {
        var flags = new ArrayList<String>();
        if (state != State.ACTIVE) {
            flags.add(state.name().toLowerCase(Locale.ROOT));
        }
        if (inMaintenance()) {
            flags.add("maintenance");
        }
        if (slow) {
            flags.add("slow");
        }
        if (hasLostDirectory()) {
            flags.add("lost_directory");
        }
        if (unreachable) {
            flags.add("unreachable");
        }
        return List.copyOf(flags);
    }

    /// For people, such as `draining, slow`.
    public String describe() {
        return flags().isEmpty() ? "active" : String.join(", ", flags());
    }
}
