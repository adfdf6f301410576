package io.moldau.ops.parity;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What one script saw of one cluster, by name. Any thread.
public final class Observations {

    private static final String ABSENT = "<absent>";

    private final Masks masks;
    private final Map<String, String> values = new LinkedHashMap<>();

    Observations(Masks masks) {
        this.masks = masks;
    }

    /// Notes the value's text with ids, times, addresses and folders masked. A listed difference excuses a whole
    /// observation, so each should be small: a field or a line.
    public synchronized void add(String name, @Nullable Object value) {
        String text = masks.apply(String.valueOf(value)).replace("\n", "\\n");
        if (values.putIfAbsent(name, text.isEmpty() ? "<empty>" : text) != null) {
            throw new IllegalArgumentException("There is already an observation named '" + name + "'.");
        }
    }

    synchronized Map<String, String> values() {
        return new LinkedHashMap<>(values);
    }

    static List<Difference> compare(Map<String, String> reference, Map<String, String> moldau) {
        var names = new LinkedHashSet<>(reference.keySet());
        names.addAll(moldau.keySet());
        return names.stream()
                .map(name ->
                        new Difference(name, reference.getOrDefault(name, ABSENT), moldau.getOrDefault(name, ABSENT)))
                .filter(pair -> !pair.reference().equals(pair.moldau()))
                .toList();
    }
}
