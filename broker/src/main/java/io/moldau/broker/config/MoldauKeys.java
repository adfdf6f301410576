package io.moldau.broker.config;

import static io.moldau.common.config.ConfigKey.Importance.LOW;

import io.moldau.common.config.ConfigKey;
import io.moldau.common.config.ConfigType;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Keys that Kafka does not have.
public final class MoldauKeys {

    private static final Pattern ADMIN_ADDRESS =
            Pattern.compile("http://([^/:\\[\\]]+|\\[[0-9a-fA-F:.%]+])?:(\\d{1,5})/?");

    /// What nobody guesses at a few tries a second.
    private static final int SHORTEST_TOKEN = 16;

    public static final ConfigKey<String> CLUSTER_ID = ConfigKey.of(
                    "moldau.cluster.id",
                    ConfigType.string().checked(NodeConfig::reasonAgainstClusterId, "22 characters of URL-safe base64"))
            .importance(LOW)
            .describedAs("Id of the cluster that this node belongs to. Unset, the id in the data directory"
                    + " applies; a new node asks the controllers, a single node generates one, and the"
                    + " first voters of a cluster derive one from `controller.quorum.voters`.");

    public static final ConfigKey<Boolean> JOIN_ONLY = ConfigKey.of("moldau.join.only", ConfigType.bool())
            .defaultTo(false)
            .describedAs("Whether this node only joins the cluster at `controller.quorum.bootstrap.servers` and never"
                    + " founds one. Its first start is refused if a running node has its id. Set by `--join`.");

    public static final ConfigKey<Integer> QUORUM_MIN_VOTERS = ConfigKey.of(
                    "moldau.quorum.min.voters", ConfigType.intAtLeast(0))
            .defaultTo(0)
            .describedAs("How many voters of a dynamic quorum, those with the lowest ids, always stay. Any other"
                    + " leaves the quorum when it stops, and the leader removes it when it is silent for"
                    + " `moldau.quorum.surplus.voter.timeout.ms`. Needs `controller.quorum.auto.join.enable`, by which"
                    + " it returns. With 0, only an operator removes voters.");

    public static final ConfigKey<Long> QUORUM_SURPLUS_VOTER_TIMEOUT_MS = ConfigKey.of(
                    "moldau.quorum.surplus.voter.timeout.ms", ConfigType.longAtLeast(1000))
            .defaultTo(120_000L)
            .importance(LOW)
            .describedAs("How long a voter beyond `moldau.quorum.min.voters` may be silent before it is removed.");

    public static final ConfigKey<String> PRODUCE_VALIDATION = ConfigKey.of(
                    "moldau.produce.validation", ConfigType.oneOf("header", "full"))
            .defaultTo("header")
            .describedAs("Which compressed batches are decompressed and validated record by record. `full`:"
                    + " all, as in Kafka. `header`: the first 8 of each connection, those with an unset or"
                    + " implausible header, all of a connection that has sent an invalid one, and those"
                    + " whose topic needs it.");

    public static final ConfigKey<Integer> BROKER_SILENCE_TIMEOUT_MS = ConfigKey.of(
                    "moldau.broker.silence.timeout.ms", ConfigType.intAtLeast(-1))
            .defaultTo(-1)
            .describedAs(
                    "After this long without replication traffic or a response to a probe, a broker reports another"
                            + " as silent. The controller fences a broker that all its replication peers report. -1 is 2/9 of"
                            + " `broker.session.timeout.ms` and at least 2,000; 0 turns reports off; other values count as at least 1,000.");

    public static final ConfigKey<Long> TAIL_CACHE_BYTES = ConfigKey.of(
                    "moldau.tail.cache.bytes", ConfigType.longAtLeast(-1))
            .defaultTo(-1L)
            .describedAs("Size of the cache of the newest records, which consumers at the end of a partition"
                    + " share. -1 is an eighth of the heap up to 32 MiB, and above a heap of 1 GiB a 32nd"
                    + " up to 256 MiB.");

    public static final ConfigKey<Integer> TAIL_CACHE_PARTITION_BYTES = ConfigKey.of(
                    "moldau.tail.cache.partition.bytes", ConfigType.intAtLeast(0))
            .defaultTo(131_072)
            .importance(LOW)
            .describedAs("Maximum size of the tail cache for one partition.");

    public static final ConfigKey<String> ADMIN_LISTENER = ConfigKey.of(
                    "admin.listener",
                    ConfigType.string()
                            .checked(MoldauKeys::reasonAgainstAdminListener, "http://HOST:PORT, or empty for none"))
            .defaultTo("http://127.0.0.1:9644")
            .describedAs("Address of the metrics, health checks, console and HTTP API. If it is unset and the"
                    + " default port is in use, a free port is chosen and logged; if it is set, a port in"
                    + " use stops the start. Port 0 chooses a free one. Metrics and health checks need no"
                    + " authentication.");

