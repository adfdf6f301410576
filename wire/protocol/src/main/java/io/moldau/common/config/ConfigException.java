package io.moldau.common.config;

/// A configuration that cannot be used. The message names key, value and remedy, for the person who wrote it.
public final class ConfigException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public ConfigException(String message) {
        super(message);
    }

    static ConfigException invalid(String key, String value, String reason) {
        // A URL may carry credentials, before the host or in its query.
        String shown =
                value.replaceFirst("(?s)://.*@", "://(hidden)@").replaceFirst("(?s)(://[^?]*\\?).*", "$1(hidden)");
        return new ConfigException("Invalid value " + shown + " for configuration " + key + ": " + reason);
    }
}
