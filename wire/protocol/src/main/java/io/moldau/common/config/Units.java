package io.moldau.common.config;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The units that the names of settings end in.
public final class Units {

    private Units() {}

    /// What must follow the suggestion of another name: 30 days of retention, renamed, would be 30 ms.
    ///
    /// @return a sentence with a leading blank, or nothing if the value can stay as it is
    public static String warning(String given, String suggested) {
        String unit = of(suggested);
        return unit == null || unit.equals(of(given))
                ? ""
                : " Its value is in " + unit + ", so convert yours if it has another unit.";
    }

    /// The name with the unit that settings have for its quantity.
    static String withUsualUnit(String name) {
        int last = name.lastIndexOf('.') + 1;
        return switch (name.substring(last)) {
            case "kb", "mb", "gb", "tb", "size" -> name.substring(0, last) + "bytes";
            case "h", "hr", "hrs" -> name.substring(0, last) + "hours";
            case "min", "mins" -> name.substring(0, last) + "minutes";
            default -> name;
        };
    }

    private static @Nullable String of(String name) {
        String dotted = name.toLowerCase(Locale.ROOT).replace('_', '.').replace('-', '.');
        return switch (dotted.substring(dotted.lastIndexOf('.') + 1)) {
            case "ms" -> "milliseconds";
            case "seconds", "secs" -> "seconds";
            case "minutes", "minute", "mins" -> "minutes";
            case "hours", "hour" -> "hours";
            case "bytes", "byte" -> "bytes";
            default -> null;
        };
    }
}
