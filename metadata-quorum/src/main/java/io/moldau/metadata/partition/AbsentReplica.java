package io.moldau.metadata.partition;

import io.moldau.metadata.record.AbsentReplicaList;
import io.moldau.metadata.record.AbsentReplicaRecord;
import java.util.List;

/// A replica outside the ISR that has been sent no records since the leader's log ended at this position. No leader
/// sends it any while the metadata lists it, so a log that reaches the position has all of its committed records.
///
/// @param leaderEpoch of the leader that listed it
/// @param recordEpoch of that leader's last record, -1 if it had none
public record AbsentReplica(int brokerId, int leaderEpoch, int recordEpoch, long endOffset) {

    public static List<AbsentReplica> from(List<AbsentReplicaRecord> records) {
        if (records.isEmpty()) {
            return List.of();
        }
        return records.stream()
                .map(it -> new AbsentReplica(
                        it.getBrokerId(), it.getLeaderEpoch(), it.getRecordEpoch(), it.getEndOffset()))
                .toList();
    }

    public static AbsentReplicaList toRecords(List<AbsentReplica> replicas) {
        var list = AbsentReplicaList.newBuilder();
        for (AbsentReplica it : replicas) {
            list.addReplicasBuilder()
                    .setBrokerId(it.brokerId)
                    .setLeaderEpoch(it.leaderEpoch)
                    .setRecordEpoch(it.recordEpoch)
                    .setEndOffset(it.endOffset);
        }
        return list.build();
    }

    /// Whether electing that log loses no committed record that this replica can have.
    boolean isCoveredBy(LogPosition log) {
        if (log.recordEpoch() < 0) {
            // Its records were committed before they were deleted.
            return endOffset == 0 || (log.lastEpoch() >= recordEpoch && log.highWatermark() >= endOffset);
        }
        // A later leader had all committed records, or an unclean election has given them up.
        return log.recordEpoch() > leaderEpoch || log.includes(new LogPosition(recordEpoch, endOffset, 0));
    }
}
