package io.moldau.ops.settings;

import java.util.Locale;
import java.util.regex.Pattern;

/// How keys are spelt in environment variables: `_` stands for `.`, `__` for `_` and `___` for `-`. Pure.
public final class VariableNames {

    private static final Pattern OF_A_SERVICE = Pattern.compile(
            "\\w+_(?:SERVICE_HOST|SERVICE_PORT(?:_\\w+)?|PORT_\\d+_(?:TCP|UDP|SCTP)(?:_(?:PROTO|PORT|ADDR))?)");
    private static final Pattern SERVICE_ADDRESS = Pattern.compile("(?:tcp|udp|sctp)://.+");

    private VariableNames() {}

    /// @param variable without its prefix
    public static String key(String variable) {
        return variable.toLowerCase(Locale.ROOT)
                // Longer runs of underscores first.
                .replace("___", "-")
                .replace("__", "\n")
                .replace('_', '.')
                .replace('\n', '_');
    }

    /// Without a prefix.
    public static String variable(String key) {
        return key.replace("_", "__").replace("-", "___").replace('.', '_').toUpperCase(Locale.ROOT);
    }

    /// Whether Kubernetes, or a link of Docker, added the variable for a neighbouring service.
    public static boolean describesService(String variable, String value) {
        return OF_A_SERVICE.matcher(variable).matches()
                || (variable.endsWith("_PORT") && SERVICE_ADDRESS.matcher(value).matches());
    }
}
