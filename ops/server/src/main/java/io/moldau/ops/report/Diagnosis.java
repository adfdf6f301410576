package io.moldau.ops.report;

import io.moldau.ops.report.Picture.Broker;
import io.moldau.ops.report.Picture.Partition;
import io.moldau.ops.report.Picture.Topic;
import io.moldau.ops.report.QuorumReport.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What is wrong with a cluster as a whole, or soon will be. Functions.
public final class Diagnosis {

    /// A voter that was not heard of for so long does not count on.
    private static final long SILENT_MS = 10_000;

    /// Clocks are compared by headers that have whole seconds.
    private static final long SKEW_MS = 3_000;

    private static final double FILES_IN_USE = 0.8;
    private static final int FEW_FILES = 10_000;

    /// As `moldau_log_directory_space_level` has it.
    private static final int FULL = 2;

    /// Longer than a busy disk delays an fsync, or a restarted voter needs to catch up.
    private static final long BEHIND_MS = 30_000;

    private static final double IMBALANCE = 0.10;
    private static final int DAYS_TO_RENEW = 14;
    private static final double SECONDS_A_DAY = 86_400;

    /// Of findings that are alike, so many are told one by one.
    private static final int MOST_ALIKE = 10;

    /// What a node's admin listener says.
    ///
    /// @param answer of `/ready`
    /// @param metrics of `/metrics`
    /// @param aheadMs how far its clock is ahead of this machine's
    public record NodeAnswer(String url, boolean ready, String answer, Scraped metrics, long aheadMs) {}

    private Diagnosis() {}

    /// @param quorum null if nobody could tell
    public static List<Finding> quorum(@Nullable QuorumReport quorum) {
        String look =
                "'moldau quorum status --bootstrap-controller HOST:PORT' shows which are running. If a majority is lost for good, see 'moldau quorum recover --help'.";
        if (quorum == null) {
            return List.of(Finding.problem(
                    "The metadata quorum does not respond: topics, settings and leaders cannot change.",
                    "Start controllers until a majority runs. " + look));
        }
        List<Finding> findings = new ArrayList<>();
        if (quorum.leaderId() < 0) {
            findings.add(Finding.problem(
                    "The metadata quorum has no leader: topics, settings and leaders cannot change.",
                    "Start controllers until a majority runs. " + look));
        }
        List<Member> voters = quorum.voters();
        for (Member voter : voters) {
            boolean leads = voter.id() == quorum.leaderId();
            if (!leads && voter.sinceFetchMs().orElse(Long.MAX_VALUE) > SILENT_MS && quorum.leaderId() >= 0) {
                findings.add(silent(voter.id(), quorum));
            } else if (quorum.leaderId() >= 0 && voter.sinceCaughtUpMs().orElse(0) > BEHIND_MS) {
                findings.add(Finding.warning(
                        "Controller " + voter.id() + " responds, but for "
                                + voter.sinceCaughtUpMs().orElse(0) / 1000
                                + " s it has lagged behind the metadata log, or had a full or hanging metadata disk.",
                        "Check its log and the free space of that disk. Until then, stop no other controller."));
            }
        }
        if (voters.size() % 2 == 0 && !voters.isEmpty()) {
            findings.add(Finding.note(
                    "The metadata quorum has " + voters.size() + " voters: it tolerates no more failures than with "
                            + (voters.size() - 1) + ".",
                    "Add or remove one with 'moldau quorum'."));
        }
        return findings;
    }

    public static List<Finding> brokers(Picture picture) {
        List<Finding> findings = new ArrayList<>();
        for (Broker broker : picture.brokers()) {
            if (broker.fenced()) {
                findings.addAll(Explanation.broker(picture, broker.id()));
            } else {
                findings.addAll(Explanation.disks(picture, broker));
            }
        }
        return findings;
    }

