package io.moldau.ops.parity.protocol;

import static org.apache.kafka.common.protocol.ApiKeys.ADD_OFFSETS_TO_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.ADD_PARTITIONS_TO_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_PRODUCERS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_TRANSACTIONS;
import static org.apache.kafka.common.protocol.ApiKeys.END_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.INIT_PRODUCER_ID;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_TRANSACTIONS;
import static org.apache.kafka.common.protocol.ApiKeys.PRODUCE;
import static org.apache.kafka.common.protocol.ApiKeys.TXN_OFFSET_COMMIT;
import static org.apache.kafka.common.protocol.ApiKeys.WRITE_TXN_MARKERS;

/// Transactions, and what a partition knows of its producers.
final class TransactionStories {

    private static final String INIT = "{transactionalId: '$name', transactionTimeoutMs: 300000}";
    private static final String PRODUCER = "{transactionalId: '$name', producerId: $producer, producerEpoch: $epoch}";
    private static final String DESCRIBE = "{transactionalIds: ['$name']}";
    private static final String PRODUCERS = "{topics: [{name: '$name', partitionIndexes: [0, 1]}]}";
    private static final String PARTITION = "[{name: '$name', partitions: [0]}]";
    private static final String WRITE = Scene.produce(
            "acks: -1, transactionalId: '$name'",
            0,
            "{producer: $producer, epoch: $epoch, sequence: 0, transactional: true}");

    private TransactionStories() {}

    static void transaction(Round round) {
        Scene.topic(round);
        int groupCoordinator = round.talkToCoordinator(Scene.GROUP, "$name");
        round.talkToCoordinator(Scene.TRANSACTION, "$name");
        round.observe(DESCRIBE_TRANSACTIONS, "unknown", DESCRIBE);
        round.observe(INIT_PRODUCER_ID, "idempotent", "{transactionalId: null}");
        round.observe(INIT_PRODUCER_ID, "empty id", Scene.with(INIT, "transactionalId: ''"));
        round.observe(INIT_PRODUCER_ID, "long time-out", Scene.with(INIT, "transactionTimeoutMs: 99999999"));
        round.observe(INIT_PRODUCER_ID, "first", INIT);
        remember(round, round.observe(INIT_PRODUCER_ID, "successor", INIT));

        String commit = Scene.with(PRODUCER, "committed: true");
        round.observe(END_TXN, "nothing begun", commit);
        round.observe(ADD_PARTITIONS_TO_TXN, "fenced", add(PARTITION).replace("$epoch", "0"));
        round.observe(ADD_PARTITIONS_TO_TXN, "unknown partition", add("[{name: '$name', partitions: [0, 9]}]"));
        round.observe(ADD_PARTITIONS_TO_TXN, "first", add(PARTITION));
        round.prepare(PRODUCE, WRITE);
        offsets(round, groupCoordinator);
        ongoing(round);

        round.observe(END_TXN, "wrong producer", Scene.with(commit, "producerId: 999999"));
        round.observe(END_TXN, "fenced", Scene.with(commit, "producerEpoch: 9"));
        round.observe(END_TXN, "commit", commit);
        round.request(DESCRIBE_TRANSACTIONS, DESCRIBE)
                .until(it -> it.has("transactionState", "CompleteCommit"))
                .observe("committed");
        round.observe(END_TXN, "commit again", commit);
        round.observe(END_TXN, "abort after commit", PRODUCER);
        round.request(DESCRIBE_PRODUCERS, PRODUCERS).at(1).observe("committed");
    }

