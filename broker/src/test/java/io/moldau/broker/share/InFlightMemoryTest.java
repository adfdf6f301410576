package io.moldau.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.Heap;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a record in flight costs the leader of its partition.
class InFlightMemoryTest {
    private static final Logger LOG = LoggerFactory.getLogger(InFlightMemoryTest.class);
    private static final int IN_FLIGHT = 2_000;

    /// One record for each delivery is the worst case: every record is a run with a lock of its own.
    @ParameterizedTest
    @CsvSource({"500, 50, 1", "1, 1, 200"})
    void aRecordInFlightIsSmall(int perDelivery, int partitions, double mostBytes) {
        var terms = new InFlightRecords.DeliveryTerms(perDelivery, perDelivery, true, IN_FLIGHT, 5, 30);
        var log = new FetchedBatches(List.of(new FetchedBatches.Batch(0, IN_FLIGHT - 1, false)));
        var all = new ArrayList<InFlightRecords>(partitions);
        long before = Heap.reachableBytes(all);
        for (int i = 0; i < partitions; i++) {
            var records = new InFlightRecords(0);
            for (long now = 0; records.hasRoom(IN_FLIGHT); now++) {
                records.acquire("member", records.nextOffset(), log, terms, now);
            }
            all.add(records);
        }
        double each = (Heap.reachableBytes(all) - before) / ((double) partitions * IN_FLIGHT);
        assertThat(all).allMatch(it -> it.runCount() == IN_FLIGHT / perDelivery);
        LOG.warn("in deliveries of {} a record in flight takes {} bytes", perDelivery, each);
        assertThat(each).isPositive().isLessThan(mostBytes);
    }
}
