package io.moldau.ops.parity.clients;

import java.util.List;

/// A line of a scripted list. One that is written with `!` before it must fail.
record Step(String text, boolean succeeds) {

    static List<Step> parse(String lines) {
        return lines.lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.startsWith("! ") ? new Step(line.substring(2), false) : new Step(line, true))
                .toList();
    }

    String operation() {
        return text.split(" ", 2)[0];
    }
}
