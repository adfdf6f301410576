package io.moldau.ops.report;

import io.moldau.common.TopicPartition;
import io.moldau.common.config.ConfigSchema;
import io.moldau.ops.report.GroupReport.Position;
import io.moldau.ops.report.Picture.Broker;
import io.moldau.ops.report.Picture.LogDir;
import io.moldau.ops.report.Picture.Partition;
import io.moldau.ops.report.Picture.Topic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Why something in a cluster is as it is: from a picture to findings, down to the cause a person can do something
/// about. Functions.
public final class Explanation {

    private static final double LITTLE_DISK = 0.10;
    private static final double NO_DISK = 0.02;

    private Explanation() {}

    // ---- A partition.

    public static Finding partition(Picture picture, TopicPartition asked, Collection<String> names) {
        Topic topic = picture.topics().get(asked.topic());
        if (topic == null) {
            String nearest = ConfigSchema.nearest(asked.topic(), names);
            return Finding.problem(
                    "There is no topic " + asked.topic() + ".",
                    nearest == null
                            ? "There are no topics at all: 'moldau topics create' creates one."
                            : "The nearest name is " + nearest + "; 'moldau topics list --internal' shows all.");
        }
        return topic.partitions().stream()
                .filter(partition -> partition.id() == asked.partition())
                .findFirst()
                .map(partition -> Objects.requireNonNullElseGet(
                        refused(picture, asked, partition), () -> partition(picture, topic, partition)))
                .orElseGet(() -> Finding.problem(
                        "Topic " + topic.name() + " has no partition " + asked.partition() + ".",
                        "It has 0 to " + (topic.partitions().size() - 1) + "; 'moldau topics alter " + topic.name()
                                + " -p N' adds some."));
    }

    /// One that is read and not written; null if its leader has space for it.
    private static @Nullable Finding refused(Picture picture, TopicPartition asked, Partition partition) {
        LogDir dir = fullDir(picture, partition.leader(), asked);
        return dir == null
                ? null
                : Finding.problem(
                                asked
                                        + " rejects produce requests: its leader is out of disk space. Reads and deletions"
                                        + " still work.",
                                partition.isr().size() < 2
                                        ? ""
                                        : "Leadership moves within seconds to an in-sync replica with disk space: free some on any"
                                                + " of brokers " + ids(partition.isr()) + ".")
                        .because(List.of(full(dir, partition.leader())));
    }

    /// Where the broker has the partition, if that has no space; else null.
    private static @Nullable LogDir fullDir(Picture picture, int broker, TopicPartition partition) {
        return picture.logDirs().getOrDefault(broker, List.of()).stream()
                .filter(dir -> dir.full() && dir.sizes().containsKey(partition))
                .findFirst()
                .orElse(null);
    }

    private static Finding full(LogDir dir, int broker) {
        return Finding.problem(
                "Log directory " + dir.path() + " of broker " + broker + " is full, with "
                        + Words.bytes(dir.usableBytes()) + " of " + Words.bytes(dir.totalBytes())
                        + " left: its partitions reject produce requests. When no space is left, replication,"
                        + " offset commits and transactions stop too.",
                "Delete records or topics, lower retention.ms or retention.bytes, add disk space, or move"
                        + " replicas; writes resume automatically.");
    }

