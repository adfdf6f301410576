package io.moldau.metadata.quorum.ratis;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataProvenance;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.jspecify.annotations.Nullable;

/// What a voter adds to Ratis' messages to say which history it has, and whether its disk works. The fields are
/// unknown to Ratis' schema, so a release that does not look for them ignores them.
final class RaftStamp {

    private static final int INCARNATION = 1000;
    private static final int FINGERPRINT = 1001;
    private static final int HISTORY = 1002;
    private static final int ACTIVATIONS = 1003;
    private static final int PROVENANCE = 1004;
    private static final int PROBE_REQUEST = 1005;
    private static final int PROBE_AGE = 1006;

    private RaftStamp() {}

    /// @param incarnation of the sender's log; zero if that has no metadata yet
    static UnknownFieldSet of(Uuid incarnation) {
        return UnknownFieldSet.newBuilder()
                .addField(INCARNATION, ids(List.of(incarnation)))
                .build();
    }

    /// @param identity of the sender's log before the entries that are sent, or at the end of the snapshot
    static UnknownFieldSet withIdentity(Uuid incarnation, BatchIdentity identity) {
        var fields = of(incarnation).toBuilder().addField(ACTIVATIONS, ids(identity.activations()));
        if (identity.fingerprint() instanceof Integer fingerprint) {
            fields.addField(
                    FINGERPRINT,
                    UnknownFieldSet.Field.newBuilder().addFixed32(fingerprint).build());
        }
        return fields.build();
    }

    /// For the first chunk of a snapshot.
    static UnknownFieldSet withHistory(
            Uuid incarnation, BatchIdentity identity, LeaderHistory history, MetadataProvenance provenance) {
        var numbers = UnknownFieldSet.Field.newBuilder();
        history.toNumbers().forEach(numbers::addFixed64);
        return withIdentity(incarnation, identity).toBuilder()
                .addField(HISTORY, numbers.build())
                .addField(
                        PROVENANCE,
                        UnknownFieldSet.Field.newBuilder()
                                .addFixed64(provenance.offset())
                                .addFixed64(provenance.epoch())
                                .addFixed64(provenance.timestampMs())
                                .build())
                .build();
    }

    /// For a heartbeat that makes the follower start a [VoterDiskProbe].
    static UnknownFieldSet withProbeRequest(UnknownFieldSet stamp) {
        return stamp.toBuilder().addField(PROBE_REQUEST, number(1)).build();
    }

    static boolean requestsProbe(Message request) {
        return request.getUnknownFields().hasField(PROBE_REQUEST);
    }

    /// For the response to an append or a heartbeat.
    static UnknownFieldSet ofProbeAge(long ageMs) {
        return UnknownFieldSet.newBuilder().addField(PROBE_AGE, number(ageMs)).build();
    }

    /// Zero for a release without a [VoterDiskProbe], which is judged by its log alone.
    static long probeAgeMs(Message response) {
        List<Long> values = response.getUnknownFields().getField(PROBE_AGE).getVarintList();
        return values.isEmpty() ? 0 : values.getFirst();
    }

    private static UnknownFieldSet.Field number(long value) {
        return UnknownFieldSet.Field.newBuilder().addVarint(value).build();
    }

    /// Of the sender's metadata; empty if it does not say.
    static MetadataProvenance provenance(Message request) {
        List<Long> values = request.getUnknownFields().getField(PROVENANCE).getFixed64List();
        return values.size() == 3
                ? new MetadataProvenance(values.get(0), values.get(1).intValue(), values.get(2))
                : MetadataProvenance.EMPTY;
    }

    /// Null if the sender does not say.
    static @Nullable LeaderHistory history(Message request) {
        return LeaderHistory.fromNumbers(
                request.getUnknownFields().getField(HISTORY).getFixed64List());
    }

    /// Null if the sender does not say.
    static @Nullable Uuid incarnation(Message request) {
        List<Uuid> ids = ids(request, INCARNATION);
        return ids.size() == 1 ? ids.getFirst() : null;
    }

    /// As much as the sender says.
    static BatchIdentity identity(Message request) {
        List<Integer> values = request.getUnknownFields().getField(FINGERPRINT).getFixed32List();
        return new BatchIdentity(values.isEmpty() ? null : values.getFirst(), ids(request, ACTIVATIONS));
    }

    private static UnknownFieldSet.Field ids(List<Uuid> ids) {
        var halves = UnknownFieldSet.Field.newBuilder();
        ids.forEach(id -> halves.addFixed64(id.mostSignificantBits()).addFixed64(id.leastSignificantBits()));
        return halves.build();
    }

    private static List<Uuid> ids(Message request, int field) {
        List<Long> halves = request.getUnknownFields().getField(field).getFixed64List();
        return IntStream.range(0, halves.size() / 2)
                .mapToObj(i -> new Uuid(halves.get(2 * i), halves.get(2 * i + 1)))
                .toList();
    }
}
