package io.moldau.ops.safety;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Transactions are committed while the only follower of `__transaction_state` is away, so their PrepareCommit records
/// time out while the writes of other producers are rejected. When the follower is back, all of them must end.
///
/// Only in the long form, because the coordinator's write timeout of 15 s is not a setting.
@RunsIn(Part.SAFETY)
class DecidedTransactionsIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int TRANSACTIONS = 60;

    @TempDir
    private Path folder;

    @Test
    void allEndAfterAnOutageOfTheFollower() throws Exception {
        var plan = ClusterPlan.of(Subject.MOLDAU, folder)
                .controllers(9)
                .brokers(1, 2)
                .with("transaction.state.log.replication.factor", "2")
                .with("transaction.state.log.min.isr", "2")
                .with("transaction.state.log.num.partitions", "1");
        var producers = new HashMap<String, KafkaProducer<String, String>>();
        try (var cluster = ClusterProcesses.start(plan);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                var admin = cluster.view().admin();
                admin.fenceProducers(List.of("first")).all().get();
                int leader = cluster.view().leader("__transaction_state", 0);
                var follower = cluster.node(3 - leader);
                admin.createTopics(List.of(new NewTopic("t", Map.of(0, List.of(leader)))))
                        .all()
                        .get();
                for (int i = 0; i < TRANSACTIONS; i++) {
                    var producer = TextClients.producer(
                            cluster.bootstrap(),
                            Map.of(
                                    "transactional.id",
                                    "txn-" + i,
                                    "transaction.timeout.ms",
                                    600_000,
                                    "retry.backoff.ms",
                                    1,
                                    "retry.backoff.max.ms",
                                    1));
                    producers.put("txn-" + i, producer);
                    producer.initTransactions();
                    producer.beginTransaction();
                    producer.send(new ProducerRecord<>("t", "value")).get();
                }

                follower.pause();
                for (var producer : producers.values()) {
                    threads.execute(producer::commitTransaction);
                    // Each decision gets a batch of its own.
                    Await.pass(Duration.ofMillis(10));
                }
                follower.kill();
                cluster.await(
                        "the follower has left the ISR",
                        PATIENCE,
                        () -> cluster.view().underMinIsr("__transaction_state", 2) == 1);
                for (int i = 0; i < 8; i++) {
                    var other = TextClients.producer(
                            cluster.bootstrap(),
                            Map.of("transactional.id", "other-" + i, "retry.backoff.ms", 0, "retry.backoff.max.ms", 0));
                    producers.put("other-" + i, other);
                    threads.execute(other::initTransactions);
                }
                Await.pass(Duration.ofSeconds(17));
                follower.start();
                // The retrying producers leave little processor time for a start.
                cluster.await(
                        "the follower is in the ISR again",
                        Duration.ofMinutes(3),
                        () -> cluster.view().underMinIsr("__transaction_state", 2) == 0);

                var ids = producers.keySet().stream()
                        .filter(id -> id.startsWith("txn-"))
                        .toList();
                cluster.await(
                        "every transaction has ended",
                        PATIENCE,
                        () -> admin.describeTransactions(ids).all().get().values().stream()
                                .allMatch(it -> it.state() == TransactionState.COMPLETE_COMMIT));
                assertThat(TextClients.read(cluster.bootstrap(), new TopicPartition("t", 0), 0))
                        .hasSize(TRANSACTIONS);
            } finally {
                producers.values().forEach(producer -> producer.close(Duration.ZERO));
            }
        }
    }
}