    public static Finding partition(Picture picture, Topic topic, Partition partition) {
        String name = topic.name() + "-" + partition.id();
        if (partition.offline()) {
            return Finding.problem(name + " is offline: it has no leader, so it cannot be written or read.", "")
                    .because(whyOffline(picture, topic, partition));
        }
        int asked = picture.minInsync(topic);
        int have = partition.replicas().size();
        // More than there are replicas cannot be asked for, as in Kafka.
        int needed = Math.min(asked, have);
        if (partition.isr().size() < needed) {
            return Finding.problem(
                            name + " rejects writes with acks=all: "
                                    + partition.isr().size() + " of " + have
                                    + " replicas are in sync, min.insync.replicas requires " + needed + ".",
                            "")
                    .because(whyNotInSync(picture, partition));
        }
        if (partition.underReplicated()) {
            return Finding.warning(
                            name + " is under-replicated: " + partition.isr().size() + " of " + have
                                    + " replicas are in sync. It is online.",
                            "")
                    .because(whyNotInSync(picture, partition));
        }
        if (asked > have) {
            return Finding.note(
                    name + " is healthy, and has " + Words.count(have, "replica") + ": min.insync.replicas=" + asked
                            + " counts as " + have
                            + " there, so a write may be on fewer brokers than the setting suggests.",
                    "Add replicas ('moldau topics alter " + topic.name() + " -r " + asked + "'), or lower it ('moldau"
                            + " configs set topic " + topic.name() + " min.insync.replicas=" + have + "').");
        }
        int preferred = partition.replicas().getFirst();
        if (partition.leader() != preferred) {
            LogDir full = fullDir(picture, preferred, new TopicPartition(topic.name(), partition.id()));
            if (full != null) {
                return Finding.note(
                                name + " is healthy: broker " + partition.leader()
                                        + " leads, because the preferred leader is out of disk space.",
                                "Leadership moves back once there is disk space, if auto.leader.rebalance.enable is on.")
                        .because(List.of(full(full, preferred)));
            }
            return Finding.note(
                    name + " is healthy, led by broker " + partition.leader() + " instead of its preferred leader, "
                            + preferred + ".",
                    "Leadership moves back automatically if auto.leader.rebalance.enable is on.");
        }
        return Finding.ok(name + " is healthy: broker " + partition.leader() + " leads, "
                + (have == 1 ? "there is no other replica." : "all " + have + " replicas are in sync."));
    }

    private static List<Finding> whyOffline(Picture picture, Topic topic, Partition partition) {
        List<Finding> causes = new ArrayList<>();
        if (partition.replicas().stream().noneMatch(picture::serves)) {
            causes.add(Finding.problem(
                    "none of its replicas is on an online broker (" + ids(partition.replicas()) + ")",
                    partition.replicas().size() == 1 ? "More replicas would have kept it online." : ""));
        }
        List<Integer> mayLead = partition.isr().isEmpty() ? partition.eligible() : partition.isr();
        if (mayLead.isEmpty() && partition.replicas().size() > 1) {
            causes.add(Finding.problem(
                    "no replica is known to have every acknowledged record, after a power loss, a corrupt batch, or a"
                            + " replaced or restored disk",
                    "Start all of brokers " + ids(partition.replicas())
                            + " with their data: the longest log is elected once all have reported. If all are running,"
                            + " one of their logs may be corrupt: restore its files and restart that broker with"
                            + " unclean.leader.election.enable=false, as an unclean election would lose the records"
                            + " that only it has."));
            partition.replicas().stream()
                    .filter(id -> !picture.serves(id))
                    .map(id -> whyAbsent(picture, id, partition))
                    .filter(Objects::nonNull)
                    .forEach(causes::add);
        }
        for (int id : mayLead) {
            Finding down = whyAbsent(picture, id, partition);
            if (down == null) {
                causes.add(
                        picture.quorumLeader() == -1
                                ? Finding.problem(
                                        "broker " + id
                                                + " could lead, but the metadata quorum has no leader to elect it",
                                        "Start controllers until a majority runs; 'moldau quorum status"
                                                + " --bootstrap-controller HOST:PORT' shows them.")
                                : Finding.problem(
                                        "broker " + id + " is online and may lead, but has not been elected yet",
                                        "This should only take a moment. If it lasts, check that broker for a corrupt"
                                                + " log, and the active controller's log."));
            } else {
                causes.add(Finding.problem(
                                "broker " + id + " is the one that has every acknowledged record (in-sync replicas: "
                                        + ids(mayLead) + "), unless its disk has been replaced or restored since",
                                partition.replicas().size() == 1
                                        ? ""
                                        : "If it has, start it and the other replicas anyway: the longest log is elected once all have reported.")
                        .because(List.of(down)));
            }
        }
        List<Integer> behind = new ArrayList<>();
        for (int id : partition.replicas()) {
            if (!mayLead.contains(id) && picture.serves(id)) {
                Finding down = whyAbsent(picture, id, partition);
                if (down == null) {
                    behind.add(id);
                } else {
                    causes.add(down);
                }
            }
        }
        if (!behind.isEmpty()) {
            causes.add(Finding.note(
                    "broker " + ids(behind) + " is online, but may lack acknowledged records",
                    "If the others are lost for good: 'moldau configs set topic " + topic.name()
                            + " unclean.leader.election.enable=true' elects the longest available log, and loses what that lacks."
                            + " A last leader with a corrupt log has to be stopped for that."));
        }
        return causes;
    }

