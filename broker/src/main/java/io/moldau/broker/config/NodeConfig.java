package io.moldau.broker.config;

import io.moldau.broker.config.KnownKey.Standing;
import io.moldau.common.Endpoint;
import io.moldau.common.Uuid;
import io.moldau.common.config.ConfigException;
import io.moldau.common.config.ConfigKey;
import io.moldau.common.config.ConfigValues;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a node's settings come to, checked as a whole. Immutable; reads no file and opens no socket.
///
/// Without any setting it is node 1, broker and controller in one, for clients of this machine.
public final class NodeConfig {

    /// What a node does (`process.roles`).
    public enum Role {
        BROKER,
        CONTROLLER
    }

    /// A voter of the metadata quorum, as `controller.quorum.voters` names it.
    public record Voter(int id, String host, int port) {}

    /// An address of `controller.quorum.bootstrap.servers`.
    public record HostPort(String host, int port) {}

    private final ConfigValues values;
    private final Map<String, String> ofListeners;
    private final Map<String, String> ignored;
    private final int nodeId;
    private final Set<Role> roles;
    private final List<Endpoint> listeners;
    private final List<Endpoint> advertisedListeners;
    private final ListenerLayout layout;
    private final @Nullable String interBrokerListenerName;
    private final SaslLogins logins;
    private final List<Voter> voters;
    private final List<HostPort> bootstrapServers;
    private final List<Path> logDirs;

    /// @param problems is told what is wrong with settings that are right one by one; what is made then, if it
    /// returns, is good for nothing else
    private NodeConfig(Map<String, String> settings, Consumer<ConfigException> problems) {
        SortedSettings sorted = SortedSettings.of(settings);
        this.values = BrokerConfigKeys.SCHEMA.parse(sorted.ofNode());
        this.ofListeners = sorted.ofListeners();
        this.ignored = sorted.ignored();
        if (isForZooKeeper(settings)) {
            problems.accept(new ConfigException("zookeeper.connect is set and process.roles is not: these settings are"
                    + " for a ZooKeeper cluster, and would start a new, empty cluster of one node. Migrate the cluster"
                    + " to KRaft with Apache Kafka 3.9 and run 'moldau adopt'. For a new cluster, remove"
                    + " zookeeper.connect."));
        }
        UnsupportedSettings.refuseWhatIsNotBuilt(values);
        this.nodeId = nodeId(values);
        this.roles = roles(values);
        this.layout = new ListenerLayout(values, roles);
        this.listeners = checked(problems, layout::checkedListeners, List.of());
        // Without listeners, what follows from them would be wrong for that reason alone.
        boolean listens = !listeners.isEmpty();
        String interBroker = null;
        if (listens) {
            try {
                interBroker = layout.checkedInterBrokerListener(listeners);
            } catch (ConfigException e) {
                problems.accept(e);
            }
        }
        this.interBrokerListenerName = interBroker;
        if (listens) {
            checked(problems, this::checkedListenerSettings, 0);
        }
        this.logins = listens ? checked(problems, this::checkedLogins, SaslLogins.NONE) : SaslLogins.NONE;
        this.advertisedListeners = listens
                ? checked(
                        problems, () -> layout.checkedAdvertisedListeners(listeners, interBrokerListener()), List.of())
                : List.of();
        this.voters = checked(problems, () -> QuorumAddresses.checkedVoters(values, nodeId, isController()), List.of());
        this.bootstrapServers = checked(
                problems, () -> QuorumAddresses.checkedBootstrapServers(values, voters, isController()), List.of());
        this.logDirs = checked(problems, this::checkedLogDirs, List.of());
        for (Runnable limit : new SettingConstraints(this, values).all()) {
            try {
                limit.run();
            } catch (ConfigException e) {
                problems.accept(e);
            }
        }
    }

