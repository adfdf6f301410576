package io.moldau.suites.kafka;

import io.moldau.broker.replica.HostedPartition;
import io.moldau.common.acl.AclEntry;
import io.moldau.log.recovery.CleanShutdownMarker;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.suites.SuiteNode;
import io.moldau.testing.Await;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kafka.cluster.Partition;
import kafka.log.LogManager;
import kafka.network.SocketServer;
import kafka.raft.KafkaRaftManager;
import kafka.server.BrokerServer;
import kafka.server.ControllerServer;
import kafka.server.KafkaApis;
import kafka.server.KafkaConfig;
import kafka.server.ReplicaManager;
import kafka.server.SharedServer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.image.loader.MetadataLoader;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.metadata.LeaderAndIsr;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.raft.LogOffsetMetadata;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.storage.internals.log.LogCleaner;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.apache.kafka.test.TestUtils;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/// A node of Moldau in the shape of Kafka's server objects, as far as tests use these to stop and start a node, to find
/// its port, and to wait until it knows of something.
public final class ServerFacades {
    /// The longest pause of a client between attempts to connect, with jitter. Tests assume that it is over when a
    /// broker has restarted: during it, a share consumer fails acknowledgements without sending them.
    private static final Duration RECONNECT_BACKOFF = Duration.ofMillis(1200);

    private final SuiteNode node;
    private final Map<String, String> settings;

    public ServerFacades(SuiteNode node, Map<String, String> settings) {
        this.node = node;
        this.settings = settings;
    }

    public BrokerServer broker() {
        return server(BrokerServer.class)
                .on("isShutdown", _ -> !node.isRunning())
                .on("brokerState", _ -> node.isRunning() ? BrokerState.RUNNING : BrokerState.SHUTTING_DOWN)
                .on("boundPort", call -> port(call.getArgument(0)))
                .on("metadataCache", _ -> metadataCache())
                .on("logManager", _ -> logManager())
                .on("replicaManager", _ -> replicaManager())
                .on("dataPlaneRequestProcessor", _ -> apis())
                .on(
                        "groupCoordinator",
                        _ -> Facade.of(GroupCoordinator.class, "groupMetadataTopicConfigs", _ -> compacted()))
                .on("sharedServer", _ -> Facade.of(SharedServer.class, "loader", _ -> loader()))
                .build();
    }

    public ControllerServer controller() {
        return server(ControllerServer.class)
                .on("raftManager", _ -> Facade.of(KafkaRaftManager.class, "raftLog", _ -> raftLog()))
                .on("controller", _ -> Facade.of(Controller.class, "findAllTopicIds", _ -> topicIds()))
                .build();
    }

    private <T> Facade<T> server(Class<T> type) {
        return Facade.of(type)
                .does("startup", this::restart)
                .does("shutdown", node::stop)
                .does("awaitShutdown", node::stop)
                .on("config", _ -> new KafkaConfig(settings, false))
                .on("clusterId", _ -> node.node().clusterId())
                .on("authorizerPlugin", _ -> authorizer())
                .on("socketServer", _ -> Facade.of(SocketServer.class, "boundPort", call -> port(call.getArgument(0))));
    }

    /// Tests delete the marker of a clean shutdown to simulate lost data. The run marks would prove that the machine
    /// kept running and nothing was lost, so they are deleted with it.
    private void restart() {
        if (!node.isRunning()) {
            for (String directory : settings.getOrDefault("log.dirs", "").split(",", -1)) {
                if (!Files.exists(Path.of(directory, CleanShutdownMarker.FILE_NAME))) {
                    deleteRunMarks(directory);
                }
            }
        }
        node.start();
        // Other tests restart several brokers within their consumer's max.poll.interval.ms.
        if (settings.containsKey("group.share.record.lock.duration.ms")) {
            Await.pass(RECONNECT_BACKOFF);
        }
    }

