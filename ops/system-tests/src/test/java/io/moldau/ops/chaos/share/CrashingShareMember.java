package io.moldau.ops.chaos.share;

import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.client.RawClient;
import io.moldau.testing.Await;
import io.moldau.wire.message.MetadataRequestData;
import io.moldau.wire.message.MetadataResponseData;
import io.moldau.wire.message.ShareAcknowledgeRequestData;
import io.moldau.wire.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import io.moldau.wire.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import io.moldau.wire.message.ShareAcknowledgeRequestData.AcknowledgementBatch;
import io.moldau.wire.message.ShareAcknowledgeResponseData;
import io.moldau.wire.message.ShareFetchRequestData;
import io.moldau.wire.message.ShareFetchRequestData.FetchPartition;
import io.moldau.wire.message.ShareFetchRequestData.FetchTopic;
import io.moldau.wire.message.ShareFetchResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.protocol.Message;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.AcknowledgeType;

/// Speaks the protocol itself with one broker, for two things that Kafka's consumer cannot do in a test's process: know
/// when each record was asked for, and die without a word. It fetches all that the broker leads, and joins no group for
/// that.
final class CrashingShareMember extends ShareMember {
    private static final int CRASHES_ONE_IN = 15;

    /// Of crashes: the connection stays, as when a machine stops.
    private static final int HANGS_ONE_IN = 8;
    private static final int MAX_RECORDS = 100;
    private static final Duration RECONNECT = Duration.ofMillis(200);

    private final NodeHandle broker;

    CrashingShareMember(NodeHandle broker, ShareHistory history, RandomGenerator random) {
        super(history, random);
        this.broker = broker;
    }

    @Override
    void live() {
        try (var client = new RawClient(
                new InetSocketAddress(broker.plan().address(), broker.plan().clientPort()), "crashing")) {
            consume(new Session(client));
        } catch (IOException | UncheckedIOException | MalformedMessageException brokerIsGone) {
            Await.pass(RECONNECT);
        }
    }

    private void consume(Session session) {
        while (!isStopped()) {
            long asked = System.nanoTime();
            List<Held> held = session.fetch();
            var fetch = new Interval(asked, System.nanoTime());
            if (held.isEmpty()) {
                // The next session finds out what the broker leads by then.
                Await.pass(RECONNECT);
                return;
            }
            if (random.nextInt(CRASHES_ONE_IN) == 0) {
                if (random.nextInt(HANGS_ONE_IN) == 0) {
                    Await.pass(ShareRun.LOCK.plusMillis(300));
                }
                abandon(held, fetch);
                return;
            }
            answer(held, fetch, session::acknowledge);
        }
    }

    private final class Session {
        private final RawClient client;
        private final String memberId = Long.toHexString(random.nextLong());
        private final FetchTopic led;
        private int epoch;

        Session(RawClient client) {
            this.client = client;
            var request = new MetadataRequestData()
                    .setAllowAutoTopicCreation(false)
                    .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(ShareRun.TOPIC)));
            var topic = call(ApiKey.METADATA, request, MetadataResponseData.class)
                    .topics()
                    .getFirst();
            led = new FetchTopic()
                    .setTopicId(topic.topicId())
                    .setPartitions(topic.partitions().stream()
                            .filter(it -> it.leaderId() == broker.id())
                            .map(it -> new FetchPartition().setPartitionIndex(it.partitionIndex()))
                            .toList());
        }

        List<Held> fetch() {
            var request = new ShareFetchRequestData()
                    .setGroupId(ShareRun.GROUP)
                    .setMemberId(memberId)
                    .setShareSessionEpoch(epoch++)
                    .setMaxWaitMs(300)
                    .setMinBytes(1)
                    .setMaxRecords(MAX_RECORDS)
                    .setBatchSize(MAX_RECORDS)
                    .setTopics(List.of(led));
            var held = new ArrayList<Held>();
            for (var topic : call(ApiKey.SHARE_FETCH, request, ShareFetchResponseData.class)
                    .responses()) {
                for (var partition : topic.partitions()) {
                    partition
                            .acquiredRecords()
                            .forEach(run -> LongStream.rangeClosed(run.firstOffset(), run.lastOffset())
                                    .forEach(offset -> held.add(new Held(
                                            new Place(partition.partitionIndex(), offset), run.deliveryCount()))));
                }
            }
            return held;
        }

        Set<Integer> acknowledge(Map<Held, AcknowledgeType> answers) {
            var partitions = new TreeMap<Integer, AcknowledgePartition>();
            answers.forEach((it, type) -> partitions
                    .computeIfAbsent(
                            it.place().partition(), index -> new AcknowledgePartition().setPartitionIndex(index))
                    .acknowledgementBatches()
                    .add(new AcknowledgementBatch()
                            .setFirstOffset(it.place().offset())
                            .setLastOffset(it.place().offset())
                            .setAcknowledgeTypes(List.of(type.id))));
            var request = new ShareAcknowledgeRequestData()
                    .setGroupId(ShareRun.GROUP)
                    .setMemberId(memberId)
                    .setShareSessionEpoch(epoch++)
                    .setTopics(List.of(new AcknowledgeTopic()
                            .setTopicId(led.topicId())
                            .setPartitions(List.copyOf(partitions.values()))));
            return call(ApiKey.SHARE_ACKNOWLEDGE, request, ShareAcknowledgeResponseData.class).responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .filter(it -> it.errorCode() == 0)
                    .map(it -> it.partitionIndex())
                    .collect(Collectors.toSet());
        }

        private <R extends Message> R call(ApiKey api, Message request, Class<R> response) {
            try {
                return client.call(api, request, response);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
