package io.moldau.metadata.balance;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Counts a topic's replicas and leaders on each broker, so that goals spread each topic and not only the totals.
final class TopicModel {

    /// Smaller topics are counted at each question, so that many of them need little memory.
    private static final int COUNTED_FROM = 16;

    final String name;
    final Uuid id;
    final List<PartitionModel> partitions = new ArrayList<>();

    private final int[] replicas;
    private final int[] leaders;

    TopicModel(TopicImage topic, int brokers) {
        this.name = topic.name();
        this.id = topic.id();
        int length = topic.partitions().size() < COUNTED_FROM ? 0 : brokers;
        this.replicas = new int[length];
        this.leaders = new int[length];
    }

    void count(BrokerModel broker, boolean leading, int change) {
        if (replicas.length > 0) {
            replicas[broker.index] += change;
            leaders[broker.index] += leading ? change : 0;
        }
    }

    int replicasOn(BrokerModel broker) {
        return replicas.length > 0 ? replicas[broker.index] : count(partition -> partition.has(broker));
    }

    int leadersOn(BrokerModel broker) {
        return leaders.length > 0 ? leaders[broker.index] : count(partition -> partition.isLedBy(broker));
    }

    private int count(Predicate<PartitionModel> test) {
        int count = 0;
        for (PartitionModel partition : partitions) {
            count += test.test(partition) ? 1 : 0;
        }
        return count;
    }
}
