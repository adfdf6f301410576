package io.moldau.broker.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.common.MoldauVersion;
import io.moldau.log.piece.PieceIndex;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.ObjectFormat;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreException.Kind;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.message.SavedPage;
import io.moldau.metadata.message.SavedRange;
import io.moldau.metadata.record.Id;
import io.moldau.metadata.record.MetadataRecords;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The layout of backups in a store. Every method blocks.
///
/// `cuts/` has one object for each restorable cut, written after all that it refers to. `running/` has the checkpoint
/// of each running or interrupted backup. `data/` has pieces and pages, which are never overwritten. Each cluster
/// writes these only below its own incarnation. `restoring/` has the [CutPin] of each running restore, and `lineage/`
/// the [SourceLineage].
public record BackupStore(ObjectStore objects) {
    public static final String CUTS = "cuts/";
    public static final String RUNNING = "running/";
    public static final String RESTORING = "restoring/";
    public static final String DATA = "data/";
    public static final String PAGE_SUFFIX = ".page";

    /// Every release reads this much.
    private static final int MAX_CUT_BYTES = 32 << 20;

    /// The most pieces in a page, and in the chain that leads to it.
    private static final int PAGE_PIECES = 32;

    /// Of the entry of one piece.
    private static final int PIECE_BYTES = 64;

    private static final ObjectFormat CUT_BELOW_LEVEL_5 = new ObjectFormat("cut", 0x4D42_4354, 1, MAX_CUT_BYTES);

    /// The body is the same. The version keeps group members in Kafka's encoding from releases that cannot load them.
    private static final ObjectFormat CUT = new ObjectFormat("cut", 0x4D42_4354, 2, MAX_CUT_BYTES);

    /// Earlier releases would restore stale partitions with open transactions, and with groups beyond their ends.
    private static final ObjectFormat CUT_WITH_STALE = new ObjectFormat("cut", 0x4D42_4354, 3, MAX_CUT_BYTES);

    private static final ObjectFormat PAGE = new ObjectFormat("page of pieces", 0x4D42_5047, 1, 1 << 20);

    /// All cuts, by source and newest first.
    public List<CutName> cuts() throws StoreException {
        return names(CUTS, "");
    }

    public List<CutName> names(String area, String prefix) throws StoreException {
        var names = new ArrayList<CutName>();
        objects.forEach(area + prefix, entry -> names.add(name(area, entry.key())));
        return names;
    }

    @Nullable
    public CutName newest(String area, String source) throws StoreException {
        List<ObjectStore.Entry> first = objects.list(area + source + "/", "", 1);
        return first.isEmpty() ? null : name(area, first.getFirst().key());
    }

    private CutName name(String area, String key) throws StoreException {
        CutName name = CutName.parse(key.substring(area.length()));
        if (name == null) {
            throw StoreException.corrupt(objects, key, "no backup has written this name");
        }
        return name;
    }

    /// The newest cut that is not after the time.
    ///
    /// @param source may be empty if the store has only one
    public CutName find(String source, long atMs) throws StoreException {
        List<CutName> cuts = requireCuts(source);
        if (sources(cuts).size() > 1) {
            throw severalSources(cuts, SourceLineage.read(objects));
        }
        return cuts.stream()
                .filter(cut -> cut.timeMs() <= atMs)
                .findFirst()
                .orElseThrow(() -> new StoreException(
                        Kind.NOT_FOUND,
                        objects.location() + " has no cut that old; the oldest is of "
                                + Instant.ofEpochMilli(cuts.getLast().timeMs()) + "."));
    }

    List<CutName> requireCuts(String source) throws StoreException {
        List<CutName> cuts = names(CUTS, source.isEmpty() ? "" : source + "/");
        if (cuts.isEmpty()) {
            throw new StoreException(
                    Kind.NOT_FOUND,
                    objects.location() + " has no backup" + (source.isEmpty() ? "." : " of " + source + "."));
        }
        return cuts;
    }

    private static List<String> sources(List<CutName> cuts) {
        return cuts.stream().map(CutName::source).distinct().toList();
    }

