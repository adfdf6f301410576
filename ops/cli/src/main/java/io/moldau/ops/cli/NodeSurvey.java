package io.moldau.ops.cli;

import io.moldau.common.hazard.Hazard;
import io.moldau.common.time.Time;
import io.moldau.ops.report.Diagnosis;
import io.moldau.ops.report.Finding;
import io.moldau.ops.report.HazardReport;
import io.moldau.ops.report.Scraped;
import java.net.URI;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;

/// What the admin listeners of nodes report. They respond also when the cluster does not.
///
/// @param hazards of all nodes that responded; `findings` has them too
/// @param namedNodeIsDown whether a node that the operator named did not respond
record NodeSurvey(List<Finding> findings, List<HazardReport> hazards, boolean namedNodeIsDown) {

    static NodeSurvey of(AskedNodes asked, Time time) {
        List<Finding> findings = new ArrayList<>();
        List<HazardReport> hazards = new ArrayList<>();
        List<Diagnosis.NodeAnswer> answers = new ArrayList<>();
        boolean down = false;
        for (URI node : asked.all()) {
            Machine.Answer ready = asked.ask(node, "/ready");
            long nowMs = time.milliseconds();
            if (ready.status() == 0) {
                if (!asked.named().isEmpty()) {
                    down = true;
                    findings.add(Finding.problem(
                            "The admin listener " + node + " does not respond: " + ready.body() + ".",
                            "Check that the node is running, and that its admin.listener is bound to an address that"
                                    + " is reachable from here."));
                }
                continue;
            }
            if (AskedNodes.isRefused(ready)) {
                findings.add(asked.refused(node, "report its health", ready));
                continue;
            }
            hazards.addAll(HazardReport.read(ready.body()));
            var metrics = new Scraped(asked.ask(node, "/metrics").body());
            OptionalDouble clock = metrics.value("moldau_node_time_seconds");
            long ahead = clock.isPresent()
                    ? Math.round(clock.getAsDouble() * 1000) - time.milliseconds()
                    : aheadMs(ready.headers().getOrDefault("date", ""), nowMs);
            answers.add(new Diagnosis.NodeAnswer(node.toString(), ready.status() == 200, ready.body(), metrics, ahead));
        }
        findings.addAll(Diagnosis.nodes(answers));
        return new NodeSurvey(List.copyOf(findings), List.copyOf(hazards), down);
    }

    boolean refusesMetadata() {
        return hazards.stream().anyMatch(HazardReport::isRefusedMetadata);
    }

    /// Whether the quorum may be gone: all hazards that block readiness concern it, and a dead controller raises none.
    /// A paused one does not block the readiness of its broker.
    boolean doubtsQuorum() {
        return namedNodeIsDown
                || hazards.stream()
                        .anyMatch(hazard ->
                                hazard.blocksReadiness() || hazard.kind().equals(Hazard.METADATA_DISK_STALLED.label()));
    }

    /// How far the other clock is ahead, to a second.
    private static long aheadMs(String date, long nowMs) {
        try {
            return Instant.from(DateTimeFormatter.RFC_1123_DATE_TIME.parse(date))
                            .toEpochMilli()
                    - nowMs;
        } catch (DateTimeParseException e) {
            return 0;
        }
    }
}
