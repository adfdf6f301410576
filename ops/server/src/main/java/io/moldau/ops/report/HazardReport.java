package io.moldau.ops.report;

import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.ops.json.JsonText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A hazard as `/ready` shows it, and as a finding.
///
/// @param text the cause and its remedy
public record HazardReport(String kind, String subject, String text, boolean blocksReadiness) {

    public static List<HazardReport> of(Hazards hazards) {
        return hazards.all().stream()
                .map(hazard -> new HazardReport(
                        hazard.kind().label(), hazard.subject(), hazard.text(), hazard.blocksReadiness()))
                .toList();
    }

    /// Those in a response of `/ready`. A node of an older release has none.
    public static List<HazardReport> read(String ready) {
        Object json;
        try {
            json = JsonText.read(ready);
        } catch (IllegalArgumentException e) {
            // Not a node's response: the caller shows it as it is if the status is not 200.
            return List.of();
        }
        List<HazardReport> reports = new ArrayList<>();
        if (json instanceof Map<?, ?> response && response.get("hazards") instanceof List<?> hazards) {
            for (Object hazard : hazards) {
                if (hazard instanceof Map<?, ?> fields) {
                    reports.add(new HazardReport(
                            String.valueOf(fields.get("kind")),
                            String.valueOf(fields.get("subject")),
                            String.valueOf(fields.get("text")),
                            Boolean.TRUE.equals(fields.get("blocksReadiness"))));
                }
            }
        }
        return reports;
    }

    public boolean isRefusedMetadata() {
        return kind.equals(Hazard.FOREIGN_METADATA.label()) || kind.equals(Hazard.STALE_METADATA.label());
    }

    /// @param node such as `The node at http://broker1:9644`
    public Finding finding(String node) {
        return Finding.problem(
                node + (blocksReadiness ? " is not ready" : " reports a hazard") + " (" + kind + ").", text);
    }
}
