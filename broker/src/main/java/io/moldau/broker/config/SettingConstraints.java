package io.moldau.broker.config;

import io.moldau.common.config.ConfigException;
import io.moldau.common.config.ConfigKey;
import io.moldau.common.config.ConfigValues;
import io.moldau.metadata.image.ConfigResource;
import java.util.List;

/// Constraints between settings that are each valid alone.
final class SettingConstraints {

    private final NodeConfig config;
    private final ConfigValues values;

    SettingConstraints(NodeConfig config, ConfigValues values) {
        this.config = config;
        this.values = values;
    }

    /// Each of them throws if it does not hold.
    List<Runnable> all() {
        return List.of(
                () -> atMost(GroupKeys.GROUP_MIN_SESSION_TIMEOUT_MS, GroupKeys.GROUP_MAX_SESSION_TIMEOUT_MS),
                this::checkConsumerGroups,
                this::checkStreamsGroups,
                this::checkHeartbeats,
                this::checkRequestMemory,
                this::checkCordoned,
                this::checkSuperUsers,
                () -> InitialScramUser.parse(values.find(MoldauKeys.INITIAL_SCRAM_USERS)),
                () -> atMost(LogKeys.LOG_CLEANER_MIN_COMPACTION_LAG_MS, LogKeys.LOG_CLEANER_MAX_COMPACTION_LAG_MS),
                () -> notZero(LogKeys.LOG_RETENTION_MS),
                () -> notZero(LogKeys.LOG_RETENTION_MINUTES),
                () -> notZero(LogKeys.LOG_RETENTION_HOURS),
                this::checkSynonyms,
                () -> TieredTopics.checkNode(values),
                () -> AnonymousListeners.check(config));
    }

    /// A broker key must also be valid as the topic or group key that takes its value from it.
    private void checkSynonyms() {
        values.texts().forEach((name, text) -> {
            // Retention has a stricter check of its own.
            String problem = name.startsWith("log.retention.")
                    ? null
                    : StoredSettings.problem(ConfigResource.Type.BROKER, name, text);
            if (problem != null) {
                throw new ConfigException(problem);
            }
        });
    }

    /// Before there is metadata there are no ACLs, and without an elected controller there is no metadata.
    private void checkSuperUsers() {
        if (!config.hasAuthorizer()
                || !config.isController()
                || !AuthorizerKeys.superUsers(values.get(AuthorizerKeys.SUPER_USERS))
                        .isEmpty()) {
            return;
        }
        if (config.voters().size() > 1) {
            throw new ConfigException("authorizer.class.name is set and super.users is empty: the controllers could not"
                    + " elect a leader, because only super users are authorized until the ACLs are loaded."
                    + " Set super.users to the principals of controllers and brokers.");
        }
        if (!values.get(AuthorizerKeys.ALLOW_EVERYONE)) {
            throw new ConfigException(
                    "authorizer.class.name is set and super.users is empty: no principal could create the"
                            + " first ACL. Set super.users to an administrator's principal, for example User:admin.");
        }
    }

    private void checkConsumerGroups() {
        between(
                GroupKeys.GROUP_CONSUMER_MIN_HEARTBEAT_INTERVAL_MS,
                GroupKeys.GROUP_CONSUMER_HEARTBEAT_INTERVAL_MS,
                GroupKeys.GROUP_CONSUMER_MAX_HEARTBEAT_INTERVAL_MS);
        between(
                GroupKeys.GROUP_CONSUMER_MIN_SESSION_TIMEOUT_MS,
                GroupKeys.GROUP_CONSUMER_SESSION_TIMEOUT_MS,
                GroupKeys.GROUP_CONSUMER_MAX_SESSION_TIMEOUT_MS);
        between(
                GroupKeys.GROUP_CONSUMER_MIN_ASSIGNMENT_INTERVAL_MS,
                GroupKeys.GROUP_CONSUMER_ASSIGNMENT_INTERVAL_MS,
                GroupKeys.GROUP_CONSUMER_MAX_ASSIGNMENT_INTERVAL_MS);
        heartbeatWithinSession(
                GroupKeys.GROUP_CONSUMER_HEARTBEAT_INTERVAL_MS, GroupKeys.GROUP_CONSUMER_SESSION_TIMEOUT_MS);
    }

