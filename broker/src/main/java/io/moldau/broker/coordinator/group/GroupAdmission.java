package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.runtime.ShardMemory;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.memory.Claim;
import io.moldau.wire.message.JoinGroupRequestData;
import io.moldau.wire.protocol.Message;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Keeps the groups of one shard within their share of the heap: weighs those that have changed, and refuses requests
/// that would add to them. Owned by its [GroupShard]; pure.
final class GroupAdmission {
    private final ShardMemory memory;
    private final Map<String, Long> weights = new HashMap<>();
    private Set<String> changed = new HashSet<>();

    GroupAdmission(ShardMemory memory) {
        this.memory = memory;
    }

    /// The group is weighed again by the next [#settle].
    void changed(String groupId) {
        changed.add(groupId);
    }

    void settle(GroupTable groups, StreamsGroupMemory streams) {
        if (changed.isEmpty()) {
            return;
        }
        for (String groupId : changed) {
            var group = groups.find(groupId);
            long weight = group == null ? 0 : GroupWeights.of(group, streams);
            Long before = group == null ? weights.remove(groupId) : weights.put(groupId, weight);
            memory.add(weight - (before == null ? 0 : before));
        }
        // Clearing would keep, and later scan, the table that loading has grown.
        changed = new HashSet<>();
        memory.publish();
    }

    void release() {
        memory.release();
    }

    /// A member that joins again with no more than it had is never refused.
    ///
    /// @throws ApiException if there is no memory for the member
    void admitJoin(@Nullable Group group, JoinGroupRequestData request) {
        long bytes = GroupWeights.ofProtocols(request.protocols());
        if (group instanceof ClassicGroup classic && classic.has(request.memberId())) {
            bytes -= GroupWeights.ofProtocols(classic.member(request.memberId()).protocols());
        } else {
            bytes += GroupWeights.MEMBER_BYTES;
        }
        admit(group, bytes);
    }

    /// A heartbeat of the consumer, share or streams protocol. Leaving is never refused.
    ///
    /// @param brings whether it carries a subscription or other state of its member
    /// @throws ApiException if there is no memory for it
    void admitHeartbeat(@Nullable Group group, int memberEpoch, boolean brings, Message request) {
        if (memberEpoch == 0) {
            admit(group, GroupWeights.MEMBER_BYTES + GroupWeights.ofRequest(request));
        } else if (memberEpoch > 0 && !memory.admits(Claim.UPKEEP, brings ? GroupWeights.ofRequest(request) : 0)) {
            // Any heartbeat can grow its group: it computes the assignment of topics that were created meanwhile.
            throw new ApiException(Errors.COORDINATOR_NOT_AVAILABLE, memory.refuse());
        }
    }

    /// @param group null if the request would create it
    /// @throws ApiException if the group cannot have that much more
    void admit(@Nullable Group group, long bytes) {
        if (!admits(group, bytes)) {
            throw new ApiException(Errors.GROUP_MAX_SIZE_REACHED, memory.refuse());
        }
    }

    boolean admits(@Nullable Group group, long bytes) {
        return group == null
                ? memory.admits(Claim.NEW, GroupWeights.GROUP_BYTES + bytes)
                : bytes <= 0 || memory.admits(Claim.GROWTH, bytes);
    }

    /// Counts a refusal, and returns its cause and remedy.
    String refuse() {
        return memory.refuse();
    }
}
