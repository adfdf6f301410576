package io.moldau.ops.cli;

import io.moldau.ops.report.Diagnosis;
import io.moldau.ops.report.Explanation;
import io.moldau.ops.report.Finding;
import io.moldau.ops.report.GroupReport;
import io.moldau.ops.report.Picture;
import io.moldau.ops.report.QuorumReport;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `moldau doctor`: everything that is wrong with a cluster, at once.
@Command(
        name = "doctor",
        description = {
            "Checks a cluster for current and impending problems.",
            "",
            "It checks partitions, brokers with their hazards, addresses and disks, the quorum, and"
                    + " groups. On the admin listeners named by --node, or the default one, it checks"
                    + " readiness, hazards, advertised addresses, the open file limit, dropped connections and"
                    + " the clock. The exit status is 1 for a problem and 0 for warnings. While a named node is"
                    + " down, or a hazard keeps one from being ready, the default of --timeout is "
                    + DoctorCommand.DOUBTFUL_SECONDS + "."
        },
        footer = {
            "",
            "Examples:",
            "  moldau doctor",
            "  moldau doctor -b broker1:9092 --node http://broker1:9644 --node http://broker2:9644",
            "  moldau doctor --json | jq '.findings[] | select(.severity == \"problem\")'"
        })
final class DoctorCommand implements Callable<Integer> {

    /// Of groups without members their lag is looked at; of so many at most.
    private static final int MOST_GROUPS = 500;

    /// Each failure may have taken a whole timeout.
    private static final int MOST_FAILED_GROUPS = 5;

    /// The default of `--timeout` while a node reports that the quorum may be gone.
    static final int DOUBTFUL_SECONDS = 3;

    private final ToolContext context;

    @Mixin
    private final ClusterOptions options = new ClusterOptions();

    @Option(
            names = "--node",
            paramLabel = "URL",
            description = "The admin listener of a node; may be repeated (default: http://127.0.0.1:9644, if it"
                    + " responds).")
    private List<URI> nodes = List.of();

    DoctorCommand(ToolContext context) {
        this.context = context;
    }

    /// The nodes come first: one that refuses its metadata, or waits for a decision, serves no client, and only its
    /// admin listener says why.
    @Override
    public Integer call() {
        Properties client = options.properties();
        var survey = NodeSurvey.of(new AskedNodes(context.machine(), client, nodes), context.time());
        // The node at the usual address may belong to another cluster.
        if (!nodes.isEmpty() && survey.refusesMetadata()) {
            // The cluster's requests would each wait for their timeout, and add nothing.
            return told(survey.findings());
        }
        if (survey.doubtsQuorum() && !options.hasTimeout()) {
            context.note("a node is not ready, so the cluster gets " + DOUBTFUL_SECONDS
                    + " s for each request; --timeout waits longer");
            client = options.properties(DOUBTFUL_SECONDS);
        }
        try (Cluster cluster = context.clusters().apply(client)) {
            return examine(cluster, survey);
        } catch (ToolException e) {
            if (Finding.worst(survey.findings()) != Finding.Severity.PROBLEM) {
                throw e;
            }
            List<Finding> findings = new ArrayList<>(survey.findings());
            findings.add(Finding.problem(String.valueOf(e.getMessage()), e.remedy()));
            return told(findings);
        }
    }

    private int examine(Cluster cluster, NodeSurvey survey) {
        List<Finding> ofNodes = survey.findings();
        context.note("checking brokers and topics");
        ToolException misled = Bootstrap.misled(options.properties(), context.machine());
        if (misled != null) {
            // Nothing that follows would be answered.
            List<Finding> all =
                    new ArrayList<>(List.of(Finding.problem(String.valueOf(misled.getMessage()), misled.remedy())));
            all.addAll(ofNodes);
            return told(all);
        }
        Picture picture = Pictures.of(cluster, cluster.topicNames());
        List<Finding> findings = new ArrayList<>();
        findings.addAll(Diagnosis.quorum(quorum(cluster)));
        findings.addAll(Diagnosis.brokers(picture));
        picture.brokers().stream().filter(broker -> !broker.fenced()).forEach(broker -> {
            String failure = context.machine().dial(broker.host(), broker.port());
            if (!failure.isEmpty()) {
                findings.add(Finding.problem(
                        "Broker " + broker.id() + " advertises " + broker.host() + ":" + broker.port()
                                + ", but from here " + failure + ".",
                        "Set advertised.listeners of the broker to an address that clients reach."));
            }
        });
        findings.addAll(Diagnosis.partitions(picture));
        context.note("checking groups");
        findings.addAll(groups(cluster, picture));
        findings.addAll(ofNodes);
        picture.brokers().stream()
                .filter(broker -> !broker.fenced())
                .forEach(broker -> findings.addAll(BrokerHazards.of(cluster, broker.id(), survey.hazards())));
        return told(Diagnosis.concluded(picture, findings));
    }

    private int told(List<Finding> findings) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("worst", Finding.worst(findings).name().toLowerCase(Locale.ROOT));
        json.put("findings", findings.stream().map(Finding::json).toList());
        context.print(options.json(), json, Finding.text(findings));
        return Finding.worst(findings) == Finding.Severity.PROBLEM ? Tool.REFUSED : ClusterCommand.DONE;
    }

    private @Nullable QuorumReport quorum(Cluster cluster) {
        try {
            return QuorumStatusCommand.report(cluster, context);
        } catch (ToolException e) {
            return null;
        }
    }

    private static List<Finding> groups(Cluster cluster, Picture picture) {
        List<Cluster.GroupName> idle;
        try {
            idle = cluster.groups().stream()
                    .filter(group ->
                            group.state().equals("Empty") && Explanation.coordinator(picture, group.id()) == null)
                    .limit(MOST_GROUPS)
                    .toList();
        } catch (ToolException e) {
            return List.of(Finding.warning("The groups were not checked. " + e.getMessage(), e.remedy()));
        }
        List<Finding> findings = new ArrayList<>();
        List<GroupReport> reports = new ArrayList<>();
        for (Cluster.GroupName group : idle) {
            try {
                reports.add(GroupsCommand.report(cluster, cluster.group(group)));
            } catch (ToolException e) {
                findings.add(Explanation.undescribed(group.id(), String.valueOf(e.getMessage())));
            }
            if (findings.size() == MOST_FAILED_GROUPS) {
                findings.add(Finding.warning("The remaining groups were not checked.", ""));
                break;
            }
        }
        findings.addAll(Diagnosis.groups(reports));
        return findings;
    }
}
