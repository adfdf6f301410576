package io.moldau.ops.parity.protocol;

import org.apache.kafka.common.protocol.ApiKeys;

/// The kinds of listener whose APIs the script covers.
enum Listener {
    BROKER(""),
    CONTROLLER(" at controller");

    private final String suffix;

    Listener(String suffix) {
        this.suffix = suffix;
    }

    /// How the name of an observation begins.
    String label(ApiKeys api, int version) {
        return api.name + " v" + version + suffix;
    }
}
