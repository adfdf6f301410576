package io.moldau.ops.cli;

import io.moldau.common.TopicPartition;
import io.moldau.common.hazard.Hazard;
import io.moldau.metadata.controller.op.BalanceCalls;
import io.moldau.metadata.controller.op.ChangeBroker;
import io.moldau.metadata.message.ChangeBrokerRequest;
import io.moldau.metadata.message.ChangeBrokerRequest.Action;
import io.moldau.metadata.message.DrainBlocker;
import io.moldau.metadata.message.DrainStatusRequest;
import io.moldau.metadata.message.DrainStatusResponse;
import io.moldau.ops.report.Picture.LogDir;
import io.moldau.ops.report.Words;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;

/// The steps of a broker's drain, as commands see them. The controller does the work, so a command can be
/// interrupted and run again.
record Drain(Cluster cluster, ToolContext context, int broker) {

    private static final Duration STEP = Duration.ofSeconds(1);

    /// Blockers that waiting does not end.
    private static final Set<String> NEED_OPERATOR = Set.of("replication_factor", "racks", "disk_space", "memory");

    /// A disk that running moves have reserved can look full for a moment.
    private static final int STUCK_STEPS = 5;

    /// With the default settings the broker has raised its hazard by then.
    private static final int TIER_CHECK_STEPS = 90;

    /// They name files that a drain does not move.
    private static final Set<String> KEPT_FILES =
            Set.of(Hazard.STRAY_LOGS.label(), Hazard.COMMITTED_RECORDS_AT_RISK.label(), Hazard.TIER_STALLED.label());

    DrainStatusResponse status() {
        return cluster.operate(
                BalanceCalls.DRAIN_STATUS,
                DrainStatusRequest.newBuilder().setBrokerId(broker).build());
    }

    boolean change(Action action) {
        return cluster.operate(
                        ChangeBroker.CALL,
                        ChangeBrokerRequest.newBuilder()
                                .setBrokerId(broker)
                                .setAction(action)
                                .build())
                .getChanged();
    }

    static boolean needsOperator(DrainStatusResponse status) {
        return status.getBlockersList().stream().anyMatch(blocker -> NEED_OPERATOR.contains(blocker.getKind()));
    }

    /// Fails without a change if the drain could not end.
    void requirePossible(DrainStatusResponse status, String remedy) {
        if (needsOperator(status)) {
            throw new ToolException("Broker " + broker + " cannot be drained. " + blockers(status, " "), remedy);
        }
    }

    /// Returns when the broker has no replica left.
    void await() {
        String shown = "";
        for (int stuck = 0; ; context.machine().pause(STEP)) {
            DrainStatusResponse status = status();
            if (status.getReplicas() == 0) {
                return;
            }
            if (!status.getDraining()) {
                throw new ToolException(
                        "The drain of broker " + broker + " was ended by another command.",
                        "Run this command again if it is still wanted.");
            }
            boolean blocked = needsOperator(status) && status.getBlockedReplicas() == status.getReplicas();
            stuck = blocked ? stuck + 1 : 0;
            if (stuck == STUCK_STEPS) {
                throw new ToolException(
                        "The drain of broker " + broker + " cannot go on. " + blockers(status, " "),
                        "It continues by itself when that is corrected. 'moldau brokers undrain " + broker
                                + "' ends it.");
            }
            shown = show(progress(status), shown);
        }
    }

    /// A running broker deletes the log of a tiered replica only once it has found its records in the store.
    void awaitTieredLogs() {
        String shown = "";
        List<String> topics = List.of();
        // A request that fails takes much longer than a step.
        long deadline = context.time().nanoseconds()
                + STEP.multipliedBy(TIER_CHECK_STEPS).toNanos();
        for (int step = 0; ; step++, context.machine().pause(STEP)) {
            try {
                topics = tieredTopicsWithLogs();
            } catch (ToolException e) {
                // An unreachable broker must remain removable, but not by one failed request after it had such logs.
                if (topics.isEmpty()) {
                    context.note(
                            "The logs of broker " + broker + " were not checked, so keep its disks. " + e.getMessage());
                }
            }
            if (topics.isEmpty()) {
                return;
            }
            if (step == TIER_CHECK_STEPS || context.time().nanoseconds() - deadline > 0) {
                throw new ToolException(
                        "Broker " + broker + " is drained, but still has logs of the topic " + topics.getFirst()
                                + ". They may hold records that tiered storage lacks.",
                        "Follow its hazard tier_stalled, if it has one, and run this command again. To remove the"
                                + " broker anyway, stop it first and keep its disks.");
            }
            shown = show("waiting for the check of " + Words.count(topics.size(), "tiered topic"), shown);
        }
    }