    public static List<Finding> partitions(Picture picture) {
        Map<String, List<Finding>> alike = new LinkedHashMap<>();
        int total = 0;
        int elsewhere = 0;
        List<String> single = new ArrayList<>();
        long serving =
                picture.brokers().stream().filter(broker -> !broker.fenced()).count();
        for (Topic topic : picture.topics().values()) {
            if (topic.replicationFactor() == 1 && serving >= 3) {
                single.add(topic.name());
            }
            for (Partition partition : topic.partitions()) {
                total++;
                Finding finding = Explanation.partition(picture, topic, partition);
                switch (finding.severity()) {
                    case PROBLEM, WARNING ->
                        alike.computeIfAbsent(kind(picture, topic, partition), _ -> new ArrayList<>())
                                .add(finding);
                    case NOTE -> elsewhere++;
                    case OK -> {}
                }
            }
        }
        List<Finding> findings = new ArrayList<>();
        alike.forEach((kind, all) -> {
            all.stream().limit(MOST_ALIKE).forEach(findings::add);
            if (all.size() > MOST_ALIKE) {
                findings.add(new Finding(
                        all.getFirst().severity(),
                        (all.size() - MOST_ALIKE) + " more partitions are " + kind + ".",
                        "'moldau topics describe --unhealthy' shows all.",
                        List.of()));
            }
        });
        if (total > 0 && (double) elsewhere / total > IMBALANCE) {
            findings.add(Finding.warning(
                    elsewhere + " of " + total
                            + " partitions are not led by their preferred broker: the load is uneven.",
                    "Leaders are rebalanced automatically if auto.leader.rebalance.enable is on; 'moldau"
                            + " brokers' shows the leader counts."));
        }
        findings.addAll(RackFindings.of(picture));
        if (!single.isEmpty()) {
            findings.add(Finding.note(
                    Words.count(single.size(), "topic") + " with a single replica, though " + serving
                            + " brokers are online: " + single.stream().limit(5).collect(Collectors.joining(", "))
                            + (single.size() > 5 ? " and more" : "") + ".",
                    "'moldau topics alter TOPIC -r 3' adds replicas."));
        }
        return findings;
    }

    private static String kind(Picture picture, Topic topic, Partition partition) {
        if (partition.offline()) {
            return "offline";
        }
        return partition.isr().size()
                        < Math.min(
                                picture.minInsync(topic), partition.replicas().size())
                ? "under min.insync.replicas"
                : "under-replicated";
    }

    /// Groups without members are normal, so those that have unread records share one note.
    public static List<Finding> groups(List<GroupReport> groups) {
        List<GroupReport> idle = groups.stream()
                .filter(report ->
                        report.group().members().isEmpty() && !report.group().storesOffsetsOnly() && report.lag() > 0)
                .sorted(Comparator.comparingLong(GroupReport::lag).reversed())
                .toList();
        if (idle.isEmpty()) {
            return List.of();
        }
        return List.of(Finding.note(
                Words.count(idle.size(), "idle group") + " with unread records: "
                        + idle.stream()
                                .limit(MOST_ALIKE)
                                .map(report -> report.group().id() + " (lag " + report.lag() + ")")
                                .collect(Collectors.joining(", "))
                        + (idle.size() > MOST_ALIKE ? " and " + (idle.size() - MOST_ALIKE) + " more." : "."),
                "They have no members. This matters only if their consumers should be running."));
    }

    /// The findings, after a line that says so if none of them is a warning or a problem.
    public static List<Finding> concluded(Picture picture, List<Finding> findings) {
        if (Finding.worst(findings).compareTo(Finding.Severity.NOTE) > 0) {
            return findings;
        }
        List<Finding> all = new ArrayList<>(findings);
        all.addFirst(Finding.ok(
                "Nothing is wrong with " + Words.count(picture.brokers().size(), "broker") + " and "
                        + Words.count(picture.topics().size(), "topic") + "."));
        return all;
    }