    private static <T> T checked(Consumer<ConfigException> problems, Supplier<T> check, T otherwise) {
        try {
            return check.get();
        } catch (ConfigException e) {
            problems.accept(e);
            return otherwise;
        }
    }

    /// @param settings by Kafka's names, as a `server.properties` file or the command line has them
    /// @throws ConfigException if a key is a likely typo ([ForeignKeys]), a value is not allowed, two settings
    /// contradict each other (naming both), or one asks for what is not built
    public static NodeConfig fromProperties(Map<String, String> settings) {
        return new NodeConfig(settings, problem -> {
            throw problem;
        });
    }

    /// Names of the keys that [#fromProperties] knows, in the order of their documentation.
    public static List<String> keyNames() {
        return BrokerConfigKeys.SCHEMA.keys().stream().map(ConfigKey::name).toList();
    }

    /// Whether a setting of this name is looked at, be it to refuse it with a reason of its own.
    public static boolean knows(String name) {
        return BrokerConfigKeys.SCHEMA.key(name) != null
                || SortedSettings.isParameter(name)
                || name.startsWith(ListenerSettings.PREFIX);
    }

    /// Everything that would make [#fromProperties] refuse the settings, as far as it can be told at once:
    /// contradictions are looked for between settings that are right one by one.
    public static List<String> findings(Map<String, String> settings) {
        return inspect(settings).errors();
    }

    /// @param usable the valid settings, for checks of the files that they name; null if those would be misleading
    public record Inspection(
            List<String> errors,
            List<String> warnings,
            @Nullable NodeConfig usable) {}

    /// As [#findings], with the warnings.
    public static Inspection inspect(Map<String, String> settings) {
        List<String> errors = new ArrayList<>();
        Map<String, String> valid = new LinkedHashMap<>(settings);
        settings.forEach((name, value) -> {
            try {
                UnsupportedSettings.refuseWhatIsNotBuilt(BrokerConfigKeys.SCHEMA.parse(
                        SortedSettings.of(Map.of(name, value)).ofNode()));
            } catch (ConfigException e) {
                errors.add(String.valueOf(e.getMessage()));
                valid.remove(name);
            }
        });
        NodeConfig config = null;
        if (valid.keySet().containsAll(structure(settings))) {
            try {
                config = new NodeConfig(valid, problem -> errors.add(String.valueOf(problem.getMessage())));
            } catch (ConfigException e) {
                errors.add(String.valueOf(e.getMessage()));
            }
        }
        boolean usable = config != null
                && !config.advertisedListeners.isEmpty()
                && !config.logDirs.isEmpty()
                && settings.keySet().stream().allMatch(name -> valid.containsKey(name) || !name.contains("ssl."));
        return new Inspection(
                errors,
                ForeignKeys.warnings(config == null ? SortedSettings.of(valid).ignored() : config.ignored),
                usable ? config : null);
    }

    /// One warning for each kind of key that is ignored.
    public List<String> warnings() {
        return ForeignKeys.warnings(ignored);
    }

    /// Settings that others are only judged by if they are right themselves.
    private static List<String> structure(Map<String, String> settings) {
        return settings.keySet().stream()
                .filter(NodeConfig::knows)
                .filter(name -> name.equals(ClusterKeys.PROCESS_ROLES.name())
                        || name.contains("listener")
                        || name.startsWith("controller.quorum."))
                .toList();
    }

    public int nodeId() {
        return nodeId;
    }

    public Set<Role> roles() {
        return roles;
    }

    public boolean isBroker() {
        return roles.contains(Role.BROKER);
    }

    public boolean isController() {
        return roles.contains(Role.CONTROLLER);
    }

    /// Where the node listens, controller listeners included. Hosts may be empty (every interface), ports 0 (any).
    public List<Endpoint> listeners() {
        return listeners;
    }

    /// What is told to clients and other brokers. A host may be empty where the listener's is; a port is 0 where the
    /// listener's is, until it is bound.
    public List<Endpoint> advertisedListeners() {
        return advertisedListeners;
    }