    private void checkStreamsGroups() {
        between(
                GroupKeys.GROUP_STREAMS_MIN_HEARTBEAT_INTERVAL_MS,
                GroupKeys.GROUP_STREAMS_HEARTBEAT_INTERVAL_MS,
                GroupKeys.GROUP_STREAMS_MAX_HEARTBEAT_INTERVAL_MS);
        between(
                GroupKeys.GROUP_STREAMS_MIN_SESSION_TIMEOUT_MS,
                GroupKeys.GROUP_STREAMS_SESSION_TIMEOUT_MS,
                GroupKeys.GROUP_STREAMS_MAX_SESSION_TIMEOUT_MS);
        between(
                GroupKeys.GROUP_STREAMS_MIN_ASSIGNMENT_INTERVAL_MS,
                GroupKeys.GROUP_STREAMS_ASSIGNMENT_INTERVAL_MS,
                GroupKeys.GROUP_STREAMS_MAX_ASSIGNMENT_INTERVAL_MS);
        atMost(GroupKeys.GROUP_STREAMS_NUM_STANDBY_REPLICAS, GroupKeys.GROUP_STREAMS_MAX_STANDBY_REPLICAS);
        heartbeatWithinSession(
                GroupKeys.GROUP_STREAMS_HEARTBEAT_INTERVAL_MS, GroupKeys.GROUP_STREAMS_SESSION_TIMEOUT_MS);
        List<String> assignors = values.get(GroupKeys.GROUP_STREAMS_ASSIGNORS);
        if (!assignors.equals(GroupKeys.GROUP_STREAMS_ASSIGNORS.defaultValue())) {
            throw new ConfigException("group.streams.assignors=" + assignors + " is not sticky, the only task assignor"
                    + " there is. " + Reasons.PLUGIN + " Leave it out.");
        }
    }

    private void heartbeatWithinSession(ConfigKey<Integer> heartbeat, ConfigKey<Integer> session) {
        if (values.get(heartbeat) >= values.get(session)) {
            throw new ConfigException(heartbeat.name() + "=" + values.get(heartbeat) + " is not less than "
                    + session.name() + "=" + values.get(session)
                    + ": members would be removed between two heartbeats. Lower the first or raise the"
                    + " second.");
        }
    }

    private <T extends Comparable<T>> void between(ConfigKey<T> lower, ConfigKey<T> middle, ConfigKey<T> upper) {
        atMost(lower, upper);
        atMost(lower, middle);
        atMost(middle, upper);
    }

    private void checkHeartbeats() {
        if (2L * values.get(ClusterKeys.BROKER_HEARTBEAT_INTERVAL_MS)
                > values.get(ClusterKeys.BROKER_SESSION_TIMEOUT_MS)) {
            throw new ConfigException("broker.session.timeout.ms=" + values.get(ClusterKeys.BROKER_SESSION_TIMEOUT_MS)
                    + " is less than twice broker.heartbeat.interval.ms="
                    + values.get(ClusterKeys.BROKER_HEARTBEAT_INTERVAL_MS)
                    + ": one late heartbeat would fence the broker. Raise the first or lower the second.");
        }
    }

    private void checkRequestMemory() {
        long queued = values.get(NetworkKeys.QUEUED_MAX_REQUEST_BYTES);
        if (queued > 0 && queued < values.get(NetworkKeys.SOCKET_REQUEST_MAX_BYTES)) {
            throw new ConfigException("queued.max.request.bytes=" + queued + " is less than socket.request.max.bytes="
                    + values.get(NetworkKeys.SOCKET_REQUEST_MAX_BYTES)
                    + ": the largest request could never be read. Raise the first or lower the second.");
        }
    }

    private void checkCordoned() {
        String reason = CordonedLogDirs.reasonAgainst(values.get(LogKeys.CORDONED_LOG_DIRS), config.logDirs());
        // Without directories that is what is wrong.
        if (!reason.isEmpty() && !config.logDirs().isEmpty()) {
            throw new ConfigException(reason);
        }
    }

    private <T extends Comparable<T>> void atMost(ConfigKey<T> lower, ConfigKey<T> upper) {
        if (values.get(lower).compareTo(values.get(upper)) > 0) {
            throw new ConfigException(lower + "=" + values.get(lower) + " is greater than " + upper + "="
                    + values.get(upper) + ". Lower the first or raise the second.");
        }
    }

    private void notZero(ConfigKey<? extends Number> key) {
        Number value = values.find(key);
        if (value != null && (value.longValue() == 0 || value.longValue() < -1)) {
            throw new ConfigException("Invalid value " + value + " for configuration " + key
                    + ": it must be -1 (forever) or at least 1.");
        }
    }
}