    private static List<Finding> whyNotInSync(Picture picture, Partition partition) {
        List<Finding> causes = new ArrayList<>();
        for (int id : partition.replicas()) {
            if (partition.isr().contains(id)) {
                continue;
            }
            Finding down = whyAbsent(picture, id, partition);
            causes.add(
                    down != null
                            ? down
                            : Finding.warning(
                                    "broker " + id + " is online but lags behind the leader, broker "
                                            + partition.leader(),
                                    "It is catching up after a restart, is too slow, or cannot reach the leader, which"
                                            + " the hazard broker_listener_unreachable shows. Check its disk, its network and"
                                            + " replication throttles ('moldau configs show broker " + id + "')."));
        }
        return causes;
    }

    /// Why a broker cannot serve a partition; null if nothing speaks against it.
    private static @Nullable Finding whyAbsent(Picture picture, int id, Partition partition) {
        Broker broker = picture.broker(id).orElse(null);
        if (broker == null) {
            return Finding.problem(
                    "broker " + id + " is missing: no broker with this id is registered",
                    "Start the node with node.id=" + id + " and its data directory.");
        }
        if (broker.fenced()) {
            return Finding.problem(
                    "broker " + id
                            + " is registered but offline (fenced): it is stopped, unreachable, or recovering its logs",
                    "Start it, or check its log; its last address was " + broker.host() + ":" + broker.port() + ".");
        }
        List<LogDir> failed = picture.failedDirs(id);
        if (!failed.isEmpty() && partition.leader() != id) {
            return Finding.problem(
                    "broker " + id + " cannot use its log directory " + paths(failed) + ": "
                            + failed.getFirst().error(),
                    "Repair the disk and restart the broker.");
        }
        if (picture.logDirs().containsKey(id)
                && picture.logDirs().getOrDefault(id, List.of()).isEmpty()) {
            return Finding.problem(
                    "broker " + id + " is registered but does not respond from here",
                    "Check that its advertised address can be reached, and that the process is not stuck.");
        }
        return null;
    }

    private static String paths(List<LogDir> dirs) {
        return dirs.stream().map(LogDir::path).collect(Collectors.joining(", "));
    }

    // ---- A group.

    /// The partition of `__consumer_offsets` whose leader coordinates a group.
    public static int coordinatorPartition(String group, int partitions) {
        return (group.hashCode() & Integer.MAX_VALUE) % partitions;
    }

    /// Why nobody coordinates a group; null if somebody does.
    public static @Nullable Finding coordinator(Picture picture, String group) {
        Topic offsets = picture.topics().get("__consumer_offsets");
        if (offsets == null) {
            return Finding.problem(
                    "There is no group " + group + ": this cluster has never had a group.",
                    "A group is created when its first consumer joins.");
        }
        Partition partition = offsets.partitions()
                .get(coordinatorPartition(group, offsets.partitions().size()));
        return partition.offline()
                ? Finding.problem("Group " + group + " has no coordinator, so consumers cannot join or commit.", "")
                        .because(List.of(partition(picture, offsets, partition)))
                : null;
    }

    /// @param groups that there are
    public static Finding noGroup(String id, Collection<String> groups) {
        String nearest = ConfigSchema.nearest(id, groups);
        return Finding.problem(
                "There is no group " + id
                        + ": no consumer has joined or committed under this name, or it was deleted or has expired.",
                nearest == null
                        ? "There are no groups that you may describe."
                        : "The nearest name is " + nearest + ".");
    }

    /// @param before the same group a moment ago
    /// @param starts the first offsets that are left, as far as they are known
    /// @param seconds between the two looks
    public static List<Finding> group(
            Picture picture, GroupReport before, GroupReport now, Map<TopicPartition, Long> starts, int seconds) {
        Map<TopicPartition, Long> still = new HashMap<>();
        for (Position position : now.positions()) {
            boolean moved = before.positions().stream()
                    .filter(earlier -> earlier.partition().equals(position.partition()))
                    .anyMatch(earlier -> earlier.committed() != position.committed());
            if (!moved) {
                still.put(position.partition(), (long) seconds);
            }
        }
        return group(picture, now, starts, still);
    }

    /// @param starts the first offsets that are left, as far as they are known
    /// @param still for how many seconds the group has not moved, for the partitions in which it has not
    public static List<Finding> group(
            Picture picture, GroupReport now, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> still) {
        return GroupExplanation.of(picture, now, starts, still);
    }

