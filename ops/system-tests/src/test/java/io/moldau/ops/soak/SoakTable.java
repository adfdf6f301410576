package io.moldau.ops.soak;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/// The figures of a soak, one row a minute, and whether they are flat. Owned by the test's thread.
final class SoakTable {
    static final int FIRST_JUDGED_MINUTE = 10;
    static final int FEWEST_JUDGED_MINUTES = 10;

    /// The growth that counts as flat, as a share of a figure's level.
    private static final double FLAT_SHARE = 0.05;

    private static final double FLAT_P99_RATIO = 1.5;

    /// @param noise growth that is flat at any level: a chunk of a pool, open segments, workers that end when idle
    private record Resource(String name, double noise, ToDoubleFunction<NodeSample> figure) {}

    private static final List<Resource> RESOURCES = List.of(
            new Resource("heap_mib", 1, NodeSample::heapMib),
            new Resource("direct_mib", 4, NodeSample::directMib),
            new Resource("resident_mib", 8, NodeSample::residentMib),
            new Resource("descriptors", 10, NodeSample::descriptors),
            new Resource("threads", 2, NodeSample::threads));
    private static final String PRODUCE = "produce_p99_ms";
    private static final String END_TO_END = "end_to_end_p99_ms";

    /// @param cores processor time of nodes and clients per second
    record Minute(List<NodeSample> nodes, double produceP99Ms, double endToEndP99Ms, double cores, double load) {}

    record Finding(String text, boolean flat) {}

    private final Map<String, List<Double>> columns = new LinkedHashMap<>();
    private int minutes;
    private int nodes;

    /// Returns the minute as a line for people.
    String add(Minute minute) {
        minutes++;
        nodes = minute.nodes().size();
        column("minute").add((double) minutes);
        var line = new StringBuilder("minute " + minutes + ":");
        for (Resource resource : RESOURCES) {
            line.append(' ').append(resource.name());
            for (int node = 1; node <= nodes; node++) {
                double value = resource.figure().applyAsDouble(minute.nodes().get(node - 1));
                column(resource.name() + "_" + node).add(value);
                line.append(' ').append(format(value));
            }
            line.append(';');
        }
        List.of(
                        Map.entry(PRODUCE, minute.produceP99Ms()),
                        Map.entry(END_TO_END, minute.endToEndP99Ms()),
                        Map.entry("cores", minute.cores()),
                        Map.entry("load", minute.load()))
                .forEach(it -> {
                    column(it.getKey()).add(it.getValue());
                    line.append(' ').append(it.getKey()).append(' ').append(format(it.getValue()));
                });
        return line.toString();
    }

    String tabSeparated() {
        var text = new StringBuilder(String.join("\t", columns.keySet())).append('\n');
        for (int i = 0; i < minutes; i++) {
            int row = i;
            text.append(columns.values().stream()
                    .map(column -> format(column.get(row)))
                    .collect(Collectors.joining("\t", "", "\n")));
        }
        return text.toString();
    }

    boolean isLongEnough() {
        return minutes >= FIRST_JUDGED_MINUTE + FEWEST_JUDGED_MINUTES;
    }

    List<Finding> judge() {
        List<Finding> findings = new ArrayList<>();
        for (Resource resource : RESOURCES) {
            for (int node = 1; node <= nodes; node++) {
                var trend = Trend.of(judged(resource.name() + "_" + node));
                findings.add(new Finding(
                        "%s of node %d: median %s, growth %s"
                                .formatted(resource.name(), node, format(trend.level()), format(trend.growth())),
                        trend.isFlat(FLAT_SHARE, resource.noise())));
            }
        }
        for (String name : List.of(PRODUCE, END_TO_END)) {
            double ratio = Trend.lateToEarly(judged(name));
            findings.add(new Finding(
                    "%s: median %s, last third to first %s"
                            .formatted(name, format(Trend.median(judged(name))), format(ratio)),
                    ratio <= FLAT_P99_RATIO));
        }
        return findings;
    }

    private List<Double> judged(String name) {
        return column(name).subList(FIRST_JUDGED_MINUTE - 1, minutes);
    }

    private List<Double> column(String name) {
        return columns.computeIfAbsent(name, _ -> new ArrayList<>());
    }

    private static String format(double value) {
        return String.format(Locale.ROOT, value == Math.rint(value) ? "%.0f" : "%.2f", value);
    }
}
