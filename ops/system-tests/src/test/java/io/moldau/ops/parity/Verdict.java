package io.moldau.ops.parity;

import java.util.List;
import java.util.stream.Stream;

/// The differences that a script found, held against the rows that are listed for it.
record Verdict(List<Difference> found, List<ListedDifference> rows) {

    /// Differences without a row, and rows without a difference. The gate passes when there are none.
    List<String> failures() {
        return Stream.concat(
                        found.stream().filter(it -> !isListed(it)).map(it -> "unlisted " + it),
                        rows.stream()
                                .filter(row -> found.stream().noneMatch(row::covers))
                                .map(row -> "listed but not found " + row.pattern()))
                .toList();
    }

    List<Difference> listed() {
        return found.stream().filter(this::isListed).toList();
    }

    private boolean isListed(Difference difference) {
        return rows.stream().anyMatch(row -> row.covers(difference));
    }
}
