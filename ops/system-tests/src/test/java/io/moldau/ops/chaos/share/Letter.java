package io.moldau.ops.chaos.share;

import java.nio.charset.StandardCharsets;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/// A record of the dead-letter topic.
///
/// @param rejected by a member; else the record was delivered as often as allowed
record Letter(Place place, int count, boolean rejected, String value) {
    static Letter of(ConsumerRecord<byte[], byte[]> record) {
        return new Letter(
                new Place(Integer.parseInt(header(record, "partition")), Long.parseLong(header(record, "offset"))),
                Integer.parseInt(header(record, "delivery.count")),
                header(record, "message").contains("reject"),
                record.value() == null ? "" : new String(record.value(), StandardCharsets.UTF_8));
    }

    private static String header(ConsumerRecord<byte[], byte[]> record, String name) {
        return new String(record.headers().lastHeader("__dlq.errors." + name).value(), StandardCharsets.UTF_8);
    }
}