    public static List<Finding> nodes(List<NodeAnswer> nodes) {
        List<Finding> findings = new ArrayList<>();
        for (NodeAnswer node : nodes) {
            List<HazardReport> hazards = HazardReport.read(node.answer());
            hazards.forEach(hazard -> findings.add(hazard.finding("The node at " + node.url())));
            if (!node.ready() && hazards.stream().noneMatch(HazardReport::blocksReadiness)) {
                findings.add(Finding.problem(
                        "The node at " + node.url() + " is not ready: " + node.answer(),
                        "Its log says what it waits for."));
            }
            findings.addAll(advertised(node));
            findings.addAll(certificates(node));
            findings.addAll(dropped(node));
            findings.addAll(full(node));
            findings.addAll(uncleanable(node));
            findings.addAll(expiringCopies(node));
            findings.addAll(BalanceFindings.of(node.metrics()));
            OptionalDouble openFiles = node.metrics().value("process_files_open_files");
            OptionalDouble mostFiles = node.metrics().value("process_files_max_files");
            if (mostFiles.isPresent() && openFiles.isPresent()) {
                double most = mostFiles.getAsDouble();
                double open = openFiles.getAsDouble();
                String text = "The node at " + node.url() + " may open " + Math.round(most) + " files and has "
                        + Math.round(open) + " open.";
                String remedy = "Raise the limit (ulimit -n, or LimitNOFILE of its service) to 100000 and restart it.";
                if (open > most * FILES_IN_USE) {
                    findings.add(Finding.problem(text, remedy));
                } else if (most < FEW_FILES) {
                    findings.add(Finding.warning(text, remedy));
                }
            }
        }
        // Against each other, not against this machine: its own clock may be the wrong one.
        if (nodes.size() > 1) {
            NodeAnswer first = nodes.getFirst();
            NodeAnswer last = nodes.getFirst();
            for (NodeAnswer node : nodes) {
                first = node.aheadMs() > first.aheadMs() ? node : first;
                last = node.aheadMs() < last.aheadMs() ? node : last;
            }
            skew(findings, first.aheadMs() - last.aheadMs(), first.url(), last.url());
        } else if (nodes.size() == 1) {
            long ahead = nodes.getFirst().aheadMs();
            String node = nodes.getFirst().url();
            skew(findings, Math.abs(ahead), ahead > 0 ? node : "this machine", ahead > 0 ? "this machine" : node);
        }
        return findings;
    }

    private static List<Finding> advertised(NodeAnswer node) {
        List<Finding> findings = new ArrayList<>();
        node.metrics().values("moldau_advertised_listener_reached").forEach((listener, itself) -> {
            if (itself == 0) {
                // A forwarded port is one that the node itself does not come by.
                findings.add(Finding.warning(
                        "The node at " + node.url() + " could not reach itself at the advertised address of listener "
                                + listener + "; clients will fail too, unless they use a forwarded port.",
                        "Set its advertised.listeners to an address that clients can reach; its log has the"
                                + " details (\"clients will fail\")."));
            }
        });
        return findings;
    }

    /// Only a note, since any crash can leave one.
    private static List<Finding> expiringCopies(NodeAnswer node) {
        long folders =
                Math.round(node.metrics().value("moldau_log_expiring_copies").orElse(0));
        return folders == 0
                ? List.of()
                : List.of(Finding.note(
                        "The node at " + node.url() + " has " + Words.count(folders, "folder")
                                + " with truncated records or a replaced corrupt log. Each is deleted after a week.",
                        "After a power loss or corruption they may hold the only copy of acknowledged records."
                                + " The node's log names them, and 'moldau log dump' prints them."));
    }

    private static List<Finding> certificates(NodeAnswer node) {
        List<Finding> findings = new ArrayList<>();
        double now = node.metrics().value("moldau_node_time_seconds").orElse(0);
        String remedy = "Replace the file at ssl.keystore.location; the node reloads it without a restart.";
        node.metrics().values("moldau_tls_certificate_expiry_time_seconds").forEach((listener, ends) -> {
            String whose = "The certificate of listener " + listener + " of the node at " + node.url();
            long days = Math.round((ends - now) / SECONDS_A_DAY);
            if (ends < now) {
                findings.add(Finding.problem(whose + " has expired: clients reject it.", remedy));
            } else if (days < DAYS_TO_RENEW) {
                findings.add(Finding.warning(whose + " expires in " + Words.count(days, "day") + ".", remedy));
            }
        });
        node.metrics().values("moldau_tls_certificate_refused").forEach((listener, refused) -> {
            if (refused > 0) {
                findings.add(Finding.warning(
                        "The node at " + node.url() + " cannot use the new certificate of listener " + listener
                                + ", and still presents the old one.",
                        "Its log says why (\"new certificates cannot be used\")."));
            }
        });
        return findings;
    }

