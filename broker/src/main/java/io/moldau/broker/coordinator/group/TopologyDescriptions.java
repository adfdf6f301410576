package io.moldau.broker.coordinator.group;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.wire.message.StreamsGroupDescribeResponseData.TopologyDescription;
import io.moldau.wire.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import io.moldau.wire.protocol.ByteBufferReadable;
import io.moldau.wire.protocol.ByteBufferWritable;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What the streams groups of a shard have said of their processors and stores (KIP-1331). It is kept in memory only:
/// the next coordinator asks the members again. Owned by its [GroupShard].
final class TopologyDescriptions {
    /// So long a member has to answer before any is asked again.
    static final long ASK_AGAIN_MS = 30_000;

    /// A description is laid out alike in these versions of the update and of the answer that shows it.
    private static final short UPDATE_VERSION = 0;
    private static final short DESCRIBE_VERSION = 1;

    /// As on the wire, so that the bound counts what the heap holds. A group's topology never changes.
    private final Map<String, byte[]> encoded = new HashMap<>();
    private final Map<String, Long> askedAtMs = new HashMap<>();
    private long bytes;

    /// Whether the member that is answered now is to send the description.
    boolean ask(String groupId, long nowMs) {
        Long asked = askedAtMs.get(groupId);
        if (encoded.containsKey(groupId) || (asked != null && nowMs - asked < ASK_AGAIN_MS)) {
            return false;
        }
        askedAtMs.put(groupId, nowMs);
        return true;
    }

    /// @param maxBytes of all descriptions together
    /// @throws ApiException STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED if there is no room
    void store(StreamsGroupTopologyDescriptionUpdateRequestData update, int maxBytes) {
        var out = new ByteBufferWritable();
        update.topologyDescription().write(out, UPDATE_VERSION);
        byte[] before = encoded.get(update.groupId());
        long others = bytes - (before == null ? 0 : before.length);
        if (others + out.size() > maxBytes) {
            throw new ApiException(
                    Errors.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED,
                    "The description of group " + update.groupId() + " has " + out.size() + " bytes, and "
                            + (maxBytes - others) + " are free. Delete unused groups, or raise"
                            + " moldau.streams.topology.descriptions.max.bytes.");
        }
        encoded.put(update.groupId(), out.toByteArray());
        bytes = others + out.size();
    }

    @Nullable
    TopologyDescription find(String groupId) {
        byte[] found = encoded.get(groupId);
        if (found == null) {
            return null;
        }
        var description = new TopologyDescription();
        description.read(new ByteBufferReadable(ByteBuffer.wrap(found)), DESCRIBE_VERSION);
        return description;
    }

    void forget(String groupId) {
        askedAtMs.remove(groupId);
        byte[] gone = encoded.remove(groupId);
        bytes -= gone == null ? 0 : gone.length;
    }

    long bytes() {
        return bytes;
    }
}
