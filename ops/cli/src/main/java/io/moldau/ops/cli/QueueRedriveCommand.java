package io.moldau.ops.cli;

import io.moldau.broker.coordinator.group.RedriveGroups;
import io.moldau.ops.report.TextTable;
import io.moldau.ops.report.Words;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `moldau queue redrive`: gives a share group its dead letters again.
@Command(
        name = "redrive",
        description = {
            "Publishes the dead letters of a share group to their original partitions, for that group alone.",
            "",
            "Each letter goes back once: the position in the dead-letter topic is committed in the same transaction, under the group and transactional id moldau-redrive-GROUP. The original topic needs moldau.queue.headers=true. Ordinary consumers of it see the records again.",
            "",
            "GONE counts letters without a copy whose original is deleted. They are passed over, and make the exit status 1.",
            "",
            "It needs DESCRIBE_CONFIGS on GROUP, READ on the dead-letter topic, READ on the group and WRITE on the transactional id moldau-redrive-GROUP, and WRITE and DESCRIBE_CONFIGS on the original topics. Letters without a copy also need READ there."
        },
        footer = {"", "Examples:", "  moldau queue redrive workers --dry-run", "  moldau queue redrive workers -n 100"})
final class QueueRedriveCommand extends ClusterCommand {

    private static final String TOPIC_SETTING = "errors.deadletterqueue.topic.name";

    /// The producer's default buffer. The topic's own limit decides what is too large.
    private static final int MAX_REQUEST_BYTES = 32 << 20;

    @Parameters(paramLabel = "GROUP", description = "The share group.")
    private String group = "";

    @Option(
            names = {"-n", "--max-messages"},
            paramLabel = "N",
            description = "Stop after this many records.")
    private @Nullable Long limit;

    @Option(names = "--dry-run", description = "Only count what would be published.")
    private boolean dryRun;

    QueueRedriveCommand(ToolContext context) {
        super(context);
    }

    @Override
    void check() {
        if (limit != null && limit < 1) {
            throw new ToolException("-n is " + limit + ".", "Give 1 or more, or omit it to redrive all letters.");
        }
    }

    @Override
    int run(Cluster cluster) {
        String topic = deadLetterTopic(cluster);
        if (!QueueSettings.ofGroup(cluster, group, "share.isolation.level").equals("read_committed")) {
            context()
                    .note("Warning: group " + group
                            + " reads uncommitted records, so if this redrive fails or is killed, the next one can give it records a second time. 'moldau configs set group "
                            + group + " share.isolation.level=read_committed' prevents that.");
        }
        AdminCalls calls = Bootstrap.calls(options().properties(), context().machine());
        Clients clients = context().clients();
        var stopped = new AtomicBoolean();
        Redrive redrive = null;
        try (var _ = context().machine().onStop(() -> stopped.set(true));
                Producer<byte[], byte[]> producer = dryRun ? null : clients.producer(producing(calls.timeoutMs()));
                Consumer<byte[], byte[]> letters = clients.consumer(readingLetters());
                Consumer<byte[], byte[]> originals = clients.consumer(reading("read_uncommitted", "none"))) {
            if (producer != null) {
                // Before the positions are read: this fences another redrive and ends its transaction.
                producer.initTransactions();
            }
            var byOffset = new OriginalRecords(originals, context().time(), calls.timeoutMs());
            redrive = new Redrive(
                    context(), new Redrive.Connections(cluster, letters, byOffset, producer, calls.timeoutMs()), group);
            return report(topic, redrive, redrive.run(topic, limit == null ? Long.MAX_VALUE : limit, stopped::get));
        } catch (KafkaException e) {
            throw withProgress(explained(calls, e), redrive);
        } catch (ToolException e) {
            throw withProgress(e, redrive);
        }
    }

