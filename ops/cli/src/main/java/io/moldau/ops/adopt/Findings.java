package io.moldau.ops.adopt;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// What the checks of one adoption have found. Not thread-safe.
public final class Findings {

    /// More of one kind would only bury the other kinds.
    private static final int MAX_OF_A_KIND = 50;

    /// @param kind a stable name for programs
    /// @param blocks whether the node cannot be adopted; otherwise it is a warning
    public record Finding(String kind, boolean blocks, String problem, String remedy) {}

    private final List<Finding> found = new ArrayList<>();
    private final Map<String, Integer> counts = new HashMap<>();

    void block(String kind, String problem, String remedy) {
        add(new Finding(kind, true, problem, remedy));
    }

    void warn(String kind, String problem, String remedy) {
        add(new Finding(kind, false, problem, remedy));
    }

    private void add(Finding finding) {
        if (found.contains(finding)) {
            return;
        }
        int count = counts.merge(finding.kind() + finding.blocks(), 1, Integer::sum);
        if (count <= MAX_OF_A_KIND) {
            found.add(finding);
        } else if (count == MAX_OF_A_KIND + 1) {
            found.add(new Finding(
                    finding.kind(),
                    finding.blocks(),
                    "There are more than " + MAX_OF_A_KIND + " findings of the kind " + finding.kind() + ".",
                    "Resolve these and check again."));
        }
    }

    public List<Finding> all() {
        return List.copyOf(found);
    }

    boolean has(String kind) {
        return found.stream().anyMatch(finding -> finding.kind().equals(kind));
    }

    public boolean blocked() {
        return found.stream().anyMatch(Finding::blocks);
    }
}
