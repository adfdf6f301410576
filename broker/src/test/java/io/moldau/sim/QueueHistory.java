package io.moldau.sim;

import io.moldau.common.TopicIdPartition;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// What is known of the records of one partition in a work queue, by offset.
final class QueueHistory {

    enum Cause {
        REJECTED,
        EXHAUSTED,
        EXPIRED
    }

    /// A place in a log. Until it is committed, another epoch may have another record at the offset.
    record Position(int offset, int epoch) {}

    /// A member has sent that; the broker may not have stored it.
    final BitSet accepted = new BitSet();

    final BitSet rejected = new BitSet();
    final BitSet confirmedAccepted = new BitSet();
    final BitSet confirmedRejected = new BitSet();

    /// When an acknowledgement first confirmed an offset that was higher than all before.
    private final TreeMap<Integer, Long> confirmedMs = new TreeMap<>();

    /// Whether the group has got a record. Until it has subscribed, retention and compaction do not wait for it.
    boolean isHeld;

    /// The log start by then.
    long heldFrom;

    /// The committed records by then, or by the time of a backup's copy. Compaction may have removed some.
    int compactedBelow;

    private final TopicIdPartition id;
    private final History history;
    private final Map<Position, Long> timestamps = new HashMap<>();
    private final List<Long> committedMs = new ArrayList<>();
    private final Map<Integer, List<Cause>> letters = new HashMap<>();

    QueueHistory(TopicIdPartition id, History history) {
        this.id = id;
        this.history = history;
    }

    TopicIdPartition id() {
        return id;
    }

    /// Takes over the times of the records that a backup has kept.
    void inherit(QueueHistory original, long logStart) {
        timestamps.putAll(original.timestamps);
        compactedBelow = size();
        heldFrom = Math.max(logStart, Math.min(original.heldFrom, size()));
        committedMs.addAll(original.committedMs.subList(0, Math.min(size(), original.committedMs.size())));
    }

    int size() {
        return history.size();
    }

    long content(int offset) {
        return history.content(offset);
    }

    void written(Position position, long timestampMs) {
        timestamps.put(position, timestampMs);
    }

    long timestampMs(int offset) {
        return Objects.requireNonNull(timestamps.get(new Position(offset, history.epoch(offset))));
    }

    void look(long nowMs) {
        while (committedMs.size() < history.size()) {
            committedMs.add(nowMs);
        }
    }

    long committedMs(int offset) {
        return committedMs.get(offset);
    }

    void confirmedUpTo(int offset, long nowMs) {
        if (confirmedMs.ceilingKey(offset) == null) {
            confirmedMs.put(offset, nowMs);
        }
    }

    /// From when on every leader knows the record, because the stored state has it as read; -1 if that is not certain.
    long readMs(int offset) {
        var confirmed = confirmedMs.ceilingEntry(offset);
        return confirmed == null ? -1 : confirmed.getValue();
    }

    void addLetter(int offset, Cause cause) {
        letters.computeIfAbsent(offset, _ -> new ArrayList<>()).add(cause);
    }

    /// The committed ones.
    List<Cause> letters(int offset) {
        return letters.getOrDefault(offset, List.of());
    }
}
