package io.moldau.metadata.controller.op;

import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.PartitionRules;
import io.moldau.metadata.record.BrokerRegistrationChangeRecord;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import java.util.ArrayList;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Fences a broker that was not heard of for the session time-out, or whose process is gone.
public final class FenceBroker {

    private final ControllerSettings settings;

    public FenceBroker(ControllerSettings settings) {
        this.settings = settings;
    }

    /// Answers whether the broker was fenced by this.
    ///
    /// @param brokerEpoch of the registration that was found dead; one that has registered since stays as it is
    public ControllerResult<Boolean> plan(MetadataImage image, int brokerId, long brokerEpoch) {
        ControllerResult<Set<Integer>> result = plan(image, Map.of(brokerId, brokerEpoch));
        return result.response().isEmpty()
                ? ControllerResult.answer(false)
                : ControllerResult.of(result.records(), true);
    }

    /// Whether no partition that the broker leads takes `acks=all` writes without a follower.
    public boolean needsFollowers(MetadataImage image, int brokerId) {
        var rules = new TopicRules(image, settings);
        return image.topics().topics().stream().allMatch(topic -> {
            PartitionRules topicRules = rules.of(topic.name());
            return topic.partitions().values().stream()
                    .allMatch(it -> it.leader() != brokerId
                            || topicRules.minIsr(it.replicas().size()) > 1);
        });
    }

    /// Fences several in one change of each partition, and responds with those that were fenced by this.
    ///
    /// @param brokerEpochs by broker id. Several only with eligible leaders: otherwise an ISR keeps one member
    public ControllerResult<Set<Integer>> plan(MetadataImage image, Map<Integer, Long> brokerEpochs) {
        var fenced = new TreeSet<Integer>();
        var records = new ArrayList<MetadataRecord>();
        new TreeMap<>(brokerEpochs).forEach((id, epoch) -> {
            BrokerRegistration broker = image.cluster().broker(id);
            if (broker != null && !broker.fenced() && broker.epoch() == epoch) {
                fenced.add(id);
                records.add(MetadataRecords.of(BrokerRegistrationChangeRecord.newBuilder()
                        .setBrokerId(id)
                        .setBrokerEpoch(epoch)
                        .setFenced(true)
                        .build()));
            }
        });
        if (fenced.isEmpty()) {
            return ControllerResult.answer(fenced);
        }
        records.addAll(LeaderUpdates.brokersLeft(image, fenced, settings));
        return ControllerResult.of(records, fenced);
    }
}
