package io.moldau.broker.config;

import io.moldau.common.config.ConfigException;
import java.util.HashMap;
import java.util.Map;

/// The value of `max.connections.per.ip.overrides`.
public final class AddressLimits {

    private AddressLimits() {}

    /// The most connections by address or host name.
    ///
    /// @throws ConfigException if the text is no list of `address:count`
    public static Map<String, Integer> parse(String text) {
        Map<String, Integer> limits = new HashMap<>();
        for (String entry : text.split(",", -1)) {
            String pair = entry.strip();
            if (pair.isEmpty()) {
                continue;
            }
            int colon = pair.lastIndexOf(':');
            String count = pair.substring(colon + 1).strip();
            if (colon <= 0 || !count.matches("\\d{1,10}")) {
                throw new ConfigException("Invalid value " + text
                        + " for configuration max.connections.per.ip.overrides: '" + pair + "' must be address:count");
            }
            limits.put(pair.substring(0, colon).strip(), Math.clamp(Long.parseLong(count), 0, Integer.MAX_VALUE));
        }
        return limits;
    }
}
