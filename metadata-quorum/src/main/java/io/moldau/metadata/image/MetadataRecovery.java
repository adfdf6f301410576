package io.moldau.metadata.image;

import io.moldau.common.Uuid;
import io.moldau.metadata.record.EndpointRecord;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.RecoveryRecord;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// The last `moldau quorum recover`, which began this incarnation of the cluster.
///
/// @param predecessors the incarnations that this one continues. Nodes that have seen one accept this one
/// @param term of the snapshot that the log begins with; far above the predecessors' terms
/// @param offset of that snapshot; far above their offsets
/// @param timestampMs when the command ran
/// @param formerControllers where voters of the predecessors may come back
/// @param withoutBrokers those that elections do not wait for while the recovery is unfinished, ascending
/// @param unfinished nothing is deleted, and no leader is elected uncleanly, while this holds
public record MetadataRecovery(
        List<Uuid> predecessors,
        int term,
        long offset,
        long timestampMs,
        List<EndpointRecord> formerControllers,
        List<Integer> withoutBrokers,
        boolean unfinished) {

    /// Of a cluster that was never recovered.
    public static final MetadataRecovery NONE = new MetadataRecovery(List.of(), 0, 0, 0, List.of(), List.of(), false);

    public MetadataRecovery {
        predecessors = List.copyOf(predecessors);
        formerControllers = List.copyOf(formerControllers);
        withoutBrokers = withoutBrokers.stream().distinct().sorted().toList();
    }

    static MetadataRecovery from(RecoveryRecord record) {
        return new MetadataRecovery(
                MetadataRecords.uuids(record.getPredecessorsList()),
                record.getTerm(),
                record.getOffset(),
                record.getTimestampMs(),
                record.getFormerControllersList(),
                record.getWithoutBrokersList(),
                record.getUnfinished());
    }

    public MetadataRecord toRecord() {
        return MetadataRecord.newBuilder()
                .setRecovery(RecoveryRecord.newBuilder()
                        .addAllPredecessors(MetadataRecords.ids(predecessors))
                        .setTerm(term)
                        .setOffset(offset)
                        .setTimestampMs(timestampMs)
                        .addAllFormerControllers(formerControllers)
                        .addAllWithoutBrokers(withoutBrokers)
                        .setUnfinished(unfinished))
                .build();
    }

    public boolean isNone() {
        return predecessors.isEmpty();
    }

    public boolean supersedes(Uuid incarnation) {
        return predecessors.contains(incarnation);
    }

    /// Whether elections do not wait for this broker.
    public boolean skips(int brokerId) {
        return unfinished && withoutBrokers.contains(brokerId);
    }

    public MetadataRecovery without(Collection<Integer> brokers) {
        List<Integer> all =
                Stream.concat(withoutBrokers.stream(), brokers.stream()).toList();
        return new MetadataRecovery(predecessors, term, offset, timestampMs, formerControllers, all, unfinished);
    }

    public MetadataRecovery finished() {
        return new MetadataRecovery(predecessors, term, offset, timestampMs, formerControllers, List.of(), false);
    }
}
