package io.moldau.sim;

import io.moldau.broker.component.tier.TierNames;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.Uuid;
import io.moldau.log.store.SimulatedStore;
import io.moldau.log.store.StoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The rule under an operator's faults: Moldau never destroys a record that was acknowledged and is still on some
/// disk or in the tier. It reads the segment files themselves, so a log that was set aside counts as kept.
final class SurvivalChecker {

    /// A producer's record, wherever it is stored.
    private record Stored(String partition, long content) {}

    private final SimulatedCluster cluster;
    private final List<Stored> acknowledged = new ArrayList<>();
    private final Set<Stored> destroyedByFaults = new HashSet<>();
    private final Set<TopicIdPartition> produced = new HashSet<>();

    SurvivalChecker(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    void acknowledged(TopicIdPartition partition, int producer, int firstSequence, int count) {
        produced.add(partition);
        for (int i = 0; i < count; i++) {
            acknowledged.add(new Stored(
                    partition.topicPartition().toString(), new Payload(producer, firstSequence + i).packed()));
        }
    }

    /// Runs a fault. The records whose last copy it destroys are not Moldau's loss.
    void around(Runnable fault) {
        Set<Stored> before = check();
        fault.run();
        before.removeAll(onDisks(true));
        destroyedByFaults.addAll(before);
    }

    void finalLook() {
        check();
        if (acknowledged.isEmpty()) {
            cluster.fail("no record was acknowledged, so the run shows nothing", null);
        }
    }

    private Set<Stored> check() {
        Set<Stored> stored = onDisks(false);
        acknowledged.stream()
                .filter(it -> !stored.contains(it) && !destroyedByFaults.contains(it))
                .findFirst()
                .ifPresent(it -> cluster.fail("the last copy of an acknowledged record was destroyed: " + it, null));
        return stored;
    }

    private Set<Stored> inStore() {
        Set<Stored> stored = new HashSet<>();
        SimulatedStore store = cluster.store(Tiering.URL).snapshot();
        for (TopicIdPartition id : produced) {
            // Under any store id, since a wiped quorum draws another.
            String prefix = TierNames.partition(Uuid.ZERO, id.topicId(), id.partition());
            String folder = prefix.substring(prefix.indexOf('/'));
            for (String key : store.keys()) {
                if (key.contains(folder) && key.endsWith(".log")) {
                    Records.each(
                            read(store, key),
                            it -> stored.add(new Stored(id.topicPartition().toString(), it.content())));
                }
            }
        }
        return stored;
    }

    private static ByteBuffer read(SimulatedStore store, String key) {
        try {
            return ByteBuffer.wrap(store.get(key, Integer.MAX_VALUE));
        } catch (StoreException e) {
            throw new AssertionError("a snapshot of the store fails", e);
        }
    }

    /// @param upToGap leaves out what follows a power loss's gap in a log. `durability.md` states that it expires
    private Set<Stored> onDisks(boolean upToGap) {
        Set<Stored> stored = Tiering.isIn(cluster.seed()) ? inStore() : new HashSet<>();
        for (SimulatedNode node : cluster.nodes()) {
            Map<String, Long> ends = new HashMap<>();
            new TreeMap<>(DiskCopy.of(node.disk()).files()).forEach((path, bytes) -> {
                String folder = path.getName(1).toString();
                // A discarded tail expires, and raises no hazard.
                boolean stays = !folder.endsWith("-delete") && !folder.contains(".discarded");
                if (path.toString().endsWith(".log") && folder.startsWith("topic-") && stays) {
                    String partition = folder.replaceFirst("\\..*", "");
                    long base = Long.parseLong(path.getFileName().toString().replace(".log", ""));
                    if (!upToGap || !folder.equals(partition) || ends.getOrDefault(folder, base) == base) {
                        long end = Records.each(
                                ByteBuffer.wrap(bytes), it -> stored.add(new Stored(partition, it.content())));
                        ends.put(folder, Math.max(base, end));
                    }
                }
            });
        }
        return stored;
    }
}