    private static void deleteRunMarks(String directory) {
        try {
            Files.deleteIfExists(Path.of(directory, "moldau-run"));
            Files.deleteIfExists(Path.of(directory, "moldau-run-witness"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private MetadataImage image() {
        return node.node().metadata().image();
    }

    private int port(ListenerName name) {
        return node.node().listeners().stream()
                .filter(listener -> listener.listenerName().equals(name.value()))
                .findFirst()
                .orElseThrow()
                .port();
    }

    private MetadataLoader loader() {
        return Facade.of(MetadataLoader.class, "lastAppliedOffset", _ -> image().offset());
    }

    private RaftLog raftLog() {
        return Facade.of(RaftLog.class, "endOffset", _ -> new LogOffsetMetadata(image().offset() + 1));
    }

    private KafkaApis apis() {
        return Facade.of(KafkaApis.class)
                .on("brokerId", _ -> node.node().config().nodeId())
                .on("isConsumerGroupProtocolEnabled", _ -> image().features().groupVersion() > 0)
                .build();
    }

    /// For tests that create the topic of offsets themselves.
    private static Properties compacted() {
        var properties = new Properties();
        properties.setProperty("cleanup.policy", "compact");
        return properties;
    }

    private CompletableFuture<Map<String, Uuid>> topicIds() {
        return CompletableFuture.completedFuture(image().topics().topics().stream()
                .collect(Collectors.toMap(
                        TopicImage::name, topic -> Uuid.fromString(topic.id().toString()))));
    }

    private KRaftMetadataCache metadataCache() {
        return Facade.of(KRaftMetadataCache.class)
                .on(
                        "numPartitions",
                        call -> topic(call.getArgument(0))
                                .map(topic -> topic.partitions().size()))
                .on("getLeaderAndIsr", call -> leaderAndIsr(call.getArgument(0), call.getArgument(1)))
                .on("getAliveBrokerNodes", call -> aliveBrokers(call.getArgument(0)))
                .on("hasAliveBroker", call -> image().cluster().isUnfenced(call.getArgument(0)))
                .build();
    }

    private Optional<TopicImage> topic(String name) {
        return Optional.ofNullable(image().topics().topic(name));
    }

    private Optional<LeaderAndIsr> leaderAndIsr(String name, int index) {
        return topic(name)
                .map(topic -> topic.partition(index))
                .map(partition -> new LeaderAndIsr(
                        // As clients are told: in our metadata a sole replica stays leader while it is stopped.
                        image().cluster().isUnfenced(partition.leader()) ? partition.leader() : LeaderAndIsr.NO_LEADER,
                        partition.leaderEpoch(),
                        partition.isr(),
                        LeaderRecoveryState.valueOf(
                                partition.leaderRecoveryState().name()),
                        partition.partitionEpoch()));
    }

    private List<Node> aliveBrokers(ListenerName name) {
        return image().cluster().brokers().stream()
                .filter(broker -> !broker.fenced())
                .flatMap(broker -> Stream.ofNullable(broker.listener(name.value()))
                        .map(at -> new Node(broker.id(), at.host(), at.port())))
                .toList();
    }

    private LogManager logManager() {
        var logs = node.node().logDirs();
        List<File> folders = logs.directories().stream()
                .map(folder -> folder.path().toFile())
                .toList();
        return Facade.of(LogManager.class)
                .on("getLog", call -> log(call.getArgument(0)))
                .on("getLog$default$2", _ -> false) // Scala's default for "isFuture"
                .on(
                        "cleaner",
                        _ -> Facade.of(
                                LogCleaner.class,
                                "awaitCleaned",
                                call -> awaitCleaned(call.getArgument(0), call.getArgument(1), call.getArgument(2))))
                .on("liveLogDirs", _ -> CollectionConverters.asScala(folders))
                .build();
    }

    private boolean awaitCleaned(TopicPartition partition, long offset, long timeoutMs) throws InterruptedException {
        var log = Objects.requireNonNull(node.node().logDirs().get(ours(partition)));
        TestUtils.waitForCondition(() -> log.cleanedUpTo() >= offset, timeoutMs, partition + " is not compacted");
        return true;
    }

    private ReplicaManager replicaManager() {
        var partitions = Objects.requireNonNull(node.node().view().broker()).partitions();
        return Facade.of(ReplicaManager.class)
                .on("metadataCache", _ -> metadataCache())
                .on("onlinePartition", call -> partition(partitions.get(ours(call.getArgument(0)))))
                .on("localLog", call -> log(call.getArgument(0)))
                .build();
    }

    private Option<UnifiedLog> log(TopicPartition partition) {
        var log = node.node().logDirs().get(ours(partition));
        return log == null
                ? Option.empty()
                : Option.apply(Facade.of(UnifiedLog.class)
                        .on("highWatermark", _ -> log.highWatermark())
                        .on("logEndOffset", _ -> log.logEndOffset())
                        .does("roll", log::roll)
                        .build());
    }

    private static Option<Partition> partition(HostedPartition hosted) {
        if (!(hosted instanceof HostedPartition.Online(var replica))) {
            return Option.empty();
        }
        return Option.apply(
                Facade.of(Partition.class, "leaderIdIfLocal", _ -> Option.when(replica.isLeader(), replica::leaderId)));
    }

    private static io.moldau.common.TopicPartition ours(TopicPartition partition) {
        return new io.moldau.common.TopicPartition(partition.topic(), partition.partition());
    }

    private Option<Plugin<Authorizer>> authorizer() {
        String key = "authorizer.class.name";
        var authorizer = Facade.of(Authorizer.class, "acls", call -> acls(call.getArgument(0)));
        return settings.containsKey(key) ? Option.apply(Plugin.wrapInstance(authorizer, null, key)) : Option.empty();
    }

    private List<AclBinding> acls(AclBindingFilter filter) {
        return image().security().acls().entries().values().stream()
                .map(ServerFacades::binding)
                .filter(filter::matches)
                .toList();
    }

    private static AclBinding binding(AclEntry acl) {
        return new AclBinding(
                new ResourcePattern(
                        ResourceType.valueOf(acl.resourceType().name()),
                        acl.resourceName(),
                        PatternType.valueOf(acl.patternType().name())),
                new AccessControlEntry(
                        acl.principal(),
                        acl.host(),
                        AclOperation.valueOf(acl.operation().name()),
                        AclPermissionType.valueOf(acl.permission().name())));
    }
}
