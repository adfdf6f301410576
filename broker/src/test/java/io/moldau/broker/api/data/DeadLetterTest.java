package io.moldau.broker.api.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.net.PooledMemory;
import io.moldau.broker.peer.BrokerConnections;
import io.moldau.broker.peer.PartitionClient;
import io.moldau.broker.peer.PeerResponse;
import io.moldau.broker.replica.AppendTerms;
import io.moldau.broker.share.DeadLetterSettings;
import io.moldau.broker.share.DeadLetterTopic;
import io.moldau.broker.share.DeadLetters;
import io.moldau.broker.share.DeadRecords;
import io.moldau.broker.share.ShareCounters;
import io.moldau.common.ApiError;
import io.moldau.common.Errors;
import io.moldau.common.hazard.Hazards;
import io.moldau.metadata.record.PartitionChangeRecord;
import io.moldau.testing.MockTime;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.ProduceResponseData;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.protocol.Message;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.Compression;
import io.moldau.wire.record.DecompressionLimits;
import io.moldau.wire.record.Header;
import io.moldau.wire.record.Record;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Letters for records that a group could not process, on their way to a topic.
class DeadLetterTest implements BrokerConnections, DeadLetterSettings {

    @TempDir
    Path directory;

    private final MockTime time = new MockTime();
    private final List<ProduceRequestData> sent = new ArrayList<>();
    private final List<Errors> answers = new ArrayList<>();
    private final ShareCounters counters = new ShareCounters();
    private DataNode node;
    private DeadLetterTopic letters;
    private String topic = "dlq.t";
    private boolean copies;
    private boolean creates;
    private boolean accepts = true;
    private int maxBytes = 1 << 20;

