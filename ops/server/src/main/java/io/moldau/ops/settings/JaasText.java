package io.moldau.ops.settings;

import java.util.Map;
import java.util.stream.Collectors;

/// Writes a login module as `sasl.jaas.config` has it. Pure.
public final class JaasText {

    private JaasText() {}

    public static String entry(String module, String flag, Map<String, ?> options) {
        return options.entrySet().stream()
                .map(option -> " " + option.getKey() + "=\"" + escaped(String.valueOf(option.getValue())) + "\"")
                .collect(Collectors.joining("", module + " " + flag, ";"));
    }

    private static String escaped(String value) {
        return value.replace("\\", "\\\\")
                .replace("\"", "\\\"")
                .replace("\n", "\\n")
                .replace("\r", "\\r")
                .replace("\t", "\\t");
    }
}
