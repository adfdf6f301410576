package io.moldau.ops.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.ops.report.Picture.Broker;
import io.moldau.ops.report.Picture.Partition;
import io.moldau.ops.report.Picture.Topic;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RackFindingsTest {

    @Test
    void aPartitionThatLeavesARackUnusedIsNoted() {
        assertThat(Finding.text(Diagnosis.partitions(picture(List.of("a", "a", "b"), 0, 1))))
                .contains("1 partition with two replicas in one rack", "orders");
    }

    @Test
    void nothingIsNotedWhereNoWiderSpreadExists() {
        assertThat(RackFindings.of(picture(List.of("a", "a", "b"), 0, 2))).isEmpty();
        assertThat(RackFindings.of(picture(List.of("a", "a", "b"), 0, 1, 2))).isEmpty();
        assertThat(RackFindings.of(picture(List.of("", "", ""), 0, 1))).isEmpty();
    }

    private static Picture picture(List<String> racks, Integer... replicas) {
        List<Broker> brokers = IntStream.range(0, racks.size())
                .mapToObj(id -> new Broker(id, "host", 9092, racks.get(id), false, false))
                .toList();
        var partition = new Partition(0, replicas[0], List.of(replicas), List.of(replicas), List.of());
        var topic = new Topic("orders", new Uuid(1, 1), false, List.of(partition));
        return new Picture(brokers, Map.of("orders", topic), Map.of("orders", 1), Map.of(), 0);
    }
}
