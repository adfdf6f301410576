package io.moldau.ops.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Errors;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.ops.client.RawClient;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import io.moldau.wire.message.AddPartitionsToTxnRequestData;
import io.moldau.wire.message.AddPartitionsToTxnResponseData;
import io.moldau.wire.message.AlterPartitionReassignmentsRequestData;
import io.moldau.wire.message.AlterPartitionReassignmentsResponseData;
import io.moldau.wire.message.CreateTopicsRequestData;
import io.moldau.wire.message.CreateTopicsResponseData;
import io.moldau.wire.message.DeleteGroupsRequestData;
import io.moldau.wire.message.DeleteGroupsResponseData;
import io.moldau.wire.message.EndTxnRequestData;
import io.moldau.wire.message.EndTxnResponseData;
import io.moldau.wire.message.FindCoordinatorRequestData;
import io.moldau.wire.message.FindCoordinatorResponseData;
import io.moldau.wire.message.InitProducerIdRequestData;
import io.moldau.wire.message.InitProducerIdResponseData;
import io.moldau.wire.message.JoinGroupRequestData;
import io.moldau.wire.message.JoinGroupResponseData;
import io.moldau.wire.message.ListTransactionsRequestData;
import io.moldau.wire.message.ListTransactionsResponseData;
import io.moldau.wire.message.OffsetCommitRequestData;
import io.moldau.wire.message.OffsetCommitResponseData;
import io.moldau.wire.message.RequestHeaderData;
import io.moldau.wire.message.SyncGroupRequestData;
import io.moldau.wire.message.SyncGroupResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.ByteBufferWritable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Single inputs that a node must refuse or serve, and live.
@Timeout(120)
@RunsIn({Part.CI, Part.CLIENTS})
class ClientInputIT {

    private static final String OFFSETS = "__consumer_offsets";
    private static final FuzzedNode.Ports PORTS = FuzzedNode.Ports.free();

