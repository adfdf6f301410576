package io.moldau.ops.node;

import io.moldau.testing.Await;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;

/// Waits until brokers have applied all metadata changes so far. CreateAcls waits only for the broker that received it.
public final class AppliedMetadata {

    private static final TopicPartition MARKER = new TopicPartition("metadata-marker", 0);

    private AppliedMetadata() {}

    /// The admin client cannot send DescribeAcls to a chosen broker, so this creates a topic and waits for its
    /// replicas. Once for each cluster.
    ///
    /// @param brokers all of the cluster
    public static void await(Admin admin, List<Integer> brokers) throws Exception {
        admin.createTopics(List.of(new NewTopic(MARKER.topic(), 1, (short) brokers.size())))
                .all()
                .get();
        Await.until(
                "all brokers have the latest metadata",
                () -> admin.describeLogDirs(brokers).allDescriptions().get().values().stream()
                        .allMatch(directories -> directories.values().stream()
                                .anyMatch(directory -> directory.replicaInfos().containsKey(MARKER))));
    }
}
