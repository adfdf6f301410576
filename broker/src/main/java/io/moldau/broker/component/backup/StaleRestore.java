package io.moldau.broker.component.backup;

import io.moldau.broker.component.backup.CutAttempt.Key;
import io.moldau.broker.metadata.TopicNames;
import io.moldau.common.TopicPartition;
import io.moldau.log.producer.ActiveProducer;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.record.Id;
import io.moldau.wire.record.ControlRecord;
import io.moldau.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// What a restore changes in the logs of a cut with stale partitions, so that they fit together. It depends on the cut
/// alone, so all replicas get the same records, also after a restart. Pure.
public final class StaleRestore {
    private final long cutMs;
    private final Map<Id, String> topics = new HashMap<>();
    private final Set<Key> stale = new HashSet<>();
    private final LoweredOffsets offsets = new LoweredOffsets();
    private final boolean losesCoordinator;

    public StaleRestore(SavedCut cut) {
        cutMs = cut.getTimeMs();
        cut.getTopicsList().forEach(topic -> topics.put(topic.getId(), topic.getName()));
        cut.getStaleList().forEach(it -> stale.add(new Key(it.getTopicId(), it.getPartition())));
        for (SavedChain chain : cut.getChainsList()) {
            if (isStale(chain)) {
                offsets.limit(
                        chain.getTopicId(),
                        new TopicPartition(topic(chain), chain.getPartition()),
                        chain.getEndOffset());
            }
        }
        losesCoordinator = cut.getChainsList().stream().anyMatch(this::isLostCoordinator);
    }

    public boolean isStale(SavedChain chain) {
        return stale.contains(Key.of(chain));
    }

    /// An outdated transaction log would repeat old decisions for newer transactions, and hand out fenced epochs.
    private boolean isLostCoordinator(SavedChain chain) {
        return isStale(chain) && topic(chain).equals(TopicNames.TRANSACTION_STATE);
    }

    private String topic(SavedChain chain) {
        return Objects.requireNonNull(topics.get(chain.getTopicId()));
    }

    SavedChain toLoad(SavedChain chain) {
        return isLostCoordinator(chain) ? StaleChains.empty(Key.of(chain)) : chain;
    }

    /// The batches to append in place of these.
    ByteBuffer adjust(SavedChain chain, ByteBuffer batches) {
        return offsets.lower(topic(chain), batches);
    }

    /// A stale partition may lack records of an open transaction, and its coordinator may have forgotten it. No log
    /// says which coordinator a producer has, so the loss of one affects all partitions.
    public boolean abortsTransactions(SavedChain chain) {
        return losesCoordinator || isStale(chain);
    }

    /// The markers that abort the open transactions of a loaded log.
    ByteBuffer aborts(SavedChain chain, List<ActiveProducer> producers, long logEnd) {
        List<ByteBuffer> markers = new ArrayList<>();
        for (ActiveProducer open : producers.stream()
                .filter(producer -> producer.currentTransactionStartOffset() >= 0)
                .sorted(Comparator.comparingLong(ActiveProducer::producerId))
                .toList()) {
            // The lowest coordinator epoch, which fences no coordinator.
            var abort = new ControlRecord.EndTransaction(false, 0);
            var marker = RecordBatch.at(
                    ControlRecord.endTransactionBatch(open.producerId(), open.producerEpoch(), cutMs, abort));
            marker.setBaseOffset(logEnd + markers.size());
            marker.setPartitionLeaderEpoch(chain.getLastEpoch());
            markers.add(marker.slice());
        }
        return LoweredOffsets.join(markers);
    }
}
