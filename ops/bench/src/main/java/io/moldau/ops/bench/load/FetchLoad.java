package io.moldau.ops.bench.load;

/// How a topic is read.
///
/// @param maxBytes of one answer
/// @param partitionMaxBytes of one partition in it
public record FetchLoad(
        String topic, int maxWaitMs, int minBytes, int maxBytes, int partitionMaxBytes, boolean readCommitted) {

    private static final int WAIT_MS = 500;
    private static final int MAX_BYTES = 50 << 20;
    private static final int PARTITION_MAX_BYTES = 1 << 20;

    /// With the defaults of Kafka's consumers.
    public static FetchLoad of(String topic) {
        return new FetchLoad(topic, WAIT_MS, 1, MAX_BYTES, PARTITION_MAX_BYTES, false);
    }

    public FetchLoad partitionMaxBytes(int bytes) {
        return new FetchLoad(topic, maxWaitMs, minBytes, maxBytes, bytes, readCommitted);
    }

    public FetchLoad onlyCommitted() {
        return new FetchLoad(topic, maxWaitMs, minBytes, maxBytes, partitionMaxBytes, true);
    }

    public FetchLoad withoutWaiting() {
        return new FetchLoad(topic, 0, minBytes, maxBytes, partitionMaxBytes, readCommitted);
    }
}
