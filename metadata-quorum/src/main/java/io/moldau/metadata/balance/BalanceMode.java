package io.moldau.metadata.balance;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The values of `moldau.balance.mode`. Drains go on in all of them.
public enum BalanceMode {
    OFF,
    /// Plans, and changes nothing.
    ADVISE,
    /// Moves leaders, and copies no data.
    LEADERS,
    ON;

    /// Null if the text names no mode.
    public static @Nullable BalanceMode parse(@Nullable String text) {
        for (BalanceMode mode : values()) {
            if (text != null && mode.label().equals(text.strip())) {
                return mode;
            }
        }
        return null;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean acts() {
        return this == LEADERS || this == ON;
    }
}