    private static FuzzedNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = new FuzzedNode(folder, PORTS, false);
        try (var client = connect()) {
            Calls.create(client, Map.of("t", Map.of()));
            // Each coordinator has two shards, and these keys reach both.
            for (String key : List.of("a", "b")) {
                Await.whileTrue(() -> {
                    for (byte type = 0; type < 2; type++) {
                        client.call(
                                ApiKey.FIND_COORDINATOR,
                                (short) 3,
                                new FindCoordinatorRequestData().setKey(key).setKeyType(type),
                                FindCoordinatorResponseData.class);
                    }
                    return commit(client, key, "t", 1) != Errors.NONE
                            || initProducer(client, key).errorCode() != 0;
                });
            }
        }
    }

    @AfterAll
    static void stop() throws IOException {
        try (var stopped = node) {
            stopped.check();
        }
    }

    private static RawClient connect() throws IOException {
        return FuzzedNode.connect(PORTS.plain());
    }

    private static OffsetCommitRequestData commitRequest(String group, String topic, int partition) {
        return new OffsetCommitRequestData()
                .setGroupId(group)
                .setTopics(List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                        .setName(topic)
                        .setPartitions(List.of(new OffsetCommitRequestData.OffsetCommitRequestPartition()
                                .setPartitionIndex(partition)))));
    }

    /// Commits for the first partitions, each in a request of its own.
    private static Errors commit(RawClient client, String group, String topic, int partitions) throws IOException {
        short error = 0;
        for (int partition = 0; partition < partitions && error == 0; partition++) {
            error = client.call(
                            ApiKey.OFFSET_COMMIT,
                            (short) 7,
                            commitRequest(group, topic, partition),
                            OffsetCommitResponseData.class)
                    .topics()
                    .getFirst()
                    .partitions()
                    .getFirst()
                    .errorCode();
        }
        return Errors.forCode(error);
    }

    private static InitProducerIdResponseData initProducer(RawClient client, String id) throws IOException {
        return client.call(
                ApiKey.INIT_PRODUCER_ID,
                (short) 4,
                new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(60_000),
                InitProducerIdResponseData.class);
    }

    private static Errors addPartition(RawClient client, String id, InitProducerIdResponseData producer, String topic)
            throws IOException {
        var add = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(id)
                .setV3AndBelowProducerId(producer.producerId())
                .setV3AndBelowProducerEpoch(producer.producerEpoch())
                .setV3AndBelowTopics(List.of(new AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic()
                        .setName(topic)
                        .setPartitions(List.of(0))));
        var added = client.call(ApiKey.ADD_PARTITIONS_TO_TXN, (short) 3, add, AddPartitionsToTxnResponseData.class);
        return Errors.forCode(added.resultsByTopicV3AndBelow()
                .getFirst()
                .resultsByPartition()
                .getFirst()
                .partitionErrorCode());
    }

    /// The only member of a new group joins and gives itself an assignment.
    private static Errors formGroup(RawClient client, String group, int assignmentBytes) throws IOException {
        var join = new JoinGroupRequestData()
                .setGroupId(group)
                .setProtocolType("other")
                .setSessionTimeoutMs(60_000)
                .setRebalanceTimeoutMs(60_000)
                .setProtocols(List.of(new JoinGroupRequestData.JoinGroupRequestProtocol().setName("p")));
        var joined = client.call(ApiKey.JOIN_GROUP, (short) 3, join, JoinGroupResponseData.class);
        assertThat(joined.errorCode()).isZero();
        var sync = new SyncGroupRequestData()
                .setGroupId(group)
                .setGenerationId(joined.generationId())
                .setMemberId(joined.memberId())
                .setAssignments(List.of(new SyncGroupRequestData.SyncGroupRequestAssignment()
                        .setMemberId(joined.memberId())
                        .setAssignment(new byte[assignmentBytes])));
        return Errors.forCode(client.call(ApiKey.SYNC_GROUP, (short) 2, sync, SyncGroupResponseData.class)
                .errorCode());
    }

    @Test
    void aGroupIdThatGrowsWhenItIsDecodedClosesOnlyItsConnection() throws Exception {
        short version = 2;
        var out = new ByteBufferWritable();
        out.writeInt(0);
        new RequestHeaderData()
                .setRequestApiKey(ApiKey.OFFSET_COMMIT.id())
                .setRequestApiVersion(version)
                .write(out, (short) 1);
        int groupAt = out.size() + Short.BYTES;
        commitRequest("g".repeat(11_000), "t", 0).write(out, version);
        byte[] frame = out.toByteArray();
        Arrays.fill(frame, groupAt, groupAt + 11_000, (byte) 0xFF);
        ByteBuffer.wrap(frame).putInt(frame.length - Integer.BYTES);

        try (var socket = new Socket(FuzzedNode.ADDRESS, PORTS.plain())) {
            socket.getOutputStream().write(frame);
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
        try (var client = connect()) {
            assertThat(commit(client, "a", "t", 1)).isEqualTo(Errors.NONE);
        }
    }

    @Test
    void aClientWithTheLongestIdJoinsAGroup() throws Exception {
        try (var client =
                new RawClient(new InetSocketAddress(FuzzedNode.ADDRESS, PORTS.plain()), "c".repeat(Short.MAX_VALUE))) {
            assertThat(formGroup(client, "long-client", 1)).isEqualTo(Errors.NONE);
        }
    }

    @Test
    void aCoordinatorFollowsItsTopicsMaxMessageBytes() throws Exception {
        try (var client = connect()) {
            assertThat(formGroup(client, "too-large", 1_500_000)).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);

            assertThat(Calls.set(client, ConfigResource.topic(OFFSETS), "max.message.bytes", "10485760"))
                    .isEqualTo(Errors.NONE);
            assertThat(formGroup(client, "large", 1_500_000)).isEqualTo(Errors.NONE);
            assertThat(Calls.set(client, ConfigResource.topic(OFFSETS), "max.message.bytes", "1048588"))
                    .isEqualTo(Errors.NONE);
        }
    }

    @Test
    void aGroupWhoseTombstonesFillSeveralBatchesIsDeleted() throws Exception {
        String group = "g".repeat(30_000);
        try (var client = connect()) {
            var wide = new CreateTopicsRequestData.CreatableTopic()
                    .setName("wide")
                    .setNumPartitions(40)
                    .setReplicationFactor((short) 1);
            client.call(
                    ApiKey.CREATE_TOPICS,
                    new CreateTopicsRequestData().setTimeoutMs(15_000).setTopics(List.of(wide)),
                    CreateTopicsResponseData.class);
            assertThat(commit(client, group, "wide", 40)).isEqualTo(Errors.NONE);

            for (Errors expected : List.of(Errors.NONE, Errors.GROUP_ID_NOT_FOUND)) {
                var deleted = client.call(
                        ApiKey.DELETE_GROUPS,
                        new DeleteGroupsRequestData().setGroupsNames(List.of(group)),
                        DeleteGroupsResponseData.class);
                assertThat(Errors.forCode(deleted.results().getFirst().errorCode()))
                        .isEqualTo(expected);
            }
        }
    }

    @Test
    void aClientCannotAddAnInternalTopicToItsTransaction() throws Exception {
        try (var client = connect()) {
            var producer = initProducer(client, "a");
            for (String topic : List.of("__transaction_state", OFFSETS)) {
                assertThat(addPartition(client, "a", producer, topic)).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
            }
        }
    }

    @Test
    void aRegularExpressionThatWouldFillTheHeapIsRefused() throws Exception {
        try (var client = connect()) {
            var list = new ListTransactionsRequestData().setTransactionalIdPattern("((a{1000}){1000}){1000}");
            assertThat(client.call(ApiKey.LIST_TRANSACTIONS, list, ListTransactionsResponseData.class)
                            .errorCode())
                    .isEqualTo(Errors.INVALID_REGULAR_EXPRESSION.code());
        }
    }

    @Test
    void aReassignmentDoesNotRepeatALongNameForEachPartition() throws Exception {
        var topic = new AlterPartitionReassignmentsRequestData.ReassignableTopic()
                .setName("n".repeat(30_000))
                .setPartitions(List.of(new AlterPartitionReassignmentsRequestData.ReassignablePartition()));
        try (var client = connect()) {
            var response = client.call(
                    ApiKey.ALTER_PARTITION_REASSIGNMENTS,
                    new AlterPartitionReassignmentsRequestData().setTopics(List.of(topic)),
                    AlterPartitionReassignmentsResponseData.class);
            assertThat(response.responses().getFirst().partitions().getFirst().errorMessage())
                    .startsWith("There is no topic")
                    .hasSizeLessThan(300);
        }
    }

    @Test
    void anInternalTopicTakesOnlyRecordsThatItsCoordinatorCanDecode() throws Exception {
        try (var client = new RawClient(new InetSocketAddress(FuzzedNode.ADDRESS, PORTS.plain()), "__admin_client")) {
            assertThat(Calls.produce(client, List.of(OFFSETS))).isEqualTo(Errors.INVALID_RECORD);
            assertThat(Calls.produce(client, List.of("__transaction_state"))).isEqualTo(Errors.INVALID_RECORD);
        }
    }

    @Test
    void theLargestTransactionThatIsAcceptedCanEnd() throws Exception {
        var topic = ConfigResource.topic("__transaction_state");
        try (var client = connect()) {
            assertThat(Calls.set(client, topic, "max.message.bytes", "400")).isEqualTo(Errors.NONE);
            String id = "x".repeat(300);
            InitProducerIdResponseData producer;
            do {
                id = id.substring(1);
                producer = initProducer(client, id);
            } while (producer.errorCode() != 0 || addPartition(client, id, producer, "t") != Errors.NONE);

            var end = new EndTxnRequestData()
                    .setTransactionalId(id)
                    .setProducerId(producer.producerId())
                    .setProducerEpoch(producer.producerEpoch());
            short error = client.call(ApiKey.END_TXN, (short) 5, end, EndTxnResponseData.class)
                    .errorCode();

            assertThat(Calls.set(client, topic, "max.message.bytes", "1048588")).isEqualTo(Errors.NONE);
            assertThat(Errors.forCode(error)).isEqualTo(Errors.NONE);
        }
    }
}