    public static final ConfigKey<String> ADMIN_TOKEN = ConfigKey.of(
                    "admin.token",
                    ConfigType.password()
                            .checked(
                                    value -> value.isEmpty() || value.length() >= SHORTEST_TOKEN
                                            ? ""
                                            : "it must have at least " + SHORTEST_TOKEN + " characters",
                                    "empty, or " + SHORTEST_TOKEN + " characters and more"))
            .defaultTo("")
            .describedAs("Token for full access to the console and `/api/`: the password (with any user name)"
                    + " in a browser, or `Authorization: Bearer` in a script. If it is empty, the"
                    + " listeners' users authenticate there; without such users, access is from this"
                    + " machine only, and only if a client listener needs no authentication either.");

    public static final ConfigKey<List<String>> ALLOW_ANONYMOUS_LISTENERS = ConfigKey.of(
                    "moldau.allow.anonymous.listeners", ConfigType.list())
            .defaultTo(List.of())
            .describedAs("Listeners that may accept connections from other machines without authentication;"
                    + " `admin.listener` names the admin listener when it has neither `admin.token` nor"
                    + " users. Any other such listener stops the start. Listeners on loopback need not be"
                    + " listed.");

    public static final ConfigKey<Boolean> SHARE_STRICT_DELIVERY_COUNT = ConfigKey.of(
                    "moldau.share.strict.delivery.count", ConfigType.bool())
            .defaultTo(false)
            .describedAs("Whether a delivery to a share consumer is stored before it is made, so that the delivery "
                    + "limit holds exactly when leaders change. Costs each share fetch a replicated write.");

    public static final ConfigKey<Integer> TOPOLOGY_DESCRIPTIONS_MAX_BYTES = ConfigKey.of(
                    "moldau.streams.topology.descriptions.max.bytes", ConfigType.intAtLeast(0))
            .defaultTo(0)
            .describedAs("Memory for the descriptions that Streams applications give of their topologies, for each "
                    + "partition of `__consumer_offsets` that the node leads. With 0 none is asked for or kept.");

    public static final ConfigKey<Integer> METRICS_PARTITIONS = ConfigKey.of(
                    "moldau.metrics.max.partitions", ConfigType.intAtLeast(0))
            .defaultTo(20_000)
            .describedAs("Maximum number of partitions with their own metrics; 0 for none. Omitted ones are"
                    + " counted in `moldau_metrics_left_off`.");

    public static final ConfigKey<Integer> METRICS_TOPICS = ConfigKey.of(
                    "moldau.metrics.max.topics", ConfigType.intAtLeast(0))
            .defaultTo(5_000)
            .describedAs("Maximum number of topics with their own metrics; 0 for none. Traffic of the others"
                    + " is aggregated.");

    public static final ConfigKey<Integer> METRICS_GROUPS = ConfigKey.of(
                    "moldau.metrics.max.groups", ConfigType.intAtLeast(0))
            .defaultTo(1_000)
            .describedAs("Maximum number of this coordinator's groups with their own metrics; 0 for none.");

    public static final ConfigKey<Integer> METRICS_QUOTAS = ConfigKey.of(
                    "moldau.metrics.max.quotas", ConfigType.intAtLeast(0))
            .defaultTo(200)
            .importance(LOW)
            .describedAs("Maximum number of client quotas with their own metrics, those that throttled most"
                    + " often first; 0 for none.");

    public static final ConfigKey<Integer> METRICS_GROUP_PARTITIONS = ConfigKey.of(
                    "moldau.metrics.max.group.partitions", ConfigType.intAtLeast(0))
            .defaultTo(20_000)
            .importance(LOW)
            .describedAs("Maximum number of partitions with a lag metric, over all groups.");

    public static final ConfigKey<Integer> METRICS_CLIENTS = ConfigKey.of(
                    "moldau.metrics.max.clients", ConfigType.intAtLeast(0))
            .defaultTo(1_000)
            .importance(LOW)
            .describedAs("Maximum number of clients whose pushed metrics (KIP-714) are exported; 0 for none.");

    public static final ConfigKey<Integer> METRICS_CLIENT_SERIES = ConfigKey.of(
                    "moldau.metrics.max.client.series", ConfigType.intAtLeast(0))
            .defaultTo(10_000)
            .importance(LOW)
            .describedAs("Maximum number of series of pushed client metrics; one client gets at most a tenth.");

    public static final ConfigKey<Long> STORAGE_SHORT_BYTES = ConfigKey.of(
                    "moldau.storage.short.bytes", ConfigType.longAtLeast(-1L))
            .defaultTo(-1L)
            .describedAs("Free disk space below which a log directory counts as low: topics over their"
                    + " `moldau.storage.budget.bytes` reject records and retention runs at once, until 1.5"
                    + " times as much is free. A slight shortage of under 5 s ends at this value."
                    + " -1 is a tenth of the disk, at most 5 GiB.");