    /// How controllers are spoken to: the first of `controller.listener.names`, which only a controller has in
    /// [#listeners()].
    public Endpoint controllerListener() {
        return layout.controllerListener();
    }

    public boolean isControllerListener(String name) {
        return layout.isControllerListener(name);
    }

    /// The listener brokers use among themselves; null on a node that is no broker.
    public @Nullable String interBrokerListener() {
        return interBrokerListenerName;
    }

    /// The fixed voters of the metadata quorum; empty where the quorum itself decides who they are.
    public List<Voter> voters() {
        return voters;
    }

    /// Where the metadata quorum is found, this node perhaps among them.
    public List<HostPort> bootstrapServers() {
        return bootstrapServers;
    }

    /// Whether access is checked (`authorizer.class.name`).
    public boolean hasAuthorizer() {
        return !get(AuthorizerKeys.AUTHORIZER_CLASS_NAME).isBlank();
    }

    /// At least one.
    public List<Path> logDirs() {
        return logDirs;
    }

    /// Who may log in by SASL at this node's listeners, and as whom the node logs in at others.
    public SaslLogins logins() {
        return logins;
    }

    /// The listeners whose users are people and programs, and not only nodes: those of clients, and on a node that
    /// is no broker those of controllers. Only such with passwords.
    public List<SaslLogins.Listener> listenersWithPasswords() {
        return logins.listeners().values().stream()
                .filter(listener -> isControllerListener(listener.name()) != isBroker())
                .filter(SaslLogins.Listener::takesPasswords)
                .toList();
    }

    /// What a listener goes by, for settings that can differ between listeners.
    public ListenerSettings listener(String name) {
        return ListenerSettings.of(name, values, ofListeners);
    }

    /// All settings of single listeners, by their whole names.
    Map<String, String> ofListeners() {
        return ofListeners;
    }

    public Path metadataLogDir() {
        @Nullable String dir = values.find(ClusterKeys.METADATA_LOG_DIR);
        return dir == null ? logDirs.getFirst() : path(ClusterKeys.METADATA_LOG_DIR, dir);
    }

    /// Every directory that the node writes to: its log directories, and that of the metadata if it is a controller.
    public List<Path> dataDirs() {
        return isController()
                ? Stream.concat(logDirs.stream(), Stream.of(metadataLogDir()))
                        .distinct()
                        .toList()
                : logDirs;
    }

    public @Nullable String rack() {
        return values.find(ClusterKeys.BROKER_RACK);
    }

    public @Nullable String clusterId() {
        return values.find(MoldauKeys.CLUSTER_ID);
    }

    /// A setting or its default.
    public <T> T get(ConfigKey<T> key) {
        return values.get(key);
    }

    /// A setting, its default, or null.
    public <T> @Nullable T find(ConfigKey<T> key) {
        return values.find(key);
    }

    /// Whether somebody set the key, be it to its default.
    public boolean isSet(ConfigKey<?> key) {
        return values.isSet(key);
    }

    /// What was set, as it was written.
    public Map<String, String> texts() {
        return values.texts();
    }

    /// Settings whose value is not the default's and that have no effect here, each with the reason: for a warning at
    /// the start.
    public Map<String, String> withoutEffect() {
        Map<String, String> reasons = new LinkedHashMap<>();
        for (String name : values.texts().keySet()) {
            KnownKey known = BrokerConfigKeys.find(name);
            if (known != null
                    && known.standing() instanceof Standing.Accepted(String reason)
                    && UnsupportedSettings.differs(values, known.key())) {
                reasons.put(name, reason);
            }
        }
        return reasons;
    }

    /// Kafka allows up to 22 characters; a cluster id of ours is a 128-bit number in base64.
    static String reasonAgainstClusterId(String value) {
        try {
            return Uuid.fromString(value).equals(Uuid.ZERO) ? "it must not be zero" : "";
        } catch (IllegalArgumentException e) {
            return "it must be 22 characters of URL-safe base64, such as 4L6g3nShT-eMCtK--X86sw";
        }
    }

