package io.moldau.ops.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.safety.TextClients;
import io.moldau.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;

/// A KIP-848 group whose members must survive every change of their coordinator. Owned by the test's thread.
public final class ConsumerProtocolGroup implements AutoCloseable {

    private static final String GROUP = "members";
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final String bootstrap;
    private final String topic;
    private final List<KafkaConsumer<String, String>> members = new ArrayList<>();
    private final List<TopicPartition> lost = new ArrayList<>();

    /// @param topic has a partition for each member
    public ConsumerProtocolGroup(String bootstrap, String topic) {
        this.bootstrap = bootstrap;
        this.topic = topic;
    }

    /// Makes the present coordinator write the records of a member and of a rebalance.
    public void addMember(Admin admin) throws Exception {
        var member = TextClients.consumer(
                bootstrap,
                Map.of(
                        "group.id",
                        GROUP,
                        "group.protocol",
                        "consumer",
                        "enable.auto.commit",
                        false,
                        "max.poll.interval.ms",
                        3_600_000));
        members.add(member);
        member.subscribe(List.of(topic), new ConsumerRebalanceListener() {
            @Override
            public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}

            @Override
            public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}

            @Override
            public void onPartitionsLost(Collection<TopicPartition> partitions) {
                lost.addAll(partitions);
            }
        });
        verify(admin);
    }

    /// The group is stable with the same members, and none of them was fenced.
    public void verify(Admin admin) throws Exception {
        if (members.isEmpty()) {
            return;
        }
        Await.until("a stable group", PATIENCE, () -> {
            boolean assigned =
                    members.stream().noneMatch(member -> member.assignment().isEmpty());
            boolean stable = assigned && describe(admin).groupState() == GroupState.STABLE;
            members.forEach(member -> member.poll(Duration.ofMillis(20)));
            return stable;
        });
        assertThat(lost).as("partitions of fenced members").isEmpty();
        assertThat(describe(admin).members())
                .allSatisfy(member -> assertThat(member.upgraded()).contains(true))
                .extracting(MemberDescription::consumerId)
                .containsExactlyInAnyOrderElementsOf(members.stream()
                        .map(member -> member.groupMetadata().memberId())
                        .toList());
    }

    private static ConsumerGroupDescription describe(Admin admin) throws Exception {
        return Objects.requireNonNull(
                admin.describeConsumerGroups(List.of(GROUP)).all().get().get(GROUP));
    }

    @Override
    public void close() {
        members.forEach(member -> member.close(CloseOptions.timeout(Duration.ZERO)));
    }
}