    public static final ConfigKey<Long> STORAGE_FULL_BYTES = ConfigKey.of(
                    "moldau.storage.full.bytes", ConfigType.longAtLeast(-1L))
            .defaultTo(-1L)
            .describedAs("Free disk space below which a log directory counts as full: produce requests get the"
                    + " retriable KAFKA_STORAGE_ERROR, and other writes stop later. -1 is a twentieth of"
                    + " the disk, at most 1 GiB; 0 rejects only writes that fail.");

    public static final ConfigKey<Long> STORAGE_RESERVE_BYTES = ConfigKey.of(
                    "moldau.storage.reserve.bytes", ConfigType.longAtLeast(-1L))
            .defaultTo(-1L)
            .importance(LOW)
            .describedAs("Disk space reserved beside logs and metadata in files named `.moldau-reserve`, and"
                    + " released when the disk is full so that essential writes succeed; the last quarter"
                    + " is for a start on a full disk. -1 is 8 MiB, or about 6 KiB for each log if that is"
                    + " more, and at most a 32nd of the disk; 0 reserves none.");

    public static final ConfigKey<String> DURABILITY = ConfigKey.of(
                    "moldau.durability", ConfigType.oneOf("replicated", "flushed"))
            .defaultTo("replicated")
            .describedAs("When a record is committed, and a write with acks=all acknowledged: `replicated`,"
                    + " when all in-sync replicas have it, as in Kafka; `flushed`, when all of them have"
                    + " fsynced it, so that it survives a power loss. With acks=1 the leader responds once"
                    + " it has appended it. Use one value on brokers and controllers.");

    public static final ConfigKey<Integer> FLUSH_THREADS = ConfigKey.of(
                    "moldau.flush.threads.per.data.dir", ConfigType.intBetween(1, 64))
            .defaultTo(4)
            .importance(LOW)
            .describedAs("Number of concurrent fsyncs per log directory for topics whose `moldau.durability`"
                    + " is `flushed`.");

    public static final ConfigKey<Long> READ_CHECK_INTERVAL_MS = ConfigKey.of(
                    "moldau.read.check.interval.ms", ConfigType.longAtLeast(0))
            .defaultTo(3_600_000L)
            .importance(LOW)
            .describedAs("How long records that passed their checksum, or that this process wrote, are served"
                    + " without another check. The first read after that verifies them again.");

    public static final ConfigKey<Long> PRODUCER_ID_MIN_IDLE_MS = ConfigKey.of(
                    "moldau.producer.id.min.idle.ms", ConfigType.longAtLeast(0))
            .defaultTo(300_000L)
            .importance(LOW)
            .describedAs("How long a producer must have been idle before its state may be evicted when the memory for "
                    + "producer states is short. Keep it at or above the producers' delivery.timeout.ms: a batch that is "
                    + "retried after the eviction is appended twice.");

    public static final ConfigKey<String> LOG_DIR_PLACEMENT = ConfigKey.of(
                    "moldau.log.dir.placement", ConfigType.oneOf("count", "free-bytes"))
            .defaultTo("count")
            .importance(LOW)
            .describedAs("Which of several log directories a new replica gets: `count`, as in Kafka, the one with the "
                    + "fewest replicas; `free-bytes` the one with the most free bytes for each replica, for volumes of "
                    + "different sizes.");

    public static final ConfigKey<List<String>> COORDINATOR_SKIP_UNDECODABLE = ConfigKey.of(
                    "moldau.coordinator.skip.undecodable", ConfigType.list())
            .defaultTo(List.of())
            .importance(LOW)
            .describedAs(
                    "Partitions of internal topics, such as `__consumer_offsets-7`, whose coordinator loads without"
                            + " the records that it cannot decode. Their offsets, members or transactions have an earlier state, or none after a compaction.");

    public static final ConfigKey<Long> SCRUB_BYTES_PER_SECOND = ConfigKey.of(
                    "moldau.scrub.max.bytes.per.second", ConfigType.longAtLeast(0))
            .defaultTo(20_971_520L)
            .importance(LOW)
            .describedAs(
                    "Rate at which logs are scrubbed in the background for corrupt segments, which are"
                            + " then repaired from an in-sync replica. Each log directory gets an equal part; 0 repairs only what fetches find.");

    public static final ConfigKey<Long> SCRUB_INTERVAL_MS = ConfigKey.of(
                    "moldau.scrub.interval.ms", ConfigType.longAtLeast(1_000))
            .defaultTo(604_800_000L)
            .importance(LOW)
            .describedAs("Time between the starts of two scrubs of all logs.");