    private String deadLetterTopic(Cluster cluster) {
        String topic = NeededAcl.onGroup(AclOperation.DESCRIBE_CONFIGS, group)
                .call(() -> QueueSettings.ofGroup(cluster, group, TOPIC_SETTING));
        if (topic.isEmpty()) {
            throw new ToolException(
                    "Group " + group + " has no dead-letter topic: " + TOPIC_SETTING + " is not set.",
                    "Check the name with 'moldau groups list'.");
        }
        if (!NeededAcl.checkTopic(cluster, topic, AclOperation.READ)) {
            throw new ToolException(
                    "The dead-letter topic " + topic + " of group " + group + " does not exist.",
                    "There is nothing to redrive. Check " + TOPIC_SETTING + " with 'moldau configs show group " + group
                            + "'.");
        }
        return topic;
    }

    private Properties producing(long timeoutMs) {
        Properties properties = options().properties();
        properties.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, RedriveGroups.of(group));
        properties.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, "true");
        properties.put(ProducerConfig.ACKS_CONFIG, "all");
        properties.put(ProducerConfig.LINGER_MS_CONFIG, "0");
        properties.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, Long.toString(timeoutMs));
        properties.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, Long.toString(timeoutMs));
        properties.putIfAbsent(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, Integer.toString(MAX_REQUEST_BYTES));
        // The original may have fitted its topic only because it was compressed.
        properties.putIfAbsent(ProducerConfig.COMPRESSION_TYPE_CONFIG, "lz4");
        return properties;
    }

    private Properties readingLetters() {
        Properties properties = reading("read_committed", "earliest");
        properties.put(ConsumerConfig.GROUP_ID_CONFIG, RedriveGroups.of(group));
        return properties;
    }

    private Properties reading(String isolation, String reset) {
        Properties properties = options().properties();
        properties.remove(ConsumerConfig.GROUP_ID_CONFIG);
        properties.remove(ConsumerConfig.GROUP_INSTANCE_ID_CONFIG);
        properties.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, "false");
        properties.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, "false");
        properties.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, isolation);
        properties.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, reset);
        // A fetch that waits at the end of a partition would hold up the next seek.
        properties.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, "10");
        return properties;
    }

    private ToolException explained(AdminCalls calls, KafkaException failure) {
        Throwable cause = failure;
        while (!(cause instanceof ApiException) && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof TransactionalIdAuthorizationException) {
            return NeededAcl.onTransactionalId(AclOperation.WRITE, RedriveGroups.of(group))
                    .missing();
        }
        if (cause instanceof GroupAuthorizationException) {
            return NeededAcl.onGroup(dryRun ? AclOperation.DESCRIBE : AclOperation.READ, RedriveGroups.of(group))
                    .missing();
        }
        return cause instanceof ProducerFencedException || cause instanceof InvalidProducerEpochException
                ? new ToolException(
                        "Another redrive of group " + group + " has taken over, or the transaction timed out.",
                        "Run the command again when no other is running; it continues at the committed position.")
                : calls.explained("the redrive of group " + group, cause);
    }

    private ToolException withProgress(ToolException failure, @Nullable Redrive redrive) {
        return dryRun || redrive == null || redrive.committed() == 0
                ? failure
                : new ToolException(
                        "Stopped after redriving " + Words.count(redrive.committed(), "record") + ". "
                                + failure.getMessage(),
                        failure.remedy());
    }

    private int report(String topic, Redrive redrive, boolean complete) {
        var table = new TextTable("TOPIC", "PARTITION", "REDRIVEN", "DUPLICATES", "GONE");
        redrive.rows().forEach(it -> table.row(it.topic(), it.partition(), it.redriven(), it.duplicates(), it.gone()));
        String summary = (dryRun ? "Would redrive " : "Redrove ") + Words.count(redrive.committed(), "record")
                + " from " + topic + " to group " + group + "."
                + (redrive.skipped() == 0 ? "" : " Skipped " + Words.count(redrive.skipped(), "record") + " of others.")
                + (complete ? "" : " Stopped before the end of the topic.");
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("group", group);
        json.put("deadLetterTopic", topic);
        json.put("dryRun", dryRun);
        json.put("complete", complete);
        json.put("redriven", redrive.committed());
        json.put("skipped", redrive.skipped());
        json.put("partitions", redrive.rows());
        print(json, redrive.rows().isEmpty() ? summary : table.toString().stripTrailing() + "\n\n" + summary);
        return redrive.rows().stream().anyMatch(it -> it.gone() > 0) ? 1 : DONE;
    }
}
