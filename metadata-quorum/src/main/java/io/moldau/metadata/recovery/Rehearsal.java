package io.moldau.metadata.recovery;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.ControllerRegistration;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.image.MetadataRecovery;
import io.moldau.metadata.record.ClusterRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.UnregisterControllerRecord;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/// Turns a copy of a cluster's metadata into that of another cluster, on which a recovery can be rehearsed.
///
/// The cluster id and every incarnation are replaced, and the controllers' addresses are dropped. An ordinary recovery
/// of the result replaces only incarnations that the original never had, so nodes of every release refuse it and none
/// is fenced. The new ids depend on the old ones alone, since the copies may be on several machines.
public final class Rehearsal {

    private static final String PREFIX = "rehearsal-of-";

    private Rehearsal() {}

    /// The rehearsal's counterpart of a cluster id or an incarnation. Idempotent.
    public static Uuid id(Uuid original) {
        if (isRehearsal(original)) {
            return original;
        }
        UUID hash = UUID.nameUUIDFromBytes(original.toString().getBytes(StandardCharsets.UTF_8));
        String text = new Uuid(hash.getMostSignificantBits(), hash.getLeastSignificantBits()).toString();
        return Uuid.fromString(PREFIX + text.substring(PREFIX.length()));
    }

    public static boolean isRehearsal(Uuid id) {
        return id.toString().startsWith(PREFIX);
    }

    public static MetadataPosition of(MetadataPosition seen) {
        return new MetadataPosition(id(seen.incarnation()), seen.activationId(), seen.term(), seen.offset());
    }

    /// A source that belongs to a rehearsal already is returned as it is.
    public static RecoverySource of(RecoverySource source) {
        return isRehearsal(source.image().cluster().clusterId())
                ? source
                : new RecoverySource(
                        source.name(),
                        source.kind(),
                        source.nodeId(),
                        of(source.image()),
                        source.uncommitted(),
                        source.corruption());
    }

    private static MetadataImage of(MetadataImage original) {
        var delta = new MetadataDelta(RecoveredMetadata.withoutOpenTransaction(original));
        delta.replay(MetadataRecords.of(ClusterRecord.newBuilder()
                .setClusterId(MetadataRecords.id(id(original.cluster().clusterId())))
                .setIncarnation(MetadataRecords.id(id(original.cluster().incarnation())))
                .build()));
        for (ControllerRegistration controller : original.cluster().controllers()) {
            delta.replay(MetadataRecords.of(UnregisterControllerRecord.newBuilder()
                    .setControllerId(controller.id())
                    .build()));
        }
        MetadataRecovery earlier = original.history().recovery();
        if (!earlier.isNone()) {
            delta.replay(new MetadataRecovery(
                            earlier.predecessors().stream().map(Rehearsal::id).toList(),
                            earlier.term(),
                            earlier.offset(),
                            earlier.timestampMs(),
                            List.of(),
                            earlier.withoutBrokers(),
                            earlier.unfinished())
                    .toRecord());
        }
        return delta.apply(original.provenance());
    }
}
