package io.moldau.broker.config;

import io.moldau.broker.config.KnownKey.Standing;
import io.moldau.common.config.ConfigException;
import io.moldau.common.config.ConfigKey;
import io.moldau.common.config.ConfigValues;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Refuses settings that ask for a feature or plug-in that Moldau does not have.
final class UnsupportedSettings {

    private static final List<String> RACK_AWARE_SELECTORS =
            List.of("org.apache.kafka.common.replica.RackAwareReplicaSelector");

    private UnsupportedSettings() {}

    static void refuseWhatIsNotBuilt(ConfigValues values) {
        for (Map.Entry<String, String> setting : values.texts().entrySet()) {
            KnownKey known = BrokerConfigKeys.find(setting.getKey());
            if (known != null
                    && known.standing() instanceof Standing.Later(String reason)
                    && differs(values, known.key())) {
                String shown = known.key().isSensitive() ? "[hidden]" : setting.getValue();
                throw new ConfigException("Configuration " + setting.getKey() + "=" + shown + " is not supported: "
                        + reason + " Remove the setting.");
            }
        }
        refuseForeignAuthorizer(values);
        String selector = values.find(ReplicationKeys.REPLICA_SELECTOR_CLASS);
        if (selector != null && !selector.isBlank() && !RACK_AWARE_SELECTORS.contains(selector)) {
            throw new ConfigException("Configuration replica.selector.class=" + selector + " is not supported: "
                    + Reasons.PLUGIN + " The only supported class is " + RACK_AWARE_SELECTORS.getFirst() + ".");
        }
    }

    private static void refuseForeignAuthorizer(ConfigValues values) {
        String authorizer = values.get(AuthorizerKeys.AUTHORIZER_CLASS_NAME).strip();
        if (!authorizer.isEmpty() && !authorizer.equals(AuthorizerKeys.STANDARD_AUTHORIZER)) {
            throw new ConfigException("Configuration authorizer.class.name=" + authorizer + " is not supported: "
                    + Reasons.PLUGIN + " The only supported class is " + AuthorizerKeys.STANDARD_AUTHORIZER + ".");
        }
    }

    static <T> boolean differs(ConfigValues values, ConfigKey<T> key) {
        @Nullable T value = values.find(key);
        if (value == null) {
            return false;
        }
        // An empty text asks for nothing.
        return !value.equals(key.defaultValue()) && !value.equals("") && !value.equals(List.of());
    }
}
