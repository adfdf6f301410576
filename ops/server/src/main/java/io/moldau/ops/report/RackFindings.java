package io.moldau.ops.report;

import io.moldau.ops.report.Picture.Broker;
import io.moldau.ops.report.Picture.Partition;
import io.moldau.ops.report.Picture.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Finds partitions that span fewer racks than they could. Functions.
final class RackFindings {

    private RackFindings() {}

    static List<Finding> of(Picture picture) {
        Map<Integer, String> rackOf = picture.brokers().stream()
                .filter(broker -> !broker.rack().isEmpty())
                .collect(Collectors.toMap(Broker::id, Broker::rack));
        long racks = rackOf.values().stream().distinct().count();
        List<String> narrow = new ArrayList<>();
        for (Topic topic : picture.topics().values()) {
            for (Partition partition : topic.partitions()) {
                List<Integer> replicas = partition.replicas();
                if (rackOf.keySet().containsAll(replicas)
                        && replicas.stream().map(rackOf::get).distinct().count() < Math.min(racks, replicas.size())) {
                    narrow.add(topic.name());
                }
            }
        }
        if (narrow.isEmpty()) {
            return List.of();
        }
        return List.of(Finding.note(
                Words.count(narrow.size(), "partition")
                        + " with two replicas in one rack and none in another, first in " + narrow.getFirst()
                        + ": the loss of that rack takes both.",
                "The balancer spreads them, unless the other rack's brokers have twice the mean number of replicas."
                        + " Then check their broker.rack, add brokers there, or use 'moldau topics move'."));
    }
}