    /// Nothing reports a broker's hazards once it is removed.
    void warnOfKeptFiles(BooleanSupplier runs) {
        try {
            if (!runs.getAsBoolean()) {
                context.note("Broker " + broker
                        + " does not run, so its hazards were not checked. Keep its disks if it had any.");
                return;
            }
            BrokerHazards.read(cluster, broker).stream()
                    .filter(it -> KEPT_FILES.contains(it.kind()))
                    .forEach(it -> context.note("Keep the disks of broker " + broker
                            + ", which may have the only copy of records. It reports " + it.kind() + ": " + it.text()));
        } catch (ToolException e) {
            context.note("The hazards of broker " + broker + " were not checked, so keep its disks. " + e.getMessage());
        }
    }

    /// With those of unknown topics, which may be tiered and in the trash.
    private List<String> tieredTopicsWithLogs() {
        List<LogDir> directories = cluster.logDirs(broker);
        if (directories.isEmpty()) {
            throw new ToolException("Its log directories cannot be listed.", "Check that its address is reachable.");
        }
        List<String> topics = directories.stream()
                .flatMap(directory -> directory.sizes().keySet().stream())
                .map(TopicPartition::topic)
                .distinct()
                .sorted()
                .toList();
        Set<String> known = topics.isEmpty() ? Set.of() : Set.copyOf(cluster.topicNames());
        return topics.stream().filter(it -> !known.contains(it) || isTiered(it)).toList();
    }

    private boolean isTiered(String topic) {
        return cluster.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic)).stream()
                .anyMatch(it -> it.name().equals("remote.storage.enable") && Boolean.parseBoolean(it.value()));
    }

    /// Returns when no replica is moving away from the broker.
    void awaitRest() {
        String shown = "";
        for (DrainStatusResponse status = status(); isMoving(status); status = status()) {
            shown = show("waiting for " + Words.count(status.getRunningCount(), "running move"), shown);
            context.machine().pause(STEP);
        }
    }

    private static boolean isMoving(DrainStatusResponse status) {
        return !status.getDraining()
                && status.getRunningMovesList().stream()
                        .anyMatch(move -> move.getGoal().equals("drain"));
    }

    private String show(String note, String shown) {
        if (!note.equals(shown)) {
            context.note(note);
        }
        return note;
    }

    private String progress(DrainStatusResponse status) {
        return "broker " + broker + ": " + Words.count(status.getReplicas(), "replica") + " and "
                + Words.bytes(status.getBytesLeft()) + " left, " + status.getRunningCount() + " moving at up to "
                + Words.bytes(status.getThrottleBytesPerSecond()) + "/s"
                + (status.getBlockersCount() == 0 ? "" : "\n  " + blockers(status, "\n  "));
    }

    /// What a drain would do, for people.
    String preview(DrainStatusResponse status) {
        return "Broker " + broker + " has " + Words.count(status.getReplicas(), "replica") + " with "
                + Words.bytes(status.getBytesLeft()) + " to move, and leads " + status.getLeaders() + "."
                + (status.getBlockersCount() == 0 ? " Nothing blocks a drain." : "\n  " + blockers(status, "\n  "));
    }

    private static String blockers(DrainStatusResponse status, String separator) {
        return status.getBlockersList().stream()
                .map(blocker -> Words.count(blocker.getReplicas(), "replica") + " ("
                        + String.join(", ", blocker.getPartitionsList())
                        + (blocker.getReplicas() > blocker.getPartitionsCount() ? ", ..." : "") + "): "
                        + blocker.getReason())
                .collect(Collectors.joining(separator));
    }

    Map<String, Object> json(DrainStatusResponse status) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("broker", broker);
        json.put("draining", status.getDraining());
        json.put("replicas", status.getReplicas());
        json.put("bytesLeft", status.getBytesLeft());
        json.put("blockers", status.getBlockersList().stream().map(Drain::json).toList());
        return json;
    }

    private static Map<String, Object> json(DrainBlocker blocker) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("kind", blocker.getKind());
        json.put("reason", blocker.getReason());
        json.put("replicas", blocker.getReplicas());
        json.put("partitions", List.copyOf(blocker.getPartitionsList()));
        return json;
    }
}
