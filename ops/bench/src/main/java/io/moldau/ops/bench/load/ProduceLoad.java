package io.moldau.ops.bench.load;

import java.util.Map;

/// What is produced, and how.
///
/// @param partitions of the topic
/// @param perRequest partitions that get a batch in each request
/// @param inFlight requests of each connection that may wait for their answers
/// @param acks as in Produce: -1 for all
/// @param idempotent whether the producers have ids, so that duplicates are found
/// @param requestsPerSecond over all connections; 0 for as many as go
/// @param settings of the topic
public record ProduceLoad(
        String topic,
        Batches batches,
        int partitions,
        int perRequest,
        int replicas,
        int connections,
        int inFlight,
        short acks,
        boolean idempotent,
        double requestsPerSecond,
        Map<String, String> settings) {

    private static final int IN_FLIGHT = 5;

    /// One partition, one connection, acks=1, as fast as it goes.
    public static ProduceLoad of(String topic, Batches batches) {
        return new ProduceLoad(topic, batches, 1, 1, 1, 1, IN_FLIGHT, (short) 1, false, 0, Map.of());
    }

    public ProduceLoad partitions(int count, int inEachRequest) {
        return new ProduceLoad(
                topic,
                batches,
                count,
                inEachRequest,
                replicas,
                connections,
                inFlight,
                acks,
                idempotent,
                requestsPerSecond,
                settings);
    }

    public ProduceLoad replicas(int count) {
        return new ProduceLoad(
                topic,
                batches,
                partitions,
                perRequest,
                count,
                connections,
                inFlight,
                acks,
                idempotent,
                requestsPerSecond,
                settings);
    }

    public ProduceLoad connections(int count, int inFlightEach) {
        return new ProduceLoad(
                topic,
                batches,
                partitions,
                perRequest,
                replicas,
                count,
                inFlightEach,
                acks,
                idempotent,
                requestsPerSecond,
                settings);
    }

    public ProduceLoad acksAll() {
        return new ProduceLoad(
                topic,
                batches,
                partitions,
                perRequest,
                replicas,
                connections,
                inFlight,
                (short) -1,
                idempotent,
                requestsPerSecond,
                settings);
    }

    /// With acks=all, as Kafka asks of such producers.
    public ProduceLoad idempotently() {
        return new ProduceLoad(
                topic,
                batches,
                partitions,
                perRequest,
                replicas,
                connections,
                inFlight,
                (short) -1,
                true,
                requestsPerSecond,
                settings);
    }

    /// Of batches as they are sent, compressed or not.
    public ProduceLoad megabytesPerSecond(double megabytes) {
        return requestsPerSecond(
                megabytes * 1e6 / perRequest / batches.encode(0).remaining());
    }

    /// Of batches as they are sent; 0 for as many as go.
    public double bytesPerSecond() {
        return requestsPerSecond * perRequest * batches.encode(0).remaining();
    }

    public ProduceLoad unthrottled() {
        return requestsPerSecond(0);
    }

    public ProduceLoad requestsPerSecond(double requests) {
        return new ProduceLoad(
                topic,
                batches,
                partitions,
                perRequest,
                replicas,
                connections,
                inFlight,
                acks,
                idempotent,
                requests,
                settings);
    }

    public ProduceLoad settings(Map<String, String> ofTopic) {
        return new ProduceLoad(
                topic,
                batches,
                partitions,
                perRequest,
                replicas,
                connections,
                inFlight,
                acks,
                idempotent,
                requestsPerSecond,
                ofTopic);
    }
}
