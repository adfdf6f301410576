package io.moldau.metadata.quorum.ratis;

import io.moldau.common.Uuid;
import java.util.List;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.jspecify.annotations.Nullable;

/// What a voter adds to Ratis' requests to say which history it has. The fields are unknown to Ratis' schema, so a
/// release that does not look for them ignores them.
final class RaftStamp {

    private static final int INCARNATION = 1000;
    private static final int FINGERPRINT = 1001;
    private static final int HISTORY = 1002;

    private RaftStamp() {}

    /// @param incarnation of the sender's log; zero if that has no metadata yet
    /// @param fingerprint of the entry before those that are sent, null if there is none
    static UnknownFieldSet of(Uuid incarnation, @Nullable Integer fingerprint) {
        var fields = UnknownFieldSet.newBuilder()
                .addField(
                        INCARNATION,
                        UnknownFieldSet.Field.newBuilder()
                                .addFixed64(incarnation.mostSignificantBits())
                                .addFixed64(incarnation.leastSignificantBits())
                                .build());
        if (fingerprint != null) {
            fields.addField(
                    FINGERPRINT,
                    UnknownFieldSet.Field.newBuilder().addFixed32(fingerprint).build());
        }
        return fields.build();
    }

    /// For the first chunk of a snapshot.
    static UnknownFieldSet withHistory(Uuid incarnation, LeaderHistory history) {
        var numbers = UnknownFieldSet.Field.newBuilder();
        history.toNumbers().forEach(numbers::addFixed64);
        return of(incarnation, null).toBuilder()
                .addField(HISTORY, numbers.build())
                .build();
    }

    /// Null if the sender does not say.
    static @Nullable LeaderHistory history(Message request) {
        return LeaderHistory.fromNumbers(
                request.getUnknownFields().getField(HISTORY).getFixed64List());
    }

    /// Null if the sender does not say.
    static @Nullable Uuid incarnation(Message request) {
        List<Long> halves = request.getUnknownFields().getField(INCARNATION).getFixed64List();
        return halves.size() == 2 ? new Uuid(halves.get(0), halves.get(1)) : null;
    }

    /// Null if the sender does not say.
    static @Nullable Integer fingerprint(Message request) {
        List<Integer> values = request.getUnknownFields().getField(FINGERPRINT).getFixed32List();
        return values.isEmpty() ? null : values.getFirst();
    }
}
