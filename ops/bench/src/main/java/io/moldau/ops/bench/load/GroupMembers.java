package io.moldau.ops.bench.load;

import io.moldau.common.Errors;
import io.moldau.ops.client.RawClient;
import io.moldau.wire.message.FindCoordinatorRequestData;
import io.moldau.wire.message.FindCoordinatorResponseData;
import io.moldau.wire.message.JoinGroupRequestData;
import io.moldau.wire.message.JoinGroupResponseData;
import io.moldau.wire.message.SyncGroupRequestData;
import io.moldau.wire.message.SyncGroupResponseData;
import io.moldau.wire.protocol.ApiKey;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The members of one classic group on a single node, each with a connection of its own. They rejoin without waiting
/// for a heartbeat and compute nothing, so a rebalance takes what the coordinator needs for it. Owned by one thread.
public final class GroupMembers implements AutoCloseable {

    private static final short FIND_COORDINATOR = 2;
    private static final short JOIN_GROUP = 5;
    private static final short SYNC_GROUP = 3;
    private static final int TIMEOUT_MS = 45_000;

    /// About what a consumer of one topic says of itself, and is assigned.
    private static final int PAYLOAD_BYTES = 64;

    private final InetSocketAddress node;
    private final String group;
    private final List<RawClient> connections = new ArrayList<>();
    private final List<String> ids = new ArrayList<>();
    private int generation;

    public GroupMembers(InetSocketAddress node, String group) {
        this.node = node;
        this.group = group;
    }

    /// Connects so many members and gets them their ids. They join with the next [#rebalance].
    public void add(int count, Clock clock) throws IOException {
        for (int i = 0; i < count; i++) {
            var connection = new RawClient(node, Frames.CLIENT);
            connections.add(connection);
            clock.await("a member id in group " + group, Clock.LONG, () -> askForId(connection));
        }
    }

    private boolean askForId(RawClient connection) {
        try {
            var answer = connection.call(ApiKey.JOIN_GROUP, JOIN_GROUP, join(""), JoinGroupResponseData.class);
            if (answer.errorCode() == Errors.MEMBER_ID_REQUIRED.code()) {
                ids.add(answer.memberId());
                return true;
            }
            // The first question for a coordinator makes its topic.
            var find = new FindCoordinatorRequestData().setKey(group);
            connection.call(ApiKey.FIND_COORDINATOR, FIND_COORDINATOR, find, FindCoordinatorResponseData.class);
            return false;
        } catch (IOException e) {
            throw new BenchFailure("group " + group + " cannot be joined", e);
        }
    }

    /// All members join with a changed subscription, and get their assignments.
    ///
    /// @throws BenchFailure if a member is refused
    public void rebalance() throws IOException {
        for (int i = 0; i < ids.size(); i++) {
            connections.get(i).send(ApiKey.JOIN_GROUP, JOIN_GROUP, join(ids.get(i)));
        }
        String leader = "";
        int before = generation;
        for (RawClient connection : connections) {
            var answer = connection.receive(ApiKey.JOIN_GROUP, JOIN_GROUP, JoinGroupResponseData.class);
            expectNone(answer.errorCode());
            leader = answer.leader();
            generation = answer.generationId();
        }
        for (int i = 0; i < ids.size(); i++) {
            connections.get(i).send(ApiKey.SYNC_GROUP, SYNC_GROUP, sync(ids.get(i), leader));
        }
        for (RawClient connection : connections) {
            expectNone(connection
                    .receive(ApiKey.SYNC_GROUP, SYNC_GROUP, SyncGroupResponseData.class)
                    .errorCode());
        }
        if (generation <= before) {
            throw new BenchFailure("group " + group + " stayed in generation " + generation);
        }
    }

    private JoinGroupRequestData join(String id) {
        var protocol = new JoinGroupRequestData.JoinGroupRequestProtocol()
                .setName(Frames.CLIENT)
                .setMetadata(
                        ByteBuffer.allocate(PAYLOAD_BYTES).putInt(generation).array());
        return new JoinGroupRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setSessionTimeoutMs(TIMEOUT_MS)
                .setRebalanceTimeoutMs(TIMEOUT_MS)
                .setProtocolType(Frames.CLIENT)
                .setProtocols(List.of(protocol));
    }

    private SyncGroupRequestData sync(String id, String leader) {
        var request = new SyncGroupRequestData()
                .setGroupId(group)
                .setGenerationId(generation)
                .setMemberId(id);
        if (id.equals(leader)) {
            request.setAssignments(ids.stream()
                    .map(member -> new SyncGroupRequestData.SyncGroupRequestAssignment()
                            .setMemberId(member)
                            .setAssignment(new byte[PAYLOAD_BYTES]))
                    .toList());
        }
        return request;
    }

    private void expectNone(short code) {
        if (code != Errors.NONE.code()) {
            throw new BenchFailure("a member of group " + group + " was rejected: " + Errors.forCode(code));
        }
    }

    @Override
    public void close() throws IOException {
        for (RawClient connection : connections) {
            connection.close();
        }
    }
}