    @BeforeEach
    void start() throws Exception {
        node = new DataNode(directory);
        node.createTopic("t", 4);
        var batch = new BatchBuilder();
        for (int i = 0; i < 6; i++) {
            batch.append(1, ("k" + i).getBytes(StandardCharsets.UTF_8), new byte[100]);
        }
        node.partition("t", 3).appendAsLeader(HeapRecords.of(batch.build()), AppendTerms.CLIENT_LEADER, outcome -> {});
        letters = new DeadLetterTopic(new DeadLetterTopic.Services(
                new PartitionClient(this, node.partitions::image, DeadLetterTopic.TIMEOUT_MS),
                node.partitions::image,
                this,
                (name, deadline) -> {
                    node.createTopic(name, 2);
                    return CompletableFuture.completedFuture(ApiError.NONE);
                },
                counters,
                time,
                new PooledMemory(ByteBufAllocator.DEFAULT),
                new Hazards(),
                Runnable::run));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    /// @return why an attempt failed; empty if all records may be archived
    private String write(DeadRecords... records) {
        List<DeadRecords> left = List.of(records);
        while (!left.isEmpty()) {
            switch (letters.write("g", node.partition("t", 3), left).join()) {
                case DeadLetters.Failed failed -> {
                    return failed.reason();
                }
                case DeadLetters.Done(long last) ->
                    left = left.stream()
                            .filter(it -> it.last() > last)
                            .map(it -> new DeadRecords(
                                    Math.max(it.first(), last + 1), it.last(), it.deliveryCount(), it.cause()))
                            .toList();
            }
        }
        return "";
    }

    /// All letters that were sent, each as its headers, with the record's key in front.
    private List<String> written() {
        var all = new ArrayList<String>();
        for (ProduceRequestData request : sent) {
            var partition = request.topicData().getFirst().partitionData().getFirst();
            assertThat(partition.index()).isOne();
            var records = (HeapRecords) Objects.requireNonNull(partition.records());
            for (var batch : RecordBatches.toList(records.buffer())) {
                assertThat(batch.isCrcValid()).isTrue();
                batch.records(DecompressionLimits.DEFAULT).forEach(record -> all.add(text(record)));
            }
        }
        return all;
    }

    private static String text(Record record) {
        var text = new StringBuilder();
        text.append(record.key() == null ? "-" : StandardCharsets.UTF_8.decode(record.key()));
        record.headers()
                .forEach(header -> text.append(' ')
                        .append(header.key().replace("__dlq.errors.", ""))
                        .append('=')
                        .append(StandardCharsets.UTF_8.decode(Objects.requireNonNull(header.value()))));
        return text.toString();
    }

    @Test
    void aRecordTooLargeForALetterIsNotLoadedAndItsNeighboursAre() {
        node.createTopic("dlq.t", 2);
        copies = true;
        var batch = new BatchBuilder().compression(Compression.GZIP);
        for (int valueBytes : new int[] {10, 65 << 20, 10}) {
            batch.append(1, "key".getBytes(StandardCharsets.UTF_8), new byte[valueBytes]);
        }
        node.partition("t", 3).appendAsLeader(HeapRecords.of(batch.build()), AppendTerms.CLIENT_LEADER, outcome -> {});

        assertThat(write(new DeadRecords(6, 8, 1, true))).isEmpty();
        assertThat(written()).extracting(it -> it.split(" ", -1)[0]).containsExactly("key", "-", "key");
    }

    @Test
    void headersTellWhatHappened() {
        node.createTopic("dlq.t", 2);
        assertThat(write(new DeadRecords(1, 1, 1, true), new DeadRecords(4, 5, 5, false)))
                .isEmpty();
        String identity = " moldau.topic.id=" + node.partition("t", 3).topicId() + " moldau.leader.epoch=0";
        assertThat(written())
                .allMatch(it -> it.endsWith(identity))
                .map(it -> it.replace(identity, ""))
                .containsExactly(
                        "- topic=t partition=3 offset=1 group=g delivery.count=1 message=Offset rejected by client.",
                        "- topic=t partition=3 offset=4 group=g delivery.count=5"
                                + " message=Offset delivery count exceeded the threshold.",
                        "- topic=t partition=3 offset=5 group=g delivery.count=5"
                                + " message=Offset delivery count exceeded the threshold.");
    }

    @Test
    void aCopyKeepsItsHeadersButNoneThatWouldSteerTheLetter() {
        copy(List.of(List.of(
                header("trace", "a"),
                header("__dlq.errors.topic", "older"),
                header("moldau-deliver-at", "soon"),
                header("moldau-group", "g"),
                header("trace", "b"))));

        assertThat(written())
                .singleElement()
                .asString()
                .startsWith("key trace=a moldau-deliver-at=soon moldau-group=g trace=b topic=t partition=3 offset=6 ");
        assertThat(RecordBatch.at(batches().getFirst())
                        .records(DecompressionLimits.DEFAULT)
                        .getFirst()
                        .headers())
                .extracting(Header::key)
                .contains("__dlq.errors.moldau-deliver-at", "__dlq.errors.moldau-group")
                .noneMatch(it -> it.startsWith("moldau-"));
    }

    @Test
    void headersCountTowardsTheSizeOfABatch() {
        maxBytes = 1_000;
        List<Header> fitting = List.of(header("\u20ac".repeat(150), "x"));
        copy(List.of(fitting, fitting, List.of(header("large", "x".repeat(900)))));

        assertThat(batches()).allMatch(it -> it.remaining() <= maxBytes);
        assertThat(written()).extracting(it -> it.substring(0, 5)).containsExactly("key \u20ac", "key \u20ac", "- top");
    }

    @Test
    void theHeadersInMemoryAreBounded() {
        List<Header> many = Collections.nCopies(10_000, header("", ""));
        copy(List.of(many, many, Collections.nCopies(20_000, header("", ""))));

        assertThat(sent).hasSize(2);
        assertThat(written()).extracting(it -> it.substring(0, 5)).containsExactly("key =", "key =", "- top");
    }

    /// Appends a record with each list of headers, and writes their letters with copies.
    private void copy(List<List<Header>> records) {
        node.createTopic("dlq.t", 2);
        copies = true;
        var batch = new BatchBuilder();
        for (int i = 0; i < records.size(); i++) {
            batch.appendAt(i, 1, StandardCharsets.UTF_8.encode("key"), null, records.get(i));
        }
        node.partition("t", 3).appendAsLeader(HeapRecords.of(batch.build()), AppendTerms.CLIENT_LEADER, outcome -> {});
        assertThat(write(new DeadRecords(6, 5 + records.size(), 1, true))).isEmpty();
    }

    private List<ByteBuffer> batches() {
        return sent.stream()
                .map(it -> it.topicData().getFirst().partitionData().getFirst().records())
                .map(it -> ((HeapRecords) Objects.requireNonNull(it)).buffer())
                .toList();
    }

    private static Header header(String name, String value) {
        return Header.of(name, value.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void recordsAreCopiedInBatchesThatFit() {
        node.createTopic("dlq.t", 2);
        copies = true;
        maxBytes = 900;
        assertThat(write(new DeadRecords(0, 5, 1, true))).isEmpty();
        assertThat(sent).hasSizeGreaterThan(1);
        assertThat(written()).hasSize(6).allMatch(it -> it.matches("k(\\d) .* offset=\\1 .*"));
    }

    @Test
    void scatteredRecordsShareOneRequest() {
        node.createTopic("dlq.t", 2);
        copies = true;
        assertThat(write(new DeadRecords(0, 0, 1, true), new DeadRecords(2, 3, 5, false)))
                .isEmpty();
        assertThat(sent).hasSize(1);
        assertThat(written()).extracting(it -> it.substring(0, 2)).containsExactly("k0", "k2", "k3");
    }

    @Test
    void aRecordThatIsTooLargeGetsALetterWithoutIt() {
        node.createTopic("dlq.t", 2);
        copies = true;
        maxBytes = 320;
        assertThat(write(new DeadRecords(0, 1, 1, true))).isEmpty();
        assertThat(written()).hasSize(2).allMatch(it -> it.startsWith("- topic=t"));
    }

    @Test
    void onlyRemovingTheSettingDiscardsRecords() {
        var dead = new DeadRecords(0, 0, 1, true);
        assertThat(write(dead)).contains("'dlq.t'", "does not exist");
        creates = true;
        assertThat(write(dead)).isEmpty();
        answers.add(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(write(dead)).contains("NOT_ENOUGH_REPLICAS");
        accepts = false;
        assertThat(write(dead)).contains("errors.deadletterqueue.group.enable=true");
        topic = "t";
        assertThat(write(dead)).contains("must begin with 'dlq.'");
        assertThat(counters.lettersLost()).isZero();

        topic = "";
        assertThat(letters.isWanted("g")).isFalse();
        assertThat(write(dead)).isEmpty();
        assertThat(sent).hasSize(2);
        assertThat(counters.lettersWritten()).isOne();
        assertThat(counters.lettersLost()).isOne();
    }

    @Test
    void aFailedReadOfTheOriginalWritesNothing() {
        node.createTopic("dlq.t", 2);
        copies = true;
        node.change(
                "t",
                3,
                node.registration("t", 3)
                        .merge(PartitionChangeRecord.newBuilder().setLeader(-1).build()));
        assertThat(write(new DeadRecords(0, 0, 1, true))).contains("offset 0 of t-3 cannot be read");
        assertThat(sent).isEmpty();
    }

    @Override
    public CompletableFuture<PeerResponse> send(int brokerId, short apiVersion, Message request, long timeoutMs) {
        assertThat(brokerId).isEqualTo(DataNode.NODE_ID);
        sent.add((ProduceRequestData) request);
        Errors error = answers.isEmpty() ? Errors.NONE : answers.removeFirst();
        var response = new ProduceResponseData()
                .setResponses(List.of(new ProduceResponseData.TopicProduceResponse()
                        .setPartitionResponses(List.of(
                                new ProduceResponseData.PartitionProduceResponse().setErrorCode(error.code())))));
        return CompletableFuture.completedFuture(new PeerResponse(response, 0, () -> {}));
    }

    @Override
    public String topic(String groupId) {
        return topic;
    }

    @Override
    public boolean copiesRecords(String groupId) {
        return copies;
    }

    @Override
    public String namePrefix() {
        return "dlq.";
    }

    @Override
    public boolean createsTopics() {
        return creates;
    }

    @Override
    public boolean accepts(String name) {
        return accepts;
    }

    @Override
    public int maxMessageBytes(String name) {
        return maxBytes;
    }
}
