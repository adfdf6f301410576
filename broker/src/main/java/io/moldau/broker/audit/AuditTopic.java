package io.moldau.broker.audit;

import io.moldau.broker.peer.PeerClient;
import io.moldau.broker.peer.PeerClients;
import io.moldau.broker.peer.PeerResponse;
import io.moldau.common.Endpoint;
import io.moldau.common.time.Time;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.ProduceRequestData.PartitionProduceData;
import io.moldau.wire.message.ProduceRequestData.TopicProduceData;
import io.moldau.wire.message.ProduceResponseData;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.record.BatchBuilder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The topic that holds the audit trail, written to as any producer would: in the node's own name, to a partition that
/// has a leader. Owned by the trail's thread.
public final class AuditTopic implements AuditSink, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AuditTopic.class);

    /// The newest that names topics by their names.
    private static final short PRODUCE_VERSION = 12;

    private static final int TIMEOUT_MS = 5_000;

    private final String topic;
    private final @Nullable String listener;
    private final PeerClients peers;
    private final Supplier<MetadataImage> image;
    private final Time time;
    private @Nullable Endpoint endpoint;
    private @Nullable PeerClient client;
    private boolean failing;

    /// @param listener of the brokers that is for nodes; null takes the first of each
    public AuditTopic(
            String topic, @Nullable String listener, PeerClients peers, Supplier<MetadataImage> image, Time time) {
        this.topic = topic;
        this.listener = listener;
        this.peers = peers;
        this.image = image;
        this.time = time;
    }

    @Override
    public boolean write(List<String> lines) throws InterruptedException {
        String failure = send(lines);
        if (failure != null && !failing) {
            LOG.warn("The audit trail cannot be written to its topic now, lines wait topic={}: {}", topic, failure);
        }
        failing = failure != null;
        return failure == null;
    }

    /// Null, or why not.
    private @Nullable String send(List<String> lines) throws InterruptedException {
        MetadataImage now = image.get();
        TopicImage known = now.topics().topic(topic);
        if (known == null) {
            return "it does not exist; create it, or remove moldau.audit.topic";
        }
        for (Map.Entry<Integer, PartitionRegistration> partition :
                known.partitions().entrySet()) {
            BrokerRegistration leader =
                    now.cluster().broker(partition.getValue().leader());
            if (leader != null && !leader.fenced()) {
                Endpoint named = listener == null ? null : leader.listener(listener);
                return produce(
                        partition.getKey(), named == null ? leader.listeners().getFirst() : named, lines);
            }
        }
        return "it has no leader";
    }

    private @Nullable String produce(int partition, Endpoint to, List<String> lines) throws InterruptedException {
        var batch = new BatchBuilder();
        lines.forEach(line -> batch.append(time.milliseconds(), null, line.getBytes(StandardCharsets.UTF_8)));
        var request = new ProduceRequestData()
                .setAcks((short) -1)
                .setTimeoutMs(TIMEOUT_MS)
                .setTopicData(List.of(new TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new PartitionProduceData()
                                .setIndex(partition)
                                .setRecords(HeapRecords.of(batch.build()))))));
        try (PeerResponse answer =
                connected(to).send(PRODUCE_VERSION, request, TIMEOUT_MS).get(2L * TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
            var result = answer.as(ProduceResponseData.class)
                    .responses()
                    .getFirst()
                    .partitionResponses()
                    .getFirst();
            return result.errorCode() == 0 ? null : "error " + result.errorCode() + " " + result.errorMessage();
        } catch (ExecutionException | TimeoutException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private PeerClient connected(Endpoint to) {
        PeerClient now = client;
        if (now == null || !to.equals(endpoint)) {
            if (now != null) {
                now.close();
            }
            now = peers.connect(to.host(), to.port(), "audit");
            client = now;
            endpoint = to;
        }
        return now;
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
    }
}
