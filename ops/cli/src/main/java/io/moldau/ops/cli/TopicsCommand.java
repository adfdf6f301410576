package io.moldau.ops.cli;

import io.moldau.ops.cli.Cluster.Setting;
import io.moldau.ops.report.Picture.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `moldau topics`: what topics there are and how they are, and changes of them.
@Command(
        name = "topics",
        description = "Lists, describes, creates, changes, moves, deletes and undeletes topics.",
        footer = {
            "",
            "Examples:",
            "  moldau topics list",
            "  moldau topics create orders -p 6 -r 3 -c retention.ms=86400000",
            "  moldau topics describe orders",
            "  moldau topics alter orders -p 12",
            "  moldau topics delete orders"
        })
final class TopicsCommand {

    /// What a topic is to be like.
    static final class Shape {

        @Option(
                names = {"-p", "--partitions"},
                paramLabel = "N",
                description = "The partition count; it cannot be reduced (default for a new topic: the cluster's"
                        + " num.partitions).")
        @Nullable
        Integer partitions;

        @Option(
                names = {"-r", "--replication-factor"},
                paramLabel = "N",
                description = "Replicas per partition (default for a new topic: the cluster's"
                        + " default.replication.factor).")
        @Nullable
        Integer replicationFactor;

        @Option(
                names = {"-c", "--config"},
                paramLabel = "KEY=VALUE",
                description = "A setting of the topic; may be repeated.")
        Map<String, String> configs = Map.of();
    }

    /// `moldau topics list`
    @Command(
            name = "list",
            description = {
                "Lists topics with their size, record count and health.",
                "",
                "SIZE is that of one replica, and needs DESCRIBE on the cluster. RECORDS is end offsets minus start offsets: an"
                        + " upper bound for compacted and transactional topics. Both are unknown while a partition is offline."
            },
            footer = {"", "Examples:", "  moldau topics list", "  moldau topics list --internal --json"})
    static final class Listing extends ClusterCommand {

        @Option(names = "--internal", description = "Include internal topics, such as __consumer_offsets.")
        private boolean internal;

        Listing(ToolContext context) {
            super(context);
        }

        @Override
        int run(Cluster cluster) {
            List<Topic> topics = cluster.topics(cluster.topicNames()).stream()
                    .filter(topic -> internal || !topic.internal())
                    .toList();
            TopicUsage usage = cluster.usage(topics);
            print(
                    Map.of(
                            "topics",
                            topics.stream()
                                    .map(topic -> TopicReport.summary(topic, usage))
                                    .toList()),
                    TopicReport.list(topics, usage));
            return DONE;
        }
    }

    /// `moldau topics describe`
    @Command(
            name = "describe",
            description = {
                "Shows the partitions of topics: leader, replicas, in-sync replicas, offsets, size and health.",
                "",
                "The first replica is the preferred leader. ISR are the replicas that have every committed record."
            },
            footer = {
                "",
                "Examples:",
                "  moldau topics describe orders payments",
                "  moldau topics describe --unhealthy"
            })
    static final class Describe extends ClusterCommand {

        @Parameters(paramLabel = "TOPIC", arity = "0..*", description = "Topics; all if none is named.")
        private List<String> names = List.of();

        @Option(
                names = "--unhealthy",
                description = "Only partitions without leader, with too few in-sync replicas, or under-replicated.")
        private boolean unhealthy;

        Describe(ToolContext context) {
            super(context);
        }

        @Override
        int run(Cluster cluster) {
            List<TopicReport> reports = new ArrayList<>();
            List<Topic> topics = cluster.topics(names.isEmpty() ? cluster.topicNames() : names);
            Map<ConfigResource, List<Setting>> all = topics.isEmpty()
                    ? Map.of()
                    : cluster.configs(topics.stream()
                            .map(topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic.name()))
                            .toList());
            TopicUsage usage = cluster.usage(topics);
            for (Topic topic : topics) {
                List<Setting> settings =
                        all.getOrDefault(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()), List.of());
                var report = TopicReport.of(topic, settings, usage);
                report = unhealthy ? report.unhealthy() : report;
                if (!unhealthy || !report.partitions().isEmpty()) {
                    reports.add(report);
                }
            }
            print(
                    Map.of("topics", reports.stream().map(TopicReport::json).toList()),
                    reports.isEmpty()
                            ? unhealthy ? "Every partition is healthy." : "There are no topics."
                            : reports.stream().map(TopicReport::text).collect(Collectors.joining("\n\n")));
            return DONE;
        }
    }

    /// `moldau topics create`
    @Command(
            name = "create",
            description = "Creates a topic.",
            footer = {
                "",
                "Examples:",
                "  moldau topics create orders",
                "  moldau topics create orders -p 6 -r 3 -c cleanup.policy=compact -c min.insync.replicas=2"
            })
    static final class Create extends ClusterCommand {

        @Parameters(paramLabel = "TOPIC", description = "Its name.")
        private String name = "";

        @Mixin
        private final Shape shape = new Shape();

        @Option(names = "--if-not-exists", description = "Succeed if the topic already exists.")
        private boolean ifNotExists;

        @Option(names = "--dry-run", description = "Only validate the request.")
        private boolean dryRun;

        Create(ToolContext context) {
            super(context);
        }

        @Override
        int run(Cluster cluster) {
            if (ifNotExists && cluster.topicNames().contains(name)) {
                print(Map.of("topic", name, "created", false), "Topic " + name + " exists already.");
                return DONE;
            }
            cluster.createTopic(
                    name, optional(shape.partitions), optional(shape.replicationFactor), shape.configs, dryRun);
            print(
                    Map.of("topic", name, "created", !dryRun),
                    "Topic " + name + (dryRun ? " would be created." : " is created."));
            return DONE;
        }

        private static OptionalInt optional(@Nullable Integer value) {
            return value == null ? OptionalInt.empty() : OptionalInt.of(value);
        }
    }

    /// `moldau topics delete`
    @Command(
            name = "delete",
            description = "Deletes topics with all their records. They stay in the trash for moldau.topic.trash.ms.",
            footer = {"", "Examples:", "  moldau topics delete orders payments"})
    static final class Delete extends ClusterCommand {

        @Parameters(paramLabel = "TOPIC", arity = "1..*", description = "Topics.")
        private List<String> names = List.of();

        @Option(names = "--if-exists", description = "Succeed if a topic does not exist.")
        private boolean ifExists;

        Delete(ToolContext context) {
            super(context);
        }

        @Override
        int run(Cluster cluster) {
            Set<String> there = ifExists ? cluster.topicNames() : Set.copyOf(names);
            List<String> deleted = names.stream().filter(there::contains).toList();
            deleted.forEach(cluster::deleteTopic);
            print(
                    Map.of("deleted", deleted),
                    deleted.isEmpty() ? "Nothing to delete." : "Deleted: " + String.join(", ", deleted) + ".");
            return DONE;
        }
    }
}