    /// @param reason why the coordinator did not describe it
    public static Finding undescribed(String id, String reason) {
        return Finding.warning(
                "Group " + id + " could not be described, so its members and lag are unknown: " + reason,
                "Try again with 'moldau groups describe " + id + "'.");
    }

    // ---- A broker.

    public static List<Finding> broker(Picture picture, int id) {
        Broker broker = picture.broker(id).orElse(null);
        if (broker == null) {
            return List.of(Finding.problem(
                    "There is no broker " + id + "; the registered brokers are "
                            + ids(picture.brokers().stream().map(Broker::id).toList()) + ".",
                    "Start the node with node.id=" + id + ", or check its log for what it is waiting for."));
        }
        if (broker.fenced()) {
            return List.of(Finding.problem(
                    "Broker " + id
                            + " is registered but offline (fenced): its heartbeats do not reach the controller, or it"
                            + " is recovering its logs.",
                    "Start it, or check its log; its last address was " + broker.host() + ":" + broker.port() + "."));
        }
        List<Finding> findings = new ArrayList<>(disks(picture, broker));
        List<String> behind = new ArrayList<>();
        int leads = 0;
        int preferred = 0;
        for (Topic topic : picture.topics().values()) {
            for (Partition partition : topic.partitions()) {
                leads += partition.leader() == id ? 1 : 0;
                preferred += partition.replicas().getFirst() == id ? 1 : 0;
                if (partition.replicas().contains(id) && !partition.isr().contains(id)) {
                    behind.add(topic.name() + "-" + partition.id());
                }
            }
        }
        if (!behind.isEmpty()) {
            findings.add(Finding.warning(
                    "Broker " + id + " is not in sync in " + Words.count(behind.size(), "partition") + ": "
                            + some(behind) + ".",
                    "It is catching up after a restart, or is too slow; 'moldau explain partition " + behind.getFirst()
                            + "' says more."));
        }
        if (leads < preferred) {
            findings.add(Finding.note(
                    "Broker " + id + " leads " + leads + " of the " + preferred
                            + " partitions it is the preferred leader" + " of.",
                    "Leadership moves back automatically if auto.leader.rebalance.enable is on."));
        }
        if (findings.isEmpty()) {
            findings.add(Finding.ok("Broker " + id + " is healthy: it leads " + Words.count(leads, "partition") + "."));
        }
        return findings;
    }

    /// What is wrong with the disks of a broker that serves.
    public static List<Finding> disks(Picture picture, Broker broker) {
        List<Finding> findings = new ArrayList<>();
        List<LogDir> dirs = picture.logDirs().get(broker.id());
        if (dirs == null) {
            // Nobody has asked it.
            return findings;
        }
        if (dirs.isEmpty()) {
            findings.add(Finding.problem(
                    "Broker " + broker.id() + " does not respond from here, at " + broker.host() + ":" + broker.port()
                            + ".",
                    "Check that its advertised address can be reached, and that the process is not stuck."));
        }
        for (LogDir dir : dirs) {
            String name = "Log directory " + dir.path() + " of broker " + broker.id();
            if (!dir.error().isEmpty()) {
                findings.add(Finding.problem(
                        name + " cannot be used: " + dir.error(), "Repair the disk and restart the broker."));
            } else if (dir.full()) {
                findings.add(full(dir, broker.id()));
            } else if (dir.totalBytes() > 0 && dir.usableBytes() >= 0) {
                double left = (double) dir.usableBytes() / dir.totalBytes();
                String text = name + " is on a disk with " + Words.bytes(dir.usableBytes()) + " of "
                        + Words.bytes(dir.totalBytes()) + " left.";
                String remedy =
                        "Lower retention.ms or retention.bytes of large topics, add disk space, or move replicas.";
                if (left < NO_DISK) {
                    findings.add(Finding.problem(text, remedy));
                } else if (left < LITTLE_DISK) {
                    findings.add(Finding.warning(text, remedy));
                }
            }
        }
        return findings;
    }

    private static String ids(List<Integer> brokers) {
        return brokers.isEmpty()
                ? "none"
                : brokers.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    private static String some(List<String> names) {
        int most = 5;
        return names.stream().limit(most).collect(Collectors.joining(", "))
                + (names.size() > most ? " and " + (names.size() - most) + " more" : "");
    }
}