    private StoreException severalSources(List<CutName> cuts, SourceLineage lineage) {
        Map<String, String> sources = new TreeMap<>();
        for (CutName cut : cuts) {
            sources.computeIfAbsent(cut.source(), id -> {
                String ancestors = String.join(" and ", lineage.ancestors(id));
                return id + " (newest cut " + Instant.ofEpochMilli(cut.timeMs())
                        + (ancestors.isEmpty() ? "" : ", descends from " + ancestors) + ")";
            });
        }
        return new StoreException(
                Kind.MISCONFIGURED,
                objects.location() + " has backups of several clusters. Choose with --source among "
                        + String.join(", ", sources.values()) + ".");
    }

    public SavedCut read(CutName name) throws StoreException {
        return read(CUTS, name);
    }

    public SavedCut read(String area, CutName name) throws StoreException {
        return read(area + name.path());
    }

    SavedCut read(String key) throws StoreException {
        return parse(CUT_WITH_STALE, key, SavedCut.parser());
    }

    /// A cut for a restore into a cluster of that level, which may still be rolled back to a release of that level.
    public SavedCut readForRestore(CutName name, MoldauVersion level) throws StoreException {
        try {
            return parse(
                    cutFormat(level, level.isAtLeast(MoldauVersion.LEVEL_13)), CUTS + name.path(), SavedCut.parser());
        } catch (StoreException e) {
            if (e.kind() != Kind.NEWER_FORMAT) {
                throw e;
            }
            // Fails if this release does not know the version either.
            int needed = read(name).getStaleCount() > 0 ? 13 : 5;
            throw new StoreException(
                    Kind.NEWER_FORMAT,
                    "The cut of " + Instant.ofEpochMilli(name.timeMs()) + " needs level " + needed
                            + " of moldau.version, and this cluster has level " + level.level()
                            + ". Run 'moldau upgrade finalize' and restore again.");
        }
    }

    /// Writes the version that every release with backups reads, unless partitions are stale.
    public void write(String area, CutName name, SavedCut cut) throws StoreException {
        write(area, name, cut, MoldauVersion.LEVEL_3);
    }

    /// @param level of the cluster whose records the cut has
    public void write(String area, CutName name, SavedCut cut, MoldauVersion level) throws StoreException {
        write(area + name.path(), cut, level);
    }

    void write(String key, SavedCut cut, MoldauVersion level) throws StoreException {
        ObjectFormat format = cutFormat(level, cut.getStaleCount() > 0);
        if (!format.fits(cut.getSerializedSize())) {
            throw new StoreException(
                    Kind.MISCONFIGURED,
                    "The description of a cut with " + cut.getChainsCount() + " partitions and "
                            + cut.getRecordsCount() + " ACLs, users, quotas and settings would have "
                            + cut.getSerializedSize() + " bytes; the limit is " + MAX_CUT_BYTES
                            + ". Leave topics out with"
                            + " 'moldau configs set topic TOPIC moldau.backup.exclude=true', or delete some.");
        }
        format.put(objects, key, cut.toByteArray());
    }

    /// How many pieces each chain may list in the cut itself, so that these entries take at most half of it. The
    /// earlier ones move to pages.
    public static int maxListedPieces(int partitions) {
        return Math.clamp(MAX_CUT_BYTES / 2 / PIECE_BYTES / Math.max(1, partitions), 1, PAGE_PIECES);
    }

    private static ObjectFormat cutFormat(MoldauVersion level, boolean hasStale) {
        if (hasStale) {
            return CUT_WITH_STALE;
        }
        return level.isAtLeast(MoldauVersion.LEVEL_5) ? CUT : CUT_BELOW_LEVEL_5;
    }

    public boolean exists(String area, CutName name) throws StoreException {
        return !objects.list(area + name.path(), "", 1).isEmpty();
    }

    public void delete(String area, CutName name) throws StoreException {
        objects.delete(List.of(area + name.path()));
    }

    public static String prefix(String source, Id topicId, int partition) {
        return DATA + source + "/" + MetadataRecords.uuid(topicId) + "/" + partition + "/";
    }

