package io.moldau.ops.cli;

import io.moldau.common.hazard.Hazard;
import io.moldau.ops.report.Finding;
import io.moldau.ops.report.HazardReport;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;

/// The hazards that a broker reports over the Kafka protocol ([Hazard#SETTING_PREFIX]). Functions.
final class BrokerHazards {

    private BrokerHazards() {}

    /// @param known hazards that admin listeners have reported already, which are left out
    static List<Finding> of(Cluster cluster, int broker, List<HazardReport> known) {
        try {
            return read(cluster, broker).stream()
                    .filter(it ->
                            known.stream().noneMatch(hazard -> hazard.text().equals(it.text())))
                    .map(it -> it.finding("Broker " + broker))
                    .toList();
        } catch (ToolException e) {
            return List.of(Finding.warning(
                    "The hazards of broker " + broker + " are unknown: " + e.getMessage(),
                    "They are read as broker configs, which needs DESCRIBE_CONFIGS on the cluster. --node"
                            + " with the broker's admin listener shows them too."));
        }
    }

    static List<HazardReport> read(Cluster cluster, int broker) {
        List<HazardReport> hazards = new ArrayList<>();
        for (var setting : cluster.configs(new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(broker)))) {
            if (setting.name().startsWith(Hazard.SETTING_PREFIX) && setting.value() instanceof String text) {
                String kind =
                        setting.name().substring(Hazard.SETTING_PREFIX.length()).replaceFirst("\\.\\d+$", "");
                hazards.add(new HazardReport(kind, "", text, false));
            }
        }
        return hazards;
    }
}
