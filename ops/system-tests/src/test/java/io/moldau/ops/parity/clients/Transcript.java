package io.moldau.ops.parity.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.parity.Observations;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Turns the answers to steps into observations. Owned by one thread.
final class Transcript {

    private final Observations seen;
    private final Map<String, Integer> repeats = new HashMap<>();
    private final List<String> surprises = new ArrayList<>();

    Transcript(Observations seen) {
        this.seen = seen;
    }

    /// Each part is named by the step and its own first word, so that one more line does not shift all the others.
    void add(Step step, boolean succeeded, List<String> parts) {
        String name = numbered(step.text());
        for (String part : parts) {
            seen.add(
                    numbered(name + ": " + part.replaceFirst("(?s)[^A-Za-z._].*", ""))
                            .strip(),
                    part);
        }
        if (succeeded != step.succeeds()) {
            surprise(name + ": " + parts);
        }
    }

    void surprise(String what) {
        surprises.add(what + "\n");
    }

    /// A broken step fails alike on both sides, and would pass the comparison.
    void checkOutcomes() {
        assertThat(surprises)
                .as("steps that did not succeed or fail as the list says")
                .isEmpty();
    }

    private String numbered(String name) {
        int count = repeats.merge(name, 1, Integer::sum);
        return count == 1 ? name : name + " #" + count;
    }
}
