package io.moldau.suites;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// The tests of a suite that do not simply run and pass, each with its reason.
///
/// A line `KIND: reason` begins a section, and the indented lines below it name tests; `*` stands for any text.
public final class Expectations {
    /// What is special about a test.
    enum Kind {
        /// It is not run.
        SKIP,
        /// It is run and must fail.
        FAILS,
        /// It is run while no other test of this kind is.
        SERIAL,
        /// It is run while no other test is.
        ALONE
    }

    private record Entry(Kind kind, String reason, String name, Pattern pattern) {}

    private final List<Entry> entries = new ArrayList<>();

    Expectations(List<String> lines) {
        String heading = "";
        for (String line : lines) {
            if (line.startsWith(" ")) {
                entries.add(entry(heading, line.strip()));
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                heading = line;
            }
        }
    }

    private static Entry entry(String heading, String name) {
        String[] parts = heading.split(": ", 2);
        if (parts.length < 2 || parts[1].isBlank()) {
            throw new IllegalArgumentException(name + " has no reason: put it below a line 'KIND: reason'.");
        }
        var pattern = Pattern.compile(Pattern.quote(name).replace("*", "\\E.*\\Q"));
        return new Entry(Kind.valueOf(parts[0].toUpperCase(Locale.ROOT)), parts[1], name, pattern);
    }

    Optional<String> reason(Kind kind, String test) {
        return entries.stream()
                .filter(entry ->
                        entry.kind() == kind && entry.pattern().matcher(test).matches())
                .map(Entry::reason)
                .findFirst();
    }

    /// What is wrong with the outcome of a test that was run, if anything.
    Optional<String> objection(Outcome outcome) {
        Optional<String> listed = reason(Kind.FAILS, outcome.test());
        return switch (outcome.status()) {
            case PASSED -> listed.map(reason -> "It passes, but is listed as failing: " + reason);
            case SKIPPED -> Optional.of("It skips itself, and is not listed as skipped: " + outcome.detail());
            case FAILED -> listed.isPresent() ? Optional.empty() : Optional.of(outcome.detail());
        };
    }

    /// The listed names that fit none of these tests.
    List<String> unused(Collection<String> tests) {
        return entries.stream()
                .filter(entry -> tests.stream().noneMatch(entry.pattern().asMatchPredicate()))
                .map(Entry::name)
                .toList();
    }
}