    public static final ConfigKey<Boolean> METADATA_COPY_ENABLE = ConfigKey.of(
                    "moldau.metadata.copy.enable", ConfigType.bool())
            .defaultTo(true)
            .importance(LOW)
            .describedAs(
                    "Whether a broker keeps a copy of the metadata in its first log directory, for `moldau quorum recover`. The copy includes SCRAM keys and passwords among the dynamic settings.");

    public static final ConfigKey<String> SSL_ENGINE = ConfigKey.of(
                    "moldau.ssl.engine", ConfigType.oneOf("auto", "openssl", "jvm"))
            .defaultTo("auto")
            .importance(LOW)
            .describedAs(
                    "TLS engine, also for one listener. `auto` takes OpenSSL unless the key, `ssl.cipher.suites` or `ssl.client.auth` need the"
                            + " JVM's. With `openssl`, client certificates must have RSA, P-256 or P-384 keys.");

    public static final ConfigKey<Long> LOGIN_TIMEOUT_MS = ConfigKey.of(
                    "moldau.login.timeout.ms", ConfigType.longAtLeast(1))
            .defaultTo(30_000L)
            .importance(LOW)
            .describedAs("How long a client may take to authenticate before its connection is closed.");

    public static final ConfigKey<String> INITIAL_SCRAM_USERS = ConfigKey.of(
                    "moldau.initial.scram.users", ConfigType.password())
            .describedAs("SCRAM users of a new cluster, in the form of `kafka-storage format --add-scram`:"
                    + " `SCRAM-SHA-512=[name=alice,password=...]`, separated by `;`. The first active"
                    + " controller writes them; later the setting is ignored.");

    /// Every key of this area, in the order of the documentation.
    static final List<KnownKey> ALL = List.of(
            KnownKey.used(CLUSTER_ID),
            KnownKey.used(JOIN_ONLY),
            KnownKey.used(QUORUM_MIN_VOTERS),
            KnownKey.used(QUORUM_SURPLUS_VOTER_TIMEOUT_MS),
            KnownKey.used(PRODUCE_VALIDATION),
            KnownKey.used(DURABILITY).clusterWide(),
            KnownKey.used(FLUSH_THREADS),
            KnownKey.used(BROKER_SILENCE_TIMEOUT_MS),
            KnownKey.used(LOG_DIR_PLACEMENT),
            KnownKey.used(TAIL_CACHE_BYTES),
            KnownKey.used(TAIL_CACHE_PARTITION_BYTES),
            KnownKey.used(ADMIN_LISTENER),
            KnownKey.used(ADMIN_TOKEN),
            KnownKey.used(ALLOW_ANONYMOUS_LISTENERS),
            KnownKey.used(SSL_ENGINE),
            KnownKey.used(LOGIN_TIMEOUT_MS),
            KnownKey.used(INITIAL_SCRAM_USERS),
            KnownKey.used(SHARE_STRICT_DELIVERY_COUNT),
            KnownKey.used(TOPOLOGY_DESCRIPTIONS_MAX_BYTES),
            KnownKey.used(METRICS_PARTITIONS),
            KnownKey.used(METRICS_TOPICS),
            KnownKey.used(METRICS_GROUPS),
            KnownKey.used(METRICS_GROUP_PARTITIONS),
            KnownKey.used(METRICS_QUOTAS),
            KnownKey.used(METRICS_CLIENTS),
            KnownKey.used(METRICS_CLIENT_SERIES),
            KnownKey.used(STORAGE_SHORT_BYTES).clusterWide(),
            KnownKey.used(STORAGE_FULL_BYTES).clusterWide(),
            KnownKey.used(STORAGE_RESERVE_BYTES).clusterWide(),
            KnownKey.used(READ_CHECK_INTERVAL_MS),
            KnownKey.used(PRODUCER_ID_MIN_IDLE_MS),
            KnownKey.used(COORDINATOR_SKIP_UNDECODABLE),
            KnownKey.used(SCRUB_BYTES_PER_SECOND),
            KnownKey.used(METADATA_COPY_ENABLE),
            KnownKey.used(SCRUB_INTERVAL_MS));

    private MoldauKeys() {}

    /// Host and port of an `admin.listener`; null if it is empty.
    public static NodeConfig.@Nullable HostPort adminAddress(String listener) {
        Matcher matcher = ADMIN_ADDRESS.matcher(listener.strip());
        if (!matcher.matches()) {
            return null;
        }
        String host = matcher.group(1) == null ? "" : matcher.group(1);
        return new NodeConfig.HostPort(host.replace("[", "").replace("]", ""), Integer.parseInt(matcher.group(2)));
    }

    private static String reasonAgainstAdminListener(String value) {
        if (value.isBlank()) {
            return "";
        }
        NodeConfig.HostPort address = adminAddress(value);
        return address == null || address.port() > 65_535 ? "it must look like http://127.0.0.1:9644" : "";
    }
}