    /// Where topics over their budget, or all, are refused; a node says it at once, and its clients only wait.
    private static List<Finding> full(NodeAnswer node) {
        List<Finding> findings = new ArrayList<>();
        node.metrics().values("moldau_log_directory_space_level").forEach((directory, level) -> {
            String remedy = "Delete records or topics, lower retention.ms or retention.bytes, or free disk space.";
            if (level >= FULL) {
                findings.add(Finding.problem(
                        "The disk under " + directory + " of the node at " + node.url()
                                + " is full: its partitions reject produce requests, and metadata writes will soon fail"
                                + " too.",
                        remedy + " Writes resume automatically."));
            } else if (level > 0) {
                findings.add(Finding.warning(
                        "The disk under " + directory + " of the node at " + node.url()
                                + " is low on space: topics over their moldau.storage.budget.bytes reject produce requests.",
                        remedy));
            }
        });
        return findings;
    }

    private static List<Finding> uncleanable(NodeAnswer node) {
        List<Finding> findings = new ArrayList<>();
        node.metrics()
                .values("kafka_log_logcleanermanager_uncleanable_partitions_count")
                .forEach((directory, logs) -> {
                    if (logs > 0) {
                        findings.add(Finding.warning(
                                "The node at " + node.url() + " cannot compact " + Words.count(Math.round(logs), "log")
                                        + " in " + directory
                                        + "; they keep growing. Compaction is retried automatically.",
                                "Its log says which and why (\"Compaction failed\"); so does"
                                        + " /api/v1/topics/TOPIC/partitions/N/why of its admin listener."));
                    }
                });
        return findings;
    }

    /// Connections the node closed for what came over them, or for their number.
    private static List<Finding> dropped(NodeAnswer node) {
        List<Finding> findings = new ArrayList<>();
        node.metrics().values("moldau_connections_dropped_total").forEach((key, count) -> {
            int blank = key.lastIndexOf(' ');
            String listener = blank < 0 ? key : key.substring(0, blank);
            String cause = key.substring(blank + 1);
            String look = " To identify the clients, run 'moldau configs set logger NODE"
                    + " io.moldau.broker.net=DEBUG' and read the node's log.";
            String remedy = switch (cause) {
                case "bad_frame" ->
                    "A client sends HTTP or TLS to a plaintext port, or more than socket.request.max.bytes;"
                            + " check its address and security.protocol."
                            + look;
                case "tls" ->
                    "The TLS handshake failed: a client does not use TLS, does not trust the node's"
                            + " certificate, or has a certificate that is missing, expired or from an authority that is"
                            + " not in ssl.truststore.location." + look;
                case "bad_request" ->
                    "A client sends unsupported requests or versions: it may be older than Kafka 2.1, use"
                            + " SASL on a PLAINTEXT listener, or use a feature that Moldau does not have." + look;
                case "too_many_connections" -> "Raise max.connections, or find the client that opens so many." + look;
                case "file_descriptors" ->
                    "Raise the open file limit (ulimit -n) and restart the node, or find the client that"
                            + " opens so many." + look;
                case "too_many_connections_per_ip" ->
                    "Raise max.connections.per.ip or max.connections.per.ip.overrides, or find the client"
                            + " that opens so many."
                            + look;
                default -> "";
            };
            if (count > 0 && !remedy.isEmpty()) {
                findings.add(Finding.warning(
                        "The node at " + node.url() + " closed " + Words.count(Math.round(count), "connection")
                                + " to listener " + listener + " since its start: " + cause.replace('_', ' ') + ".",
                        remedy));
            }
        });
        return findings;
    }

    private static void skew(List<Finding> findings, long ms, String ahead, String behind) {
        if (ms > SKEW_MS) {
            findings.add(Finding.warning(
                    "The clock of " + ahead + " is " + Math.round(ms / 1000.0) + " s ahead of that of " + behind + ".",
                    "Synchronize the clocks (chrony, systemd-timesyncd): retention and timestamp lookups"
                            + " depend on them."));
        }
    }

    private static Finding silent(int voter, QuorumReport quorum) {
        boolean newDisk = quorum.observers().stream()
                .anyMatch(observer ->
                        observer.id() == voter && observer.sinceFetchMs().orElse(Long.MAX_VALUE) <= SILENT_MS);
        return newDisk
                ? Finding.warning(
                        "Controller " + voter + " runs with a new disk, but its old one still counts as the voter.",
                        "Run 'moldau quorum replace " + voter + "'.")
                : Finding.warning(
                        "Controller " + voter + " is a voter, but has not contacted the leader recently.",
                        "Start it, or remove it from the voters: 'moldau quorum remove " + voter + "'.");
    }
}
