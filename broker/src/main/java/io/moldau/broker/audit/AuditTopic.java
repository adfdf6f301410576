package io.moldau.broker.audit;

import io.moldau.broker.peer.BrokerLinks;
import io.moldau.broker.peer.PartitionClient;
import io.moldau.broker.peer.PeerClients;
import io.moldau.common.ApiError;
import io.moldau.common.Endpoint;
import io.moldau.common.TopicPartition;
import io.moldau.common.time.Time;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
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

    private static final int TIMEOUT_MS = 5_000;

    private final String topic;
    private final BrokerLinks links;
    private final PartitionClient client;
    private final Supplier<MetadataImage> image;
    private final Time time;
    private boolean failing;

    /// @param listener of the brokers that is for nodes; null takes the first of each
    public AuditTopic(
            String topic, @Nullable String listener, PeerClients peers, Supplier<MetadataImage> image, Time time) {
        this.topic = topic;
        this.links = new BrokerLinks(broker -> endpoint(broker, listener), "audit", peers, image);
        this.client = new PartitionClient(links, image, TIMEOUT_MS);
        this.image = image;
        this.time = time;
    }

    @Override
    public boolean write(List<String> lines) throws InterruptedException {
        String failure = send(lines);
        if (failure != null && !failing) {
            LOG.warn("Cannot write the audit trail to its topic, entries are queued topic={}: {}", topic, failure);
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
                return produce(partition.getKey(), lines);
            }
        }
        return "it has no leader";
    }

    private @Nullable String produce(int partition, List<String> lines) throws InterruptedException {
        var batch = new BatchBuilder();
        lines.forEach(line -> batch.append(time.milliseconds(), null, line.getBytes(StandardCharsets.UTF_8)));
        try {
            ApiError result = client.produce(new TopicPartition(topic, partition), batch.build())
                    .get(2L * TIMEOUT_MS, TimeUnit.MILLISECONDS);
            return result.isFailure() ? result.error() + " " + result.messageOrDefault() : null;
        } catch (ExecutionException | TimeoutException e) {
            return e.toString();
        }
    }

    private static Endpoint endpoint(BrokerRegistration broker, @Nullable String listener) {
        Endpoint named = listener == null ? null : broker.listener(listener);
        return named == null ? broker.listeners().getFirst() : named;
    }

    @Override
    public void close() {
        links.close();
    }
}
