package io.moldau.ops.adopt;

import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.quorum.admission.AdoptedCopy;
import io.moldau.ops.report.TextTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What `moldau adopt` prints, for people and for programs. It holds no value of a setting that is a secret.
///
/// @param result null if the metadata was not read
/// @param conclusion what has happened, and the next step
public record AdoptionReport(
        Handover.State state, Inspection.@Nullable Result result, Findings findings, String conclusion) {

    private record Fact(String key, String label, Object value) {}

    public Map<String, Object> json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("ok", !findings.blocked());
        json.put("state", state.name().toLowerCase(Locale.ROOT));
        facts().forEach(fact -> json.put(fact.key(), fact.value()));
        json.put("findings", findings.all().stream().map(AdoptionReport::json).toList());
        return json;
    }

    private static Map<String, Object> json(Findings.Finding finding) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("severity", severity(finding));
        json.put("kind", finding.kind());
        json.put("problem", finding.problem());
        json.put("remedy", finding.remedy());
        return json;
    }

    public String text() {
        var text = new StringBuilder();
        if (result != null) {
            var table = new TextTable("KAFKA METADATA", "ON THIS NODE");
            facts().forEach(fact -> table.row(fact.label(), fact.value().toString()));
            text.append(table.toString().stripTrailing()).append("\n\n");
        }
        for (Findings.Finding finding : findings.all()) {
            text.append(severity(finding))
                    .append(": ")
                    .append(finding.problem())
                    .append('\n');
            if (!finding.remedy().isEmpty()) {
                text.append("  ").append(finding.remedy()).append('\n');
            }
        }
        return text.append(conclusion).toString();
    }

    private static String severity(Findings.Finding finding) {
        return finding.blocks() ? "error" : "warning";
    }

    private List<Fact> facts() {
        if (result == null) {
            return List.of();
        }
        AdoptedCopy copy = result.metadata().copy();
        MetadataImage image = result.metadata().image();
        List<PartitionRegistration> partitions = image.topics().topics().stream()
                .flatMap(topic -> topic.partitions().values().stream())
                .toList();
        return List.of(
                new Fact("clusterId", "cluster id", copy.clusterId().toString()),
                new Fact("epoch", "log epoch", copy.epoch()),
                new Fact("endOffset", "log end offset", copy.endOffset()),
                new Fact("voters", "voters", copy.voters()),
                new Fact(
                        "brokers",
                        "brokers",
                        image.cluster().brokers().stream().map(it -> it.id()).toList()),
                new Fact("topics", "topics", image.topics().topics().size()),
                new Fact("partitions", "partitions", partitions.size()),
                new Fact("localReplicas", "local replicas", result.replicas()),
                new Fact(
                        "reassignments",
                        "reassignments",
                        partitions.stream()
                                .filter(PartitionRegistration::isReassigning)
                                .count()),
                new Fact(
                        "settings",
                        "settings",
                        image.configs().resources().values().stream()
                                .mapToInt(Map::size)
                                .sum()),
                new Fact("acls", "ACLs", image.security().acls().entries().size()),
                new Fact(
                        "scramCredentials",
                        "SCRAM credentials",
                        image.security().scram().credentials().size()),
                new Fact("quotas", "quota entities", image.quotas().quotas().size()),
                new Fact(
                        "delegationTokens",
                        "delegation tokens",
                        image.security().delegationTokens().tokens().size()));
    }
}
