package io.moldau.broker.config;

import static io.moldau.common.config.ConfigKey.Importance.HIGH;
import static io.moldau.common.config.ConfigKey.Importance.LOW;

import io.moldau.common.config.ConfigKey;
import io.moldau.common.config.ConfigType;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Keys about who may do what. Kafka's are those of its StandardAuthorizer, which brokers there do not know by
/// themselves.
public final class AuthorizerKeys {

    public static final String STANDARD_AUTHORIZER = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    public static final ConfigKey<String> AUTHORIZER_CLASS_NAME = ConfigKey.of(
                    "authorizer.class.name", ConfigType.string())
            .defaultTo("")
            .importance(LOW)
            .describedAs("Enables authorization by ACLs if it is `" + STANDARD_AUTHORIZER
                    + "`; other classes are not supported. Unset, every request is allowed.");

    public static final ConfigKey<String> SUPER_USERS = ConfigKey.of(
                    "super.users",
                    ConfigType.string()
                            .checked(AuthorizerKeys::reasonAgainst, "principals such as User:admin, separated by ;"))
            .defaultTo("")
            .importance(HIGH)
            .describedAs("Principals that are allowed everything regardless of ACLs, as"
                    + " `User:admin;User:broker`. Include those of brokers and controllers.");

    public static final ConfigKey<Boolean> ALLOW_EVERYONE = ConfigKey.of(
                    "allow.everyone.if.no.acl.found", ConfigType.bool())
            .defaultTo(false)
            .describedAs("Whether every principal may use a resource that has no ACLs.");

    public static final ConfigKey<String> AUDIT_TOPIC = ConfigKey.of("moldau.audit.topic", ConfigType.string())
            .defaultTo("")
            .describedAs("Topic that also receives the audit trail of denied requests and changes, like the"
                    + " logger `moldau.audit`. It must exist. Empty for none.");

    public static final ConfigKey<Long> AUDIT_REPEAT_INTERVAL_MS = ConfigKey.of(
                    "moldau.audit.repeat.interval.ms", ConfigType.longAtLeast(0))
            .defaultTo(10_000L)
            .importance(LOW)
            .describedAs("Identical denials are logged once in this interval, with their count; 0 logs each.");

    /// Every key of this area but `authorizer.class.name`, in the order of the documentation.
    static final List<KnownKey> ALL = List.of(
            KnownKey.used(SUPER_USERS),
            KnownKey.used(ALLOW_EVERYONE),
            KnownKey.used(AUDIT_TOPIC),
            KnownKey.used(AUDIT_REPEAT_INTERVAL_MS));

    private AuthorizerKeys() {}

    public static Set<String> superUsers(String value) {
        return Arrays.stream(value.split(";", -1))
                .map(String::strip)
                .filter(user -> !user.isEmpty())
                .collect(Collectors.toUnmodifiableSet());
    }

    private static String reasonAgainst(String value) {
        return superUsers(value).stream()
                .filter(user -> user.indexOf(':') <= 0)
                .findFirst()
                .map(user -> "'" + user + "' has no type: write User:" + user)
                .orElse("");
    }
}
