package io.moldau.ops.bench;

import io.moldau.ops.bench.cell.Cell;
import io.moldau.ops.bench.cell.Measure;
import io.moldau.ops.report.TextTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;

/// What a comparison found, as a table for people and as JSON with every round.
///
/// @param conditions of the machine and the run, as they are told
/// @param names of the brokers, Moldau's first
/// @param cells that were to be measured
/// @param rounds what there is of them
public record Report(Map<String, ?> conditions, List<String> names, List<Cell> cells, List<Round> rounds) {

    private static final List<String> KEYS = List.of("moldau", "peer");

    public boolean isEmpty() {
        return rounds.isEmpty();
    }

    public boolean isComplete() {
        return rounds.stream().allMatch(round -> round.failure().isEmpty())
                && cells.stream()
                        .allMatch(cell ->
                                rounds.stream().anyMatch(round -> round.cell().equals(cell.name())));
    }

    /// Medians of the rounds, in brackets the least and the largest value.
    public String table() {
        List<String> headings = new ArrayList<>(List.of("cell", "measure", "unit"));
        headings.addAll(names);
        if (names.size() > 1) {
            headings.add("ratio");
        }
        var table = new TextTable(headings.toArray(String[]::new));
        List<String> legend = new ArrayList<>();
        for (Cell cell : cells) {
            legend.add(label(cell) + "  " + cell.description());
            for (Measure measure : measures(cell)) {
                List<Object> words = new ArrayList<>(List.of(cell.title(), measure.name(), measure.unit()));
                for (int subject = 0; subject < names.size(); subject++) {
                    words.add(series(cell, measure, subject).map(Report::text).orElse("-"));
                }
                if (names.size() > 1) {
                    OptionalDouble lead = lead(cell, measure);
                    words.add(lead.isPresent() ? String.format(Locale.ROOT, "%.2f", lead.getAsDouble()) : "-");
                }
                table.row(words.toArray());
            }
        }
        cells.forEach(cell -> legend.addAll(problems(cell)));
        return table + "\n\n" + String.join("\n", legend);
    }

    /// The title, and the code where the cell has one.
    private static String label(Cell cell) {
        return cell.title().equals(cell.name()) ? cell.title() : cell.title() + " (" + cell.name() + ")";
    }

    private List<String> problems(Cell cell) {
        List<String> problems = new ArrayList<>();
        for (int subject = 0; subject < names.size(); subject++) {
            String broker = names.get(subject);
            List<Round> own = roundsOf(cell, subject);
            own.forEach(round -> round.failure()
                    .ifPresent(why -> problems.add(cell.title() + " failed with " + broker + ": " + why)));
            long behind =
                    own.stream().filter(it -> it.fellBehind(Measure.SUSTAINED)).count();
            if (behind > 0) {
                problems.add(cell.title() + ": " + broker + " did not sustain the rate in " + behind + " of "
                        + own.size() + " rounds; its latency there is that of a queue");
            }
            if (own.stream().anyMatch(it -> it.fellBehind(Measure.SUSTAINED.ofFirstMinute()))) {
                problems.add(cell.title() + ": " + broker + " did not sustain the rate in its first minute");
            }
        }
        return problems;
    }

    private List<Round> roundsOf(Cell cell, int subject) {
        return roundsOf(cell).stream().filter(it -> it.subject() == subject).toList();
    }

    private static String text(Series series) {
        String median = number(series.median());
        return series.values().size() == 1
                ? median
                : median + " [" + number(series.least()) + ".." + number(series.most()) + "]";
    }

    /// With three digits that say something.
    static String number(double value) {
        double size = Math.abs(value);
        int decimals = size >= 100 || size == 0 ? 0 : size >= 10 ? 1 : size >= 1 ? 2 : 3;
        return String.format(Locale.ROOT, "%." + decimals + "f", value);
    }

    public Map<String, Object> json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("conditions", conditions);
        json.put("names", byKey(names));
        json.put("cells", cells.stream().map(this::json).toList());
        return json;
    }

    private Map<String, Object> json(Cell cell) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", cell.name());
        json.put("title", cell.title());
        json.put("description", cell.description());
        json.put("measures", measures(cell).stream().map(it -> json(cell, it)).toList());
        json.put("rounds", roundsOf(cell).stream().map(Report::json).toList());
        return json;
    }

    private Map<String, Object> json(Cell cell, Measure measure) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", measure.name());
        json.put("unit", measure.unit());
        json.put("firstMinute", measure.isOfFirstMinute());
        json.put("better", measure.better().name().toLowerCase(Locale.ROOT));
        for (int subject = 0; subject < names.size(); subject++) {
            json.put(
                    KEYS.get(subject),
                    series(cell, measure, subject)
                            .map(it -> Map.of("median", it.median(), "least", it.least(), "most", it.most()))
                            .orElse(null));
        }
        OptionalDouble lead = lead(cell, measure);
        json.put("ratio", lead.isPresent() ? lead.getAsDouble() : null);
        return json;
    }

    private static Map<String, Object> json(Round round) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("broker", KEYS.get(round.subject()));
        json.put("round", round.number());
        json.put("loadAverage", round.loadAverage());
        round.failure().ifPresent(why -> json.put("failure", why));
        if (round.values().containsKey(Measure.SUSTAINED)) {
            json.put("sustained", !round.fellBehind(Measure.SUSTAINED));
        }
        json.put(
                "values",
                round.values().entrySet().stream()
                        .map(it -> Map.of(
                                "name", it.getKey().name(), "unit", it.getKey().unit(), "value", it.getValue()))
                        .toList());
        return json;
    }

    private static Map<String, String> byKey(List<String> names) {
        Map<String, String> byKey = new LinkedHashMap<>();
        for (int i = 0; i < names.size(); i++) {
            byKey.put(KEYS.get(i), names.get(i));
        }
        return byKey;
    }

    private List<Round> roundsOf(Cell cell) {
        return rounds.stream().filter(round -> round.cell().equals(cell.name())).toList();
    }

    private Set<Measure> measures(Cell cell) {
        Set<Measure> measures = new LinkedHashSet<>();
        roundsOf(cell).forEach(round -> measures.addAll(round.values().keySet()));
        return measures;
    }

    private Optional<Series> series(Cell cell, Measure measure, int subject) {
        List<Double> values = roundsOf(cell).stream()
                .filter(round -> round.subject() == subject)
                .filter(round -> round.values().containsKey(measure))
                .map(round -> round.values().get(measure))
                .toList();
        return values.isEmpty() ? Optional.empty() : Optional.of(new Series(values));
    }

    private OptionalDouble lead(Cell cell, Measure measure) {
        Optional<Series> moldau = series(cell, measure, 0);
        Optional<Series> peer = series(cell, measure, 1);
        return moldau.isEmpty() || peer.isEmpty()
                ? OptionalDouble.empty()
                : moldau.get().lead(peer.get(), measure.better());
    }
}
