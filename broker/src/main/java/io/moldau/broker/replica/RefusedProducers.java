package io.moldau.broker.replica;

import io.moldau.common.Errors;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Producers whose records were refused lately, for a reason that passes.
///
/// A producer has several requests under way. When one is refused for the moment, and the next comes when the reason
/// is gone, its sequence shows a gap: an error that librdkafka cannot recover from. So for a while that next one is
/// refused alike, and the producer sends both again in order.
///
/// Where the log has nothing of the producer yet, it cannot see the gap: see [RejectedSequences].
///
/// A partition keeps its last few producers and hands the others to the node's table, so that the sum over all
/// partitions stays small. Thread-safe.
final class RefusedProducers {

    /// Longer than producers wait before they send refused records again.
    static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// A producer that is pushed out gets the plain answer.
    static final int MOST = 10_000;

    static final int MOST_OF_PARTITION = 4;

    private record Refusal(Errors error, long nanos) {}

    private final SequencedMap<Long, Refusal> refusals = new LinkedHashMap<>();
    private volatile boolean any;

    private final @Nullable RefusedProducers ofNode;

    /// Those of the node.
    RefusedProducers() {
        this(null);
    }

    /// Those of a partition.
    RefusedProducers(@Nullable RefusedProducers ofNode) {
        this.ofNode = ofNode;
    }

    /// Records of that producer are refused now.
    synchronized void refused(long producerId, Errors error, long nowNanos) {
        any = true;
        refusals.remove(producerId); // the newest goes to the end
        refusals.put(producerId, new Refusal(error, nowNanos));
        var oldest = refusals.entrySet().iterator();
        while (oldest.hasNext()) {
            var first = oldest.next();
            if (nowNanos - first.getValue().nanos() < KEPT_NANOS) {
                if (refusals.size() <= (ofNode == null ? MOST : MOST_OF_PARTITION)) {
                    return;
                }
                if (ofNode != null) {
                    ofNode.refused(first.getKey(), first.getValue().error(), nowNanos);
                }
            }
            oldest.remove();
        }
    }

    /// False if it is known that [#lately] would name nobody.
    boolean any() {
        return any;
    }

    /// Why its records were refused last, [Errors#NONE] if they were not, or long ago.
    synchronized Errors lately(long producerId, long nowNanos) {
        if (any && nowNanos - refusals.lastEntry().getValue().nanos() >= KEPT_NANOS) {
            refusals.clear();
            any = false;
        }
        Refusal last = refusals.get(producerId);
        return last != null && nowNanos - last.nanos() < KEPT_NANOS ? last.error() : Errors.NONE;
    }
}
