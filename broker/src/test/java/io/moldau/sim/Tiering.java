package io.moldau.sim;

import io.moldau.broker.component.tier.TierManifest;
import io.moldau.broker.component.tier.TierNames;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.SimulatedStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Seeds whose topics are tiered to a store that fails, and what must hold for them: only the leader commits, a replica
/// lacks only what the tier has, no referenced object is missing, and no orphan stays.
final class Tiering {
    static final long FIRST_SEED = 450_000;
    static final String URL = "file:/tier";

    /// How long garbage may stay once the trouble is over: the delete delay, and many rounds of the leader.
    static final long CLEANUP_SECONDS = 5;

    private final SimulatedCluster cluster;
    private final SplittableRandom random;
    private final SimulatedStore store;
    private final Map<String, Set<String>> referenced = new TreeMap<>();
    private final Map<String, Long> pieceEnds = new HashMap<>();
    /// Of any quorum. Recovered metadata can have an older pointer than the logs were deleted under.
    private final Map<Place, Long> highestEnds = new HashMap<>();

    private boolean calm;
    private long lastUploadNanos;

    private record Place(Uuid topicId, int partition) {}

    Tiering(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.scheduler().split();
        this.store = cluster.store(URL);
    }

    static boolean isIn(long seed) {
        return SeedFamily.TIERING.isIn(seed);
    }

    /// Without retention of the whole log, so that consumers can check every record.
    static Map<String, String> topicSettings() {
        return new TreeMap<>(Map.of("remote.storage.enable", "true", "local.retention.bytes", "1"));
    }

    static Map<String, String> nodeSettings() {
        return Map.of(
                "remote.log.storage.system.enable",
                "true",
                "moldau.store.url",
                URL,
                "remote.log.manager.task.interval.ms",
                "200",
                "moldau.tier.restart.delay.ms",
                "1000",
                "moldau.tier.delete.delay.ms",
                "1000");
    }

    void start() {
        store.onDeletion(key -> {
            if (referenced.values().stream().anyMatch(keys -> keys.contains(key))) {
                cluster.fail("the referenced object " + key + " was deleted", null);
            }
        });
        trouble();
        if (LostQuorum.isIn(cluster.seed())) {
            handOverStore();
        }
    }

    private void trouble() {
        cluster.scheduler().after(random.nextLong(300_000_000, 3_000_000_000L), null, "store trouble", () -> {
            if (!calm) {
                store.setDown(random.nextInt(5) == 0);
                store.setFailureRate(random.nextBoolean() ? 0 : 0.1);
                trouble();
            }
        });
    }

    void calmDown() {
        calm = true;
        store.setDown(false);
        store.setFailureRate(0);
    }

    /// The quorum has committed a batch.
    void committed(MetadataImage before, MetadataImage now) {
        referenced
                .keySet()
                .removeIf(prefix -> now.tiers().topics().keySet().stream()
                        .noneMatch(id -> prefix.startsWith(topicPrefix(now, id))));
        now.tiers()
                .topics()
                .forEach((id, pointers) -> pointers.forEach((number, tier) -> {
                    TierPointer previous = before.tiers().pointers(id).getOrDefault(number, TierPointer.NONE);
                    if (tier.manifest().equals(previous.manifest())) {
                        return;
                    }
                    highestEnds.merge(new Place(id, number), tier.endOffset(), Math::max);
                    if (tier.endOffset() > previous.endOffset()) {
                        lastUploadNanos = cluster.scheduler().now();
                    }
                    int epoch = Integer.parseInt(tier.manifest().split("-", -1)[1]);
                    PartitionRegistration registration = before.topics().partition(id, number);
                    if (registration != null && epoch < registration.leaderEpoch()) {
                        cluster.fail(
                                "the leader of epoch " + epoch + " committed " + tier + " in " + registration, null);
                    }
                    String prefix = TierNames.partition(now.tiers().storeId(), id, number);
                    Set<String> keys = keysOf(prefix, tier);
                    if (!store.keys().containsAll(keys)) {
                        cluster.fail(tier + " refers to missing objects", null);
                    }
                    referenced.put(prefix, keys);
                    cluster.log().note(null, "tier committed", "", tier.endOffset());
                }));
    }

    /// A broker has applied metadata that the replaced voters of a recovered quorum have committed.
    void committedByOldVoters(MetadataImage old) {
        old.tiers()
                .topics()
                .forEach((id, pointers) -> pointers.forEach((number, tier) -> {
                    highestEnds.merge(new Place(id, number), tier.endOffset(), Math::max);
                    // Its leader may delete the earlier manifests, and only pieces below its log start.
                    referenced
                            .getOrDefault(TierNames.partition(old.tiers().storeId(), id, number), new HashSet<>())
                            .removeIf(key -> predatesRecovery(key)
                                    && (key.endsWith(".manifest")
                                            ? generationOf(key) < tier.generation()
                                            : pieceEnds.getOrDefault(key, Long.MAX_VALUE) <= tier.startOffset()));
                }));
    }

    private static long generationOf(String key) {
        return Long.parseLong(key.split("-", -1)[2]);
    }

