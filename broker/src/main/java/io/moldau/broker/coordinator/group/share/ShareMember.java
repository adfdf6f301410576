package io.moldau.broker.coordinator.group.share;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A member of a share group.
public record ShareMember(String id, Metadata metadata, Assignment assignment) {

    private static final int LONGEST_ID = 36;

    /// What it says of itself.
    ///
    /// @param topics it reads, by name and sorted
    public record Metadata(@Nullable String rackId, String clientId, String clientHost, List<String> topics) {

        /// Of somebody who has said nothing yet.
        public static final Metadata NONE = new Metadata(null, "", "", List.of());

        /// This, with what a heartbeat says anew; null leaves a field as it was.
        public Metadata updated(
                @Nullable String newRackId,
                String newClientId,
                String newClientHost,
                @Nullable List<String> newTopics) {
            return new Metadata(
                    newRackId == null ? rackId : newRackId,
                    newClientId,
                    newClientHost,
                    newTopics == null
                            ? topics
                            : newTopics.stream().distinct().sorted().toList());
        }
    }

    /// What it has. Partitions are shared, so nobody waits for another to give something up.
    ///
    /// @param epoch what the member names in its heartbeats
    /// @param previousEpoch what it names if it missed the answer that told it the epoch
    public record Assignment(int epoch, int previousEpoch, Map<Uuid, Set<Integer>> partitions) {

        /// In a heartbeat: the member joins, or joins again.
        public static final int JOINING = 0;

        /// In a heartbeat: the member leaves.
        public static final int LEAVING = -1;

        /// Of a member that has just come.
        public static final Assignment NONE = new Assignment(JOINING, -1, Map.of());
    }

    /// @throws ApiException INVALID_REQUEST if no member can have this id
    public static String requireId(@Nullable String id) {
        if (id == null || id.isEmpty() || id.length() > LONGEST_ID) {
            throw new ApiException(
                    Errors.INVALID_REQUEST,
                    "A member of a share group gives itself an id of 1 to " + LONGEST_ID + " characters, not of "
                            + (id == null ? 0 : id.length()) + ".");
        }
        return id;
    }

    public static ShareMember unknown(String id) {
        return new ShareMember(id, Metadata.NONE, Assignment.NONE);
    }

    public int epoch() {
        return assignment.epoch();
    }

    public ShareMember with(Metadata newMetadata) {
        return new ShareMember(id, newMetadata, assignment);
    }

    public ShareMember with(Assignment newAssignment) {
        return new ShareMember(id, metadata, newAssignment);
    }
}
