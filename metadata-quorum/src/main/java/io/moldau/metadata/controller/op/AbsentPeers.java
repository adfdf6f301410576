package io.moldau.metadata.controller.op;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.partition.PartitionRules;
import java.util.List;
import java.util.Set;

/// A registration takes the broker out of every ISR. This delays one that would leave only brokers eligible to lead
/// which may never come back. Once those are fenced, the returning broker is the last member and stays eligible. Pure.
final class AbsentPeers {
    private AbsentPeers() {}

    /// @param unheard the brokers that have not contacted this controller
    /// @throws ApiException with ELIGIBLE_LEADERS_NOT_AVAILABLE if the registration has to be retried
    static void check(
            MetadataImage image,
            int brokerId,
            PreviousRun ofBroker,
            Set<Integer> unheard,
            ControllerSettings settings) {
        if (unheard.isEmpty()) {
            return;
        }
        var rules = new TopicRules(image, settings);
        for (TopicImage topic : image.topics().topics()) {
            PartitionRules topicRules = rules.of(topic.name());
            boolean flushed = rules.isFlushed(topic.name()) && !ofBroker.skippedFsyncs(topic.id());
            topic.partitions().forEach((id, partition) -> {
                if (!partition.isr().contains(brokerId)) {
                    return;
                }
                List<Integer> others = partition.isr().stream()
                        .filter(other -> other != brokerId)
                        .toList();
                if (others.isEmpty()
                        || staysEligible(partition, others, topicRules)
                        || !others.stream()
                                .allMatch(other -> unheard.contains(other)
                                        && image.cluster().isUnfenced(other))) {
                    return;
                }
                PreviousRun previous = ofBroker.forReplica(brokerId, topic.id(), id, partition);
                if (previous.keptRecords(flushed) && !previous.lacksFiles(brokerId, topic.id(), id, partition)) {
                    throw new ApiException(
                            Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE,
                            "Waiting until the brokers " + others + " have returned or are fenced, so that "
                                    + topic.name() + "-" + id + " keeps an eligible leader that runs.");
                }
            });
        }
    }

    private static boolean staysEligible(PartitionRegistration partition, List<Integer> others, PartitionRules rules) {
        int replicas = partition.placed().countedReplicas(partition.replicas(), partition.addingReplicas());
        return rules.eligibleLeaders() && others.size() < rules.minIsr(replicas);
    }
}