    /// As an operator ends `tier_store_shared` after a recovery.
    private void handOverStore() {
        MetadataImage image = cluster.checks().metadata().image();
        boolean isRaised = cluster.nodes().stream()
                .map(SimulatedNode::process)
                .anyMatch(process -> process != null && process.hazards().count(Hazard.TIER_STORE_SHARED) > 0);
        if (isRaised && !image.history().recovery().isNone() && !image.isRecoveryUnfinished()) {
            try {
                store.delete(store.keys().stream()
                        .filter(key -> key.contains("/position-"))
                        .toList());
                cluster.log().note(null, "store handed over", "");
            } catch (StoreException e) {
                cluster.log().note(null, "handover interrupted", e.toString());
            }
        }
        cluster.scheduler().after(TimeUnit.SECONDS.toNanos(1), null, "hand over the store", this::handOverStore);
    }

    private static String topicPrefix(MetadataImage image, Uuid topicId) {
        String first = TierNames.partition(image.tiers().storeId(), topicId, 0);
        return first.substring(0, first.length() - "0/".length());
    }

    private Set<String> keysOf(String prefix, TierPointer tier) {
        var keys = new HashSet<>(Set.of(prefix + tier.manifest()));
        try {
            TierManifest.of(store.snapshot(), prefix, tier)
                    .pieces()
                    .forEach(piece -> Pieces.keys(prefix + piece.name()).forEach(key -> {
                        keys.add(key);
                        pieceEnds.put(key, piece.endOffset());
                    }));
        } catch (StoreException e) {
            cluster.fail("a committed manifest is unreadable", e);
        }
        return keys;
    }

    /// A replica lacks only records that the tier has, or that were deleted.
    void checkLocalStart(SimulatedNode node, TopicIdPartition id, long localStart) {
        MetadataImage image = cluster.checks().metadata().image();
        if (localStart <= cluster.checks().deletions().highestStart(id)
                || image.topics().topic(id.topicId()) == null) {
            return;
        }
        TierPointer tier = image.tiers().pointers(id.topicId()).getOrDefault(id.partition(), TierPointer.NONE);
        History history = cluster.checks().commits().history(id);
        long end = image.history().recovery().isNone()
                ? tier.endOffset()
                : highestEnds.getOrDefault(new Place(id.topicId(), id.partition()), 0L);
        if (localStart > Math.min(end, history.size())) {
            cluster.fail(
                    node + " begins " + id.topicPartition() + " at " + localStart + ", beyond " + tier + " or the "
                            + history.size() + " committed records",
                    null);
        }
    }

    /// Whether the garbage of the latest upload may still be in the store.
    boolean hasJustUploaded() {
        return cluster.scheduler().now() - lastUploadNanos < TimeUnit.SECONDS.toNanos(CLEANUP_SECONDS);
    }

    /// @param due what was [#unreferenced] [#CLEANUP_SECONDS] ago
    void expectCleanedUp(List<String> due) {
        unreferenced().stream()
                .filter(due::contains)
                .findFirst()
                .ifPresent(key -> cluster.fail(keeps(key) + " for " + CLEANUP_SECONDS + " s", null));
    }

    /// Null if the store holds only markers, positions and what the pointers lead to.
    @Nullable
    String orphan() {
        List<String> left = unreferenced();
        return left.isEmpty() ? null : keeps(left.getFirst());
    }

    private static String keeps(String key) {
        return "the store keeps the orphan " + key;
    }

    /// The objects and unfinished uploads that are neither markers, positions nor in a committed tier.
    List<String> unreferenced() {
        var left = new ArrayList<>(store.keys());
        left.addAll(store.unfinishedUploads());
        left.removeIf(key -> key.endsWith("/marker")
                || key.contains("/position-")
                || predatesRecovery(key)
                || (Deletions.isIn(cluster.seed()) && awaitsCommit(key))
                || (Compaction.isIn(cluster.seed()) && isOfCompletePiece(key))
                || referenced.values().stream().anyMatch(keys -> keys.contains(key)));
        return left;
    }

    /// Replicas compact differently, and a leader keeps another one's piece that ends with a batch unlike its own.
    private boolean isOfCompletePiece(String key) {
        return store.keys().containsAll(Pieces.keys(key.substring(0, Math.max(0, key.lastIndexOf('.')))));
    }

    /// A failed upload stays until the next commit or leader. If its records are deleted, none may follow.
    private boolean awaitsCommit(String key) {
        MetadataImage image = cluster.checks().metadata().image();
        int nameStart = key.lastIndexOf('/') + 1;
        for (TopicImage topic : image.topics().topics()) {
            for (var partition : topic.partitions().entrySet()) {
                if (key.startsWith(TierNames.partition(image.tiers().storeId(), topic.id(), partition.getKey()))) {
                    TierPointer tier =
                            image.tiers().pointers(topic.id()).getOrDefault(partition.getKey(), TierPointer.NONE);
                    return key.substring(nameStart)
                            .contains("-" + partition.getValue().leaderEpoch() + "-" + (tier.generation() + 1) + "-");
                }
            }
        }
        return false;
    }

    /// Such objects stay until their topic is deleted. A name begins with the low half of the incarnation.
    private boolean predatesRecovery(String key) {
        return cluster.checks().metadata().image().history().recovery().predecessors().stream()
                .anyMatch(it -> key.contains("/" + HexFormat.of().toHexDigits(it.leastSignificantBits()) + "-"));
    }
}
