package io.moldau.ops.chaos.share;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

/// What producer and members of a run have seen. Any thread.
///
/// @param written the value of each record that the brokers acknowledged
/// @param kills of brokers
/// @param progress by partition, the highest offset that the group is known to be done with
record ShareHistory(
        Map<Place, String> written, Queue<Delivery> deliveries, Queue<Interval> kills, Map<Integer, Long> progress) {
    ShareHistory() {
        this(
                new ConcurrentHashMap<>(),
                new ConcurrentLinkedQueue<>(),
                new ConcurrentLinkedQueue<>(),
                new ConcurrentHashMap<>());
    }

    void add(Delivery delivery) {
        deliveries.add(delivery);
        if (delivery.isFinal()) {
            progress.merge(delivery.place().partition(), delivery.place().offset(), Math::max);
        }
    }

    Map<Place, List<Delivery>> byRecord() {
        return deliveries.stream().collect(Collectors.groupingBy(Delivery::place));
    }

    long killsWithin(Interval time) {
        return kills.stream().filter(time::overlaps).count();
    }
}
