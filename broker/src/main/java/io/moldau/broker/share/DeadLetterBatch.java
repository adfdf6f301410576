package io.moldau.broker.share;

import io.moldau.common.Uuid;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.Header;
import io.moldau.wire.record.QueueHeaders;
import io.moldau.wire.record.Record;
import io.moldau.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongToIntFunction;
import org.jspecify.annotations.Nullable;

/// Letters as a record batch. What each is about is in its headers, as Kafka names them (KIP-1191).
///
/// @param lastOffset of the last record that has its letter in here
record DeadLetterBatch(ByteBuffer bytes, int count, long lastOffset) {

    /// About what a record takes besides key, value and headers.
    private static final int RECORD_BYTES = 32;

    private static final String PREFIX = "__dlq.errors.";

    /// These would steer the letter if its topic has `moldau.queue.headers`: it could be refused, expire, or be hidden
    /// from those who read the topic. So they are copied with [#PREFIX] before their names.
    private static final Set<String> STEERING = Set.of(
            QueueHeaders.DELIVER_AT,
            QueueHeaders.DELIVER_AFTER,
            QueueHeaders.EXPIRES_AT,
            QueueHeaders.EXPIRES_AFTER,
            QueueHeaders.GROUP,
            QueueHeaders.REDRIVEN);

    /// Where the records come from.
    ///
    /// @param leaderEpochs in which each offset was written; -1 if that is not known
    record Origin(String groupId, String topic, Uuid topicId, int partition, LongToIntFunction leaderEpochs) {}

    /// Letters for the first of the records, one at least, and no more than fit.
    ///
    /// @param all in order
    /// @param originals by offset; a letter without one, or with one that is too large, has only its own headers
    static DeadLetterBatch of(
            Origin origin, List<DeadRecords> all, Map<Long, Record> originals, int maxBytes, long nowMs) {
        var batch = new BatchBuilder();
        long size = RecordBatch.HEADER_SIZE;
        int count = 0;
        long last = -1;
        for (DeadRecords dead : all) {
            for (long offset = dead.first(); offset <= dead.last(); offset++) {
                Record original = originals.get(offset);
                List<Header> errors = headers(origin, dead, offset);
                List<Header> headers = original == null ? errors : joined(original.headers(), errors);
                ByteBuffer key = original == null ? null : original.key();
                ByteBuffer value = original == null ? null : original.value();
                size += RECORD_BYTES + sizeOf(key) + sizeOf(value);
                for (Header header : headers) {
                    size += withLength(header.key().getBytes(StandardCharsets.UTF_8).length)
                            + withLength(sizeOf(header.value()));
                }
                boolean fits = size <= maxBytes;
                if (!fits && count > 0) {
                    return new DeadLetterBatch(batch.build(), count, last);
                }
                batch.appendAt(count++, nowMs, fits ? key : null, fits ? value : null, fits ? headers : errors);
                last = offset;
            }
        }
        return new DeadLetterBatch(batch.build(), count, last);
    }

    /// Without what the original had from being a letter itself.
    private static List<Header> joined(List<Header> original, List<Header> errors) {
        var headers = new ArrayList<Header>();
        for (Header header : original) {
            if (STEERING.contains(header.key())) {
                headers.add(new Header(PREFIX + header.key(), header.value()));
            } else if (!header.key().startsWith(PREFIX)) {
                headers.add(header);
            }
        }
        headers.addAll(errors);
        return headers;
    }

    /// With the varint before them, at most.
    private static int withLength(int bytes) {
        return bytes + (bytes < 1 << 13 ? 2 : 5);
    }

    private static int sizeOf(@Nullable ByteBuffer bytes) {
        return bytes == null ? 0 : bytes.remaining();
    }

    private static List<Header> headers(Origin origin, DeadRecords dead, long offset) {
        var headers = new ArrayList<Header>();
        headers.add(header("topic", origin.topic()));
        headers.add(header("partition", Integer.toString(origin.partition())));
        headers.add(header("offset", Long.toString(offset)));
        headers.add(header("group", origin.groupId()));
        headers.add(header("delivery.count", Integer.toString(dead.deliveryCount())));
        // Part of the record format: only by these words can a reader of the topic tell the causes apart.
        headers.add(header(
                "message",
                switch (dead.cause()) {
                    case REJECTED -> "Offset rejected by client.";
                    case EXHAUSTED -> "Offset delivery count exceeded the threshold.";
                    case EXPIRED -> "Offset expired.";
                }));
        // A new topic of that name, or a truncation, puts another record at the offset. These identify the original
        // without reading it.
        headers.add(header("moldau.topic.id", origin.topicId().toString()));
        headers.add(header(
                "moldau.leader.epoch", Integer.toString(origin.leaderEpochs().applyAsInt(offset))));
        return headers;
    }

    private static Header header(String name, String value) {
        return Header.of(PREFIX + name, value.getBytes(StandardCharsets.UTF_8));
    }
}
