package io.moldau.ops.parity;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A row of `docs/parity.md`.
///
/// @param pattern in which `*` stands for any text
/// @param sizes of the clusters on which the difference shows
record ListedDifference(Difference pattern, List<Integer> sizes, String reason) {

    private static final int COLUMNS = 5;

    ListedDifference {
        if (reason.isBlank()) {
            throw new IllegalArgumentException("This row needs a reason: " + pattern);
        }
        if (pattern.observation().startsWith("*") || (pattern.reference() + pattern.moldau()).matches("\\*+")) {
            throw new IllegalArgumentException("This row is too wide; name the observation and a value: " + pattern);
        }
    }

    /// The rows under the heading `## script`, up to the next heading of that level.
    static List<ListedDifference> read(List<String> document, String script) {
        int heading = document.indexOf("## " + script);
        if (heading < 0) {
            throw new IllegalArgumentException("The list of differences has no section '## " + script + "'.");
        }
        return document.stream()
                .skip(heading + 1L)
                .takeWhile(line -> !line.startsWith("## "))
                .filter(line -> line.startsWith("| `"))
                .map(ListedDifference::parse)
                .toList();
    }

    private static ListedDifference parse(String row) {
        List<String> cells = Stream.of(row.substring(1).split("(?<!\\\\)\\|"))
                .map(cell -> cell.strip().replaceAll("^`(.*)`$", "$1").replace("\\|", "|"))
                .toList();
        if (cells.size() != COLUMNS) {
            throw new IllegalArgumentException("This row needs " + COLUMNS + " cells: " + row);
        }
        return new ListedDifference(
                new Difference(cells.get(0), cells.get(1), cells.get(2)),
                Stream.of(cells.get(3).split(", ")).map(Integer::valueOf).toList(),
                cells.get(4));
    }

    boolean covers(Difference found) {
        return matches(pattern.observation(), found.observation())
                && matches(pattern.reference(), found.reference())
                && matches(pattern.moldau(), found.moldau());
    }

    private static boolean matches(String glob, String text) {
        return text.matches(Stream.of(glob.split("\\*", -1)).map(Pattern::quote).collect(Collectors.joining(".*")));
    }
}
