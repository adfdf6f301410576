package io.moldau.docker;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;

/// The files that `ops/release` has built.
final class Release {

    static final String VERSION = Objects.requireNonNull(System.getProperty("moldau.version"), "run through Maven");

    private static final Path TARGET = Checkout.ROOT.resolve("ops/release/target");

    static final Path ARCHIVE = TARGET.resolve("moldau-" + VERSION + ".tar.gz");
    static final Path CHART = TARGET.resolve("moldau-chart-" + VERSION + ".tgz");
    static final Path PACKAGE =
            TARGET.resolve("moldau_" + VERSION.replace('-', '~').toLowerCase(Locale.ROOT) + "_all.deb");

    private Release() {}
}
