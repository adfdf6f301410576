package io.moldau.metadata.controller.op;

import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.RegisterBrokerRequest;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Marks a broker that registers without a log directory that has replicas. Its volume may only be unmounted, and
/// mounting it would then hide whatever the balancer has moved there. Pure.
public final class LostDirectories {
    /// Time for an operator to notice. The mark has to end by itself, since replacing a disk needs no command.
    static final long MARK_MS = 24 * 3_600_000L;

    private LostDirectories() {}

    public static List<MetadataRecord> marked(MetadataImage image, RegisterBrokerRequest request, long nowMs) {
        int id = request.getBrokerId();
        Set<Uuid> present = Set.copyOf(MetadataRecords.uuids(request.getLogDirsList()));
        if (present.isEmpty() || !image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_10)) {
            return List.of();
        }
        // Not by the previous registration, which lacks a directory that failed during that run.
        boolean hadReplicas = image.topics().topics().stream()
                .flatMap(topic -> topic.partitions().values().stream())
                .map(partition -> partition.directory(id))
                .anyMatch(directory -> !isReserved(directory) && !present.contains(directory));
        return hadReplicas
                ? List.of(image.cluster()
                        .mode(id)
                        .withLostDirectory(nowMs + MARK_MS)
                        .toRecord(id))
                : List.of();
    }

    /// Such as unassigned and lost (KIP-858).
    private static boolean isReserved(Uuid directory) {
        return directory.mostSignificantBits() == 0;
    }

    /// The records that end the marks which have expired.
    public static List<MetadataRecord> expired(MetadataImage image, long nowMs) {
        var records = new ArrayList<MetadataRecord>();
        image.cluster().modeMap().forEach((id, mode) -> {
            if (mode.hasLostDirectory() && mode.lostDirectoryUntilMs() <= nowMs) {
                records.add(mode.withLostDirectory(0).toRecord(id));
            }
        });
        return records;
    }
}