    private static void offsets(Round round, int groupCoordinator) {
        String group = Scene.with(PRODUCER, "groupId: '$name'");
        round.observe(ADD_OFFSETS_TO_TXN, "fenced", Scene.with(group, "producerEpoch: 0"));
        round.observe(ADD_OFFSETS_TO_TXN, "first", group);
        String topics = "topics: [{name: '$name', topicId: '$id', partitions: [{committedOffset: 1}]}]";
        String commit = Scene.with(group, topics);
        round.request(TXN_OFFSET_COMMIT, commit).at(groupCoordinator).observe("first");
        round.request(TXN_OFFSET_COMMIT, Scene.with(group, Scene.unknown(topics)))
                .at(groupCoordinator)
                .observe("unknown topic");
        round.request(TXN_OFFSET_COMMIT, Scene.with(commit, "producerEpoch: 0"))
                .at(groupCoordinator)
                .observe("fenced");
        round.request(TXN_OFFSET_COMMIT, Scene.with(commit, "memberId: 'nobody', generationIdOrMemberEpoch: 1"))
                .at(groupCoordinator)
                .observe("unknown member");
    }

    private static void ongoing(Round round) {
        round.observe(DESCRIBE_TRANSACTIONS, "ongoing", DESCRIBE);
        round.request(DESCRIBE_PRODUCERS, PRODUCERS).at(1).observe("ongoing");
        String own = "{producerIdFilters: [$producer]}";
        round.observe(LIST_TRANSACTIONS, "by state", Scene.with(own, "stateFilters: ['Ongoing', 'Nonsense']"));
        round.observe(LIST_TRANSACTIONS, "by duration", Scene.with(own, "durationFilter: 99999999"));
        round.observe(LIST_TRANSACTIONS, "by pattern", Scene.with(own, "transactionalIdPattern: 'raw-.*'"));
        round.observe(LIST_TRANSACTIONS, "invalid pattern", Scene.with(own, "transactionalIdPattern: '('"));
    }

    /// An operator aborts a transaction at its partition.
    static void markers(Round round) {
        Scene.topic(round);
        round.talkToCoordinator(Scene.TRANSACTION, "$name");
        round.request(INIT_PRODUCER_ID, INIT).send();
        remember(round, round.request(INIT_PRODUCER_ID, INIT).send());
        round.prepare(PRODUCE, WRITE);
        String abort = """
                {markers: [{producerId: $producer, producerEpoch: $epoch, coordinatorEpoch: 5,
                  topics: [{name: '$name', partitionIndexes: [0]}]}]}""";
        round.request(WRITE_TXN_MARKERS, abort.replace("$epoch", "0")).at(1).observe("old producer epoch");
        round.request(WRITE_TXN_MARKERS, Scene.unknown(abort)).at(1).observe("unknown topic");
        round.request(WRITE_TXN_MARKERS, abort).at(1).observe("abort");
        round.request(WRITE_TXN_MARKERS, abort.replace("5", "4")).at(1).observe("old coordinator epoch");
        round.request(FETCH, Scene.fetch("isolationLevel: 1", "fetchOffset: 0"))
                .at(1)
                .version(FETCH.latestVersion())
                .until(it -> it.has("lastStableOffset", 2))
                .observe("aborted");
        round.request(DESCRIBE_PRODUCERS, PRODUCERS).at(1).observe("aborted");
        round.request(DESCRIBE_PRODUCERS, PRODUCERS).at(round.cluster().size()).observe("at the last replica");
        round.request(DESCRIBE_PRODUCERS, """
                {topics: [{name: '$name', partitionIndexes: [9]}, {name: 'unknown', partitionIndexes: [0]},
                  {name: 'a/b', partitionIndexes: [0]}]}""").at(1).observe("mistakes");
    }

    private static void remember(Round round, Answer initialised) {
        round.set("producer", initialised.get("producerId"));
        round.set("epoch", initialised.get("producerEpoch"));
    }

    private static String add(String topics) {
        return """
                {transactions: [%s], v3AndBelowTransactionalId: '$name', v3AndBelowProducerId: $producer,
                 v3AndBelowProducerEpoch: $epoch, v3AndBelowTopics: %s}""".formatted(Scene.with(PRODUCER, "topics: " + topics), topics);
    }
}
