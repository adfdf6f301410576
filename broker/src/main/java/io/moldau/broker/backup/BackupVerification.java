package io.moldau.broker.backup;

import io.moldau.log.piece.PieceIndex;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.message.SavedPage;
import io.moldau.metadata.message.SavedRange;
import io.moldau.metadata.record.Id;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;

/// Reads every byte that cuts need. It remembers only the previous cut, which is enough to read each piece once if cuts
/// come oldest first and each continues the one before. Owned by one thread.
public final class BackupVerification {
    static final int MAX_NAMED_PROBLEMS = 10_000;

    private final BackupStore store;
    private final LongConsumer progress;
    private final Set<String> problems = new LinkedHashSet<>();
    private final List<String> gaps = new ArrayList<>();

    /// The chains of the previous cut, by prefix.
    private Map<String, SavedChain> previous = Map.of();

    private List<String> lastDetails = List.of();
    private long problemCount;
    private long bytes;

    /// @param progress receives the bytes that were verified so far
    public BackupVerification(BackupStore store, LongConsumer progress) {
        this.store = store;
        this.progress = progress;
    }

    /// @throws StoreException if the store fails or the cut is pruned; a corrupt or missing object is one of the
    /// [#problems]
    public void verify(CutName name) throws StoreException {
        long known = problemCount;
        read(name);
        if (problemCount > known && !store.exists(BackupStore.CUTS, name)) {
            throw new StoreException(
                    StoreException.Kind.NOT_FOUND,
                    "The cut of " + Instant.ofEpochMilli(name.timeMs()) + " was pruned while it was being verified.");
        }
    }

    private void read(CutName name) throws StoreException {
        noting("", () -> {
            SavedCut cut = store.read(name);
            if (name.isIncomplete()) {
                CutGaps found = CutGaps.of(name, cut);
                gaps.add(found.describe());
                lastDetails = new ArrayList<>(found.details());
                lastDetails.add(found.consequences());
            }
            Map<Id, String> topics = new HashMap<>();
            cut.getTopicsList().forEach(topic -> topics.put(topic.getId(), topic.getName()));
            Map<String, SavedChain> chains = new HashMap<>();
            for (SavedChain chain : cut.getChainsList()) {
                String subject = topics.get(chain.getTopicId()) + "-" + chain.getPartition() + ": ";
                String prefix = BackupStore.prefix(name.source(), chain);
                noting(subject, () -> verify(subject, prefix, chain));
                chains.put(prefix, chain);
            }
            previous = chains;
        });
    }

    private void verify(String subject, String prefix, SavedChain chain) throws StoreException {
        SavedChain before = previous.get(prefix);
        long start = chain.getStartOffset();
        // After an unclean election, a later cut may reach further down the same pages.
        SavedPage verified = before != null && before.getStartOffset() <= start
                ? before.getNewest()
                : SavedPage.getDefaultInstance();
        String verifiedPage = prefix + verified.getOlder().getName();
        store.forEachPiece(prefix, chain, start, key -> !key.equals(verifiedPage), piece -> {
            if (!verified.getPiecesList().contains(piece)) {
                noting(subject, () -> verify(prefix, piece));
            }
        });
    }

    private void verify(String prefix, SavedRange piece) throws StoreException {
        for (PieceIndex.Chunk chunk : store.chunks(prefix, piece)) {
            bytes += store.batches(prefix, piece, chunk).remaining();
            progress.accept(bytes);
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
            String problem = subject + e.getMessage();
            if (!problems.contains(problem) && ++problemCount <= MAX_NAMED_PROBLEMS) {
                problems.add(problem);
            }
        }
    }

    public long problemCount() {
        return problemCount;
    }

    /// The first [#MAX_NAMED_PROBLEMS].
    public List<String> problems() {
        return List.copyOf(problems);
    }

    /// A description of each incomplete cut.
    public List<String> gaps() {
        return List.copyOf(gaps);
    }

    /// The causes and consequences of the last of the [#gaps].
    public List<String> lastDetails() {
        return List.copyOf(lastDetails);
    }

    public long bytes() {
        return bytes;
    }
}
