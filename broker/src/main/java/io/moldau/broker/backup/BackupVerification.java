package io.moldau.broker.backup;

import io.moldau.log.piece.PieceIndex;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.message.SavedRange;
import io.moldau.metadata.record.Id;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;

/// Reads every byte that cuts need, each piece once. Owned by one thread.
public final class BackupVerification {
    private final BackupStore store;
    private final LongConsumer progress;
    private final Set<String> checked = new HashSet<>();
    private final Set<String> problems = new LinkedHashSet<>();
    private final VisitedPages pages = new VisitedPages();
    private final List<CutGaps> gaps = new ArrayList<>();
    private long bytes;

    /// @param progress receives the bytes that were verified so far
    public BackupVerification(BackupStore store, LongConsumer progress) {
        this.store = store;
        this.progress = progress;
    }

    /// @throws StoreException if the store fails or the cut is pruned; a corrupt or missing object is one of the
    /// [#problems]
    public void verify(CutName name) throws StoreException {
        int known = problems.size();
        read(name);
        if (problems.size() > known && !store.exists(BackupStore.CUTS, name)) {
            throw new StoreException(
                    StoreException.Kind.NOT_FOUND,
                    "The cut of " + Instant.ofEpochMilli(name.timeMs()) + " was pruned while it was being verified.");
        }
    }

    private void read(CutName name) throws StoreException {
        noting("", () -> {
            SavedCut cut = store.read(name);
            if (name.isIncomplete()) {
                gaps.add(CutGaps.of(name, cut));
            }
            Map<Id, String> topics = new HashMap<>();
            cut.getTopicsList().forEach(topic -> topics.put(topic.getId(), topic.getName()));
            for (SavedChain chain : cut.getChainsList()) {
                String subject = topics.get(chain.getTopicId()) + "-" + chain.getPartition() + ": ";
                String prefix = BackupStore.prefix(name.source(), chain);
                noting(subject, () -> {
                    long start = chain.getStartOffset();
                    for (SavedRange piece : store.pieces(prefix, chain, start, key -> pages.visit(key, start))) {
                        noting(subject, () -> verify(prefix, piece));
                    }
                });
            }
        });
    }

    private void verify(String prefix, SavedRange piece) throws StoreException {
        if (checked.add(prefix + piece.getName())) {
            for (PieceIndex.Chunk chunk : store.chunks(prefix, piece)) {
                bytes += store.batches(prefix, piece, chunk).remaining();
                progress.accept(bytes);
            }
        }
    }

    private interface Check {
        void run() throws StoreException;
    }

    private void noting(String subject, Check check) throws StoreException {
        try {
            check.run();
        } catch (StoreException e) {
            if (e.kind() != StoreException.Kind.CORRUPT && e.kind() != StoreException.Kind.NOT_FOUND) {
                throw e;
            }
            problems.add(subject + e.getMessage());
        }
    }

    public List<String> problems() {
        return List.copyOf(problems);
    }

    /// One for each incomplete cut.
    public List<CutGaps> gaps() {
        return List.copyOf(gaps);
    }

    public long bytes() {
        return bytes;
    }
}
