package io.moldau.ops.parity.protocol;

import static org.apache.kafka.common.protocol.ApiKeys.DELETE_RECORDS;
import static org.apache.kafka.common.protocol.ApiKeys.FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.INIT_PRODUCER_ID;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_FOR_LEADER_EPOCH;
import static org.apache.kafka.common.protocol.ApiKeys.PRODUCE;

import java.util.List;

/// Writing, reading, finding and deleting records.
final class RecordStories {

    private RecordStories() {}

    static void produce(Round round) {
        Scene.topic(round);
        round.observe(PRODUCE, "first batch", Scene.produce(0, "{count: 2}"));
        round.observe(PRODUCE, "zstd", Scene.produce("acks: 1", 0, "{codec: 'zstd'}"));
        round.observe(PRODUCE, "unknown topic", Scene.unknown(Scene.produce(0, "{}")));
        round.observe(PRODUCE, "unknown partition", Scene.produce(9, "{}"));
        round.observe(PRODUCE, "invalid acks", Scene.produce("acks: 2", 0, "{}"));
        round.observe(PRODUCE, "too large", Scene.produce(0, "{valueBytes: 2000}"));
        round.observe(PRODUCE, "bad checksum", Scene.produce(0, "{corrupt: true}"));
        round.observe(PRODUCE, "no batch", Scene.produce(0, "{count: 0}"));
        round.observe(PRODUCE, "far future", Scene.produce(0, "{timestamp: 9000000000000}"));

        round.set(
                "producer",
                round.prepare(INIT_PRODUCER_ID, "{transactionalId: null}").get("producerId"));
        String first = Scene.produce(1, "{producer: $producer, epoch: 1, sequence: 0}");
        round.observe(PRODUCE, "idempotent", first);
        round.observe(PRODUCE, "duplicate", first);
        round.observe(PRODUCE, "gap in sequence", Scene.produce(1, "{producer: $producer, epoch: 1, sequence: 5}"));
        round.observe(PRODUCE, "old epoch", Scene.produce(1, "{producer: $producer, epoch: 0, sequence: 1}"));
        if (round.cluster().size() > 1) {
            round.request(PRODUCE, Scene.produce(0, "{}")).at(2).observe("at a follower");
        }
        if (round.isFirst()) {
            for (int version = 0; version < PRODUCE.oldestVersion(); version++) {
                round.request(PRODUCE, Scene.produce(0, "{}")).version(version).observe("removed version");
            }
        }
    }

    static void fetch(Round round) {
        Scene.topicWithRecords(round);
        String all = Scene.fetch("minBytes: 0", "fetchOffset: 0");
        round.observe(FETCH, "all", all);
        round.observe(FETCH, "inside a batch", Scene.fetch("isolationLevel: 1", "fetchOffset: 4"));
        round.observe(FETCH, "one byte", Scene.with(all, "maxBytes: 1"));
        round.observe(FETCH, "at the end", Scene.fetch("minBytes: 1, maxWaitMs: 1", "fetchOffset: 5"));
        round.observe(FETCH, "beyond the end", Scene.fetch("minBytes: 0", "fetchOffset: 6"));
        round.observe(FETCH, "unknown topic", Scene.unknown(all));
        round.observe(FETCH, "unknown partition", Scene.fetch("minBytes: 0", "partition: 9"));
        round.observe(FETCH, "future leader epoch", Scene.fetch("minBytes: 0", "currentLeaderEpoch: 7"));
        round.observe(FETCH, "diverged", Scene.fetch("minBytes: 0", "fetchOffset: 9, lastFetchedEpoch: 0"));
        if (round.cluster().size() > 1) {
            round.request(FETCH, all)
                    .at(2)
                    .until(it -> it.has("highWatermark", 5) || !it.isSuccess())
                    .observe("at a follower");
        }
        if (round.version(FETCH) >= 7) {
            sessions(round);
        }
    }

    private static void sessions(Round round) {
        Answer opened = round.request(FETCH, Scene.fetch("sessionEpoch: 0", "fetchOffset: 5"))
                .masking("sessionId")
                .observe("new session");
        round.set("session", opened.get("sessionId"));
        round.request(FETCH, "{sessionId: $session, sessionEpoch: 1}")
                .masking("sessionId")
                .observe("no news");
        round.prepare(PRODUCE, Scene.produce(0, "{}"));
        round.request(FETCH, "{sessionId: $session, sessionEpoch: 2}")
                .masking("sessionId")
                .observe("news");
        round.observe(FETCH, "wrong session epoch", "{sessionId: $session, sessionEpoch: 9}");
        round.observe(FETCH, "end of session", "{sessionId: $session, sessionEpoch: -1}");
        round.observe(FETCH, "ended session", "{sessionId: $session, sessionEpoch: 3}");
    }

    static void offsets(Round round) {
        Scene.topicWithRecords(round);
        for (int timestamp : List.of(-1, -2, -3, -4, -5, -6, -7, 0, 2001, 3000)) {
            round.observe(
                    LIST_OFFSETS,
                    "timestamp " + timestamp,
                    listOffsets("{timestamp: %d}, {partitionIndex: 1, timestamp: %d}".formatted(timestamp, timestamp)));
        }
        round.observe(LIST_OFFSETS, "unknown topic", Scene.unknown(listOffsets("{timestamp: -1}")));
        round.observe(LIST_OFFSETS, "partition twice", listOffsets("{timestamp: -1}, {timestamp: -2}"));
        round.observe(LIST_OFFSETS, "future leader epoch", listOffsets("{timestamp: -1, currentLeaderEpoch: 7}"));
    }

    static void deletion(Round round) {
        Scene.topicWithRecords(round);
        round.observe(
                OFFSET_FOR_LEADER_EPOCH, "current", "{topics: [{topic: '$name', partitions: [{}, {partition: 1}]}]}");
        round.observe(OFFSET_FOR_LEADER_EPOCH, "mistakes", """
                {topics: [{topic: '$name',
                  partitions: [{leaderEpoch: 7}, {partition: 1, currentLeaderEpoch: 7}, {partition: 9}]}]}""");
        round.observe(DELETE_RECORDS, "some", deleteRecords(2));
        round.observe(DELETE_RECORDS, "fewer", deleteRecords(1));
        round.observe(DELETE_RECORDS, "beyond the end", deleteRecords(9));
        round.observe(DELETE_RECORDS, "negative", deleteRecords(-2));
        round.observe(DELETE_RECORDS, "unknown topic", Scene.unknown(deleteRecords(1)));
        round.observe(DELETE_RECORDS, "all", deleteRecords(-1));
    }

    private static String listOffsets(String partitions) {
        return "{replicaId: -1, timeoutMs: 60000, topics: [{name: '$name', partitions: [" + partitions + "]}]}";
    }

    private static String deleteRecords(int offset) {
        return "{timeoutMs: 60000, topics: [{name: '$name', partitions: [{offset: " + offset + "}]}]}";
    }
}
