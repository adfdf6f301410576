package io.moldau.common.hazard;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The hazards that are raised on one node: the single source for its log, `/ready`, metrics and `doctor`. Thread-safe.
public final class Hazards {

    /// Of one kind; a caller with a subject for each partition should raise one summary instead.
    static final int MAX_SUBJECTS = 100;

    /// @param subject what it is about, such as a directory or a node; empty for the node as a whole
    /// @param text the cause, and a remedy that does no harm
    /// @param blocksReadiness whether it makes `/ready` 503 on this node
    public record Raised(Hazard kind, String subject, String text, boolean blocksReadiness) {
        public Raised(Hazard kind, String subject, String text) {
            this(kind, subject, text, kind.blocksReadiness());
        }
    }

    /// Called for each change, under the monitor of [Hazards], so that changes are reported in order.
    @FunctionalInterface
    public interface Listener {
        /// @param active true when it was raised or its text changed, false when it was cleared
        void changed(Raised hazard, boolean active);
    }

    private final Listener listener;
    private final Map<Hazard, Map<String, Raised>> raised = new EnumMap<>(Hazard.class);
    private boolean hasBroker;

    /// Without a listener.
    public Hazards() {
        this((_, _) -> {});
    }

    public Hazards(Listener listener) {
        this.listener = listener;
    }

    /// Raising it again with the same text changes nothing, so a periodic check may call this every time.
    public synchronized void raise(Hazard kind, String subject, String causeAndRemedy) {
        raise(new Raised(kind, subject, causeAndRemedy));
    }

    /// For a condition that stops only the controller. A broker in the same process serves, so the node stays ready.
    public synchronized void raiseForController(Hazard kind, String subject, String causeAndRemedy) {
        raise(new Raised(kind, subject, causeAndRemedy, kind.blocksReadiness() && !hasBroker));
    }

    /// Before the node's controller starts.
    public synchronized void nodeHasBroker(boolean isBroker) {
        hasBroker = isBroker;
    }

    private void raise(Raised hazard) {
        Map<String, Raised> ofKind = raised.computeIfAbsent(hazard.kind(), _ -> new LinkedHashMap<>());
        if (ofKind.size() >= MAX_SUBJECTS && !ofKind.containsKey(hazard.subject())) {
            return;
        }
        if (!hazard.equals(ofKind.put(hazard.subject(), hazard))) {
            listener.changed(hazard, true);
        }
    }

    public synchronized void clear(Hazard kind, String subject) {
        Map<String, Raised> ofKind = raised.get(kind);
        Raised cleared = ofKind == null ? null : ofKind.remove(subject);
        if (cleared != null) {
            listener.changed(cleared, false);
        }
    }

    /// Raises these, by subject, and clears all others of the kind.
    public synchronized void replace(Hazard kind, Map<String, String> texts) {
        for (String subject : List.copyOf(raised.getOrDefault(kind, Map.of()).keySet())) {
            if (!texts.containsKey(subject)) {
                clear(kind, subject);
            }
        }
        texts.forEach((subject, text) -> raise(kind, subject, text));
    }

    /// In the order of their kinds.
    public synchronized List<Raised> all() {
        List<Raised> all = new ArrayList<>();
        raised.values().forEach(ofKind -> all.addAll(ofKind.values()));
        return all;
    }

    public synchronized int count(Hazard kind) {
        return raised.getOrDefault(kind, Map.of()).size();
    }

    /// Whether the node waits for something that may take a person. A start then has no deadline: a process that ends
    /// cannot say what it waits for.
    public boolean awaitsOperator() {
        return Stream.of(
                        Hazard.FOREIGN_METADATA,
                        Hazard.STALE_METADATA,
                        Hazard.QUORUM_NOT_FOUNDED,
                        Hazard.VOTER_RECOVERING,
                        Hazard.NO_QUORUM,
                        Hazard.METADATA_DISK_STALLED,
                        Hazard.CONTROLLER_SUPERSEDED,
                        Hazard.VOTERS_MISMATCH)
                .anyMatch(kind -> count(kind) > 0);
    }

    public boolean blocksReadiness() {
        return all().stream().anyMatch(Raised::blocksReadiness);
    }
}