    private static boolean isForZooKeeper(Map<String, String> settings) {
        return !settings.getOrDefault("zookeeper.connect", "").isBlank()
                && !settings.containsKey(ClusterKeys.PROCESS_ROLES.name());
    }

    private SaslLogins checkedLogins() {
        List<ListenerSettings> withSasl = listeners.stream()
                .filter(listener -> isSasl(listener.securityProtocol()))
                .map(listener -> listener(listener.listenerName()))
                .toList();
        String controllers = controllerListener().listenerName();
        String brokers = interBrokerListenerName;
        return SaslLogins.of(
                withSasl,
                isSasl(controllerListener().securityProtocol()) ? listener(controllers) : null,
                brokers != null && isSasl(layout.protocol(brokers)) ? listener(brokers) : null);
    }

    private static boolean isSasl(String protocol) {
        return protocol.startsWith("SASL");
    }

    /// How many there are.
    private int checkedListenerSettings() {
        for (String setting : ofListeners.keySet()) {
            String name = ListenerSettings.listener(setting);
            if (listeners.stream().noneMatch(listener -> listener.listenerName().equals(name))
                    && !isControllerListener(name)) {
                if (layout.isMapped(name)) {
                    // Operators give brokers and controllers the same settings for all listeners.
                    ignored.put(setting, "settings of a listener that this node does not have.");
                    continue;
                }
                throw new ConfigException("Configuration " + setting + " is about listener " + name
                        + ", which is not in listeners. Remove it, or add the listener.");
            }
        }
        return ofListeners.size();
    }

    private static int nodeId(ConfigValues values) {
        int brokerId = values.get(ClusterKeys.BROKER_ID);
        if (brokerId < 0) {
            return values.get(ClusterKeys.NODE_ID);
        }
        if (values.isSet(ClusterKeys.NODE_ID) && values.get(ClusterKeys.NODE_ID) != brokerId) {
            throw new ConfigException("node.id=" + values.get(ClusterKeys.NODE_ID) + " and broker.id=" + brokerId
                    + " contradict each other. Remove broker.id.");
        }
        return brokerId;
    }

    private static Set<Role> roles(ConfigValues values) {
        List<String> names = values.get(ClusterKeys.PROCESS_ROLES);
        if (names.isEmpty()) {
            throw new ConfigException("process.roles is empty. It must be broker, controller, or broker,controller.");
        }
        Set<Role> roles = new LinkedHashSet<>();
        for (String name : names) {
            if (!roles.add(name.equals("broker") ? Role.BROKER : Role.CONTROLLER)) {
                throw new ConfigException("process.roles=" + String.join(",", names) + " names " + name + " twice.");
            }
        }
        return Set.copyOf(roles);
    }

    private List<Path> checkedLogDirs() {
        List<String> texts = values.find(LogKeys.LOG_DIRS);
        ConfigKey<?> key = LogKeys.LOG_DIRS;
        if (texts == null || texts.isEmpty()) {
            texts = values.get(LogKeys.LOG_DIR);
            key = LogKeys.LOG_DIR;
        }
        Set<Path> dirs = new LinkedHashSet<>();
        for (String text : texts) {
            if (text.isEmpty()) {
                throw new ConfigException(key + " has an empty entry.");
            }
            if (!dirs.add(path(key, text).toAbsolutePath().normalize())) {
                throw new ConfigException(key + " names " + text + " twice.");
            }
        }
        if (dirs.isEmpty()) {
            throw new ConfigException(key + " is empty. Name at least one directory.");
        }
        return List.copyOf(dirs);
    }

    private static Path path(ConfigKey<?> key, String text) {
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            throw new ConfigException("Invalid value " + text + " for configuration " + key + ": " + e.getReason());
        }
    }
}
