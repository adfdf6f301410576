package io.moldau.broker.config;

import static io.moldau.common.config.ConfigKey.Importance.LOW;

import io.moldau.common.config.ConfigKey;
import io.moldau.common.config.ConfigType;
import java.util.List;

/// Keys about authentication, authorization and TLS.
public final class SecurityKeys {

    public static final ConfigKey<List<String>> CONFIG_PROVIDERS = ConfigKey.of("config.providers", ConfigType.list())
            .defaultTo(List.of())
            .importance(LOW)
            .describedAs("Aliases of the config providers that resolve placeholders in static settings.");

    /// Every key of this area, in the order of the documentation.
    static final List<KnownKey> ALL = List.of(
            KnownKey.used(AuthorizerKeys.AUTHORIZER_CLASS_NAME),
            KnownKey.later(
                            ConfigKey.of("principal.builder.class", ConfigType.className())
                                    .defaultTo(
                                            "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder")
                                    .describedAs("Class that makes a principal of a connection."),
                            Reasons.PLUGIN)
                    .perBroker(),
            KnownKey.later(
                    ConfigKey.of("security.providers", ConfigType.string())
                            .importance(LOW)
                            .describedAs("Classes that add security providers to the JVM."),
                    Reasons.PLUGIN),
            KnownKey.used(CONFIG_PROVIDERS));

    private SecurityKeys() {}
}
