package io.moldau.metadata.balance;

import java.util.List;

/// Numbers in the reasons of moves.
final class Amounts {

    private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB");

    private Amounts() {}

    static String bytes(long bytes) {
        int unit = 0;
        double value = bytes;
        while (value >= 1024 && unit < UNITS.size() - 1) {
            value /= 1024;
            unit++;
        }
        long tenths = Math.round(value * 10);
        return (unit == 0 ? Long.toString(bytes) : tenths / 10 + "." + tenths % 10) + " " + UNITS.get(unit);
    }
}
