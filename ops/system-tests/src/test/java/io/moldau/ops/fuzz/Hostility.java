package io.moldau.ops.fuzz;

import java.util.List;

/// How likely a value is hostile. A hostile name or count mostly ends a request at its first check, so some requests
/// have only hostile numbers.
record Hostility(double ofNumbers, double ofOthers) {

    static final Hostility NONE = new Hostility(0, 0);

    static final List<Hostility> OF_STORIES =
            List.of(new Hostility(0.03, 0.03), new Hostility(0.1, 0.1), new Hostility(0.15, 0), new Hostility(0.3, 0));

    static final List<Hostility> OF_SINGLE_REQUESTS = List.of(
            NONE,
            new Hostility(0.03, 0.03),
            new Hostility(0.1, 0.1),
            new Hostility(0.2, 0.2),
            new Hostility(0.5, 0.5),
            new Hostility(0.4, 0));
}
