package io.moldau.metadata.controller;

import io.moldau.metadata.balance.PartitionKey;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Delays the balancer's cancellations until the brokers in the ISR have sent another heartbeat or are fenced. The
/// targets delete their copies, and an unfenced broker may have been dead for most of a session. Owned by the
/// controller's thread.
final class CancellationWaits {

    private final BrokerLiveness liveness;
    private final OperationQueue queue;
    private Set<PartitionKey> heard = Set.of();
    private boolean waiting;

    CancellationWaits(BrokerLiveness liveness, OperationQueue queue) {
        this.liveness = liveness;
        this.queue = queue;
    }

    /// Those of the moves that may be cancelled now. A wait begins for the others, unless one is in progress.
    Set<PartitionKey> take(Set<PartitionKey> wanted) {
        Set<PartitionKey> ready =
                wanted.stream().filter(heard::contains).collect(Collectors.toCollection(LinkedHashSet::new));
        List<PartitionKey> others =
                wanted.stream().filter(Predicate.not(heard::contains)).toList();
        heard = Set.of();
        if (!waiting && !others.isEmpty()) {
            waiting = true;
            var _ = liveness.whenHeardOrFenced(image -> inSync(image, others))
                    .thenRun(() -> queue.signal(() -> {
                        waiting = false;
                        heard = Set.copyOf(others);
                    }));
        }
        return ready;
    }

    private static Set<Integer> inSync(MetadataImage image, List<PartitionKey> moves) {
        var brokers = new TreeSet<Integer>();
        for (PartitionKey move : moves) {
            if (move.in(image) instanceof PartitionRegistration partition) {
                partition.isr().stream().filter(image.cluster()::isUnfenced).forEach(brokers::add);
            }
        }
        return brokers;
    }
}