    public static String prefix(String source, SavedChain chain) {
        return prefix(source, chain.getTopicId(), chain.getPartition());
    }

    public void writePage(String key, SavedPage page) throws StoreException {
        PAGE.put(objects, key, page.toByteArray());
    }

    /// The pieces with records of the chain from `offset` on, in order.
    ///
    /// @param pages decides by its key whether a page is read; if not, its pieces and all older ones are left out
    public List<SavedRange> pieces(String prefix, SavedChain chain, long offset, Predicate<String> pages)
            throws StoreException {
        var pieces = new ArrayList<SavedRange>();
        forEachPiece(prefix, chain, offset, pages, pieces::add);
        return pieces.reversed();
    }

    interface PieceVisitor {
        void accept(SavedRange piece) throws StoreException;
    }

    /// Visits the [#pieces] newest first, with one page in memory at a time.
    void forEachPiece(String prefix, SavedChain chain, long offset, Predicate<String> pages, PieceVisitor visitor)
            throws StoreException {
        SavedPage page = chain.getNewest();
        while (true) {
            for (SavedRange piece : page.getPiecesList().reversed()) {
                if (piece.getEndOffset() > offset) {
                    visitor.accept(piece);
                }
            }
            String key = prefix + page.getOlder().getName();
            if (!page.hasOlder() || page.getOlder().getEndOffset() <= offset || !pages.test(key)) {
                return;
            }
            page = parse(PAGE, key, SavedPage.parser());
        }
    }

    public interface RunFilter {
        /// @param last the newest piece that the run has added to the chain
        boolean accepts(String run, SavedRange last) throws StoreException;
    }

    /// The chain as the newest accepted run left it; null if there is no such run with records from its start on.
    public @Nullable SavedChain upToLastRun(String prefix, SavedChain chain, RunFilter filter) throws StoreException {
        SavedPage page = chain.getNewest();
        String later = "";
        while (true) {
            for (int i = page.getPiecesCount() - 1; i >= 0; i--) {
                SavedRange piece = page.getPieces(i);
                String run = piece.getName().substring(piece.getName().lastIndexOf('-') + 1);
                if (piece.getEndOffset() > chain.getStartOffset() && !run.equals(later) && filter.accepts(run, piece)) {
                    return chain.toBuilder()
                            .setEndOffset(piece.getEndOffset())
                            .setCompleteMs(0)
                            .setNewest(page.toBuilder()
                                    .clearPieces()
                                    .addAllPieces(page.getPiecesList().subList(0, i + 1)))
                            .build();
                }
                later = run;
            }
            if (!page.hasOlder() || page.getOlder().getEndOffset() <= chain.getStartOffset()) {
                return null;
            }
            page = parse(PAGE, prefix + page.getOlder().getName(), SavedPage.parser());
        }
    }

    public List<PieceIndex.Chunk> chunks(String prefix, SavedRange piece) throws StoreException {
        PieceIndex index = Pieces.index(objects, prefix + piece.getName());
        if (index.baseOffset() != piece.getBaseOffset()
                || index.endOffset() != piece.getEndOffset()
                || index.size() != piece.getBytes()) {
            throw StoreException.corrupt(
                    objects, Pieces.indexKey(prefix + piece.getName()), "it describes another piece");
        }
        return index.chunks();
    }

    /// The verified batches of a chunk.
    public ByteBuffer batches(String prefix, SavedRange piece, PieceIndex.Chunk chunk) throws StoreException {
        ByteBuffer batches = ByteBuffer.allocate(chunk.size());
        Pieces.read(objects, prefix + piece.getName(), chunk, batches);
        return batches.flip();
    }

    private <T> T parse(ObjectFormat format, String key, com.google.protobuf.Parser<T> parser) throws StoreException {
        try {
            return parser.parseFrom(format.get(objects, key));
        } catch (InvalidProtocolBufferException e) {
            throw StoreException.corrupt(objects, key, "it cannot be parsed: " + e.getMessage());
        }
    }
}
