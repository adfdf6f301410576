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
            .describedAs("Has access checked by ACLs if it is `" + STANDARD_AUTHORIZER
                    + "`; other classes are refused. Without it everybody may do everything.");

    public static final ConfigKey<String> SUPER_USERS = ConfigKey.of(
                    "super.users",
                    ConfigType.string()
                            .checked(AuthorizerKeys::reasonAgainst, "principals such as User:admin, separated by ;"))
            .defaultTo("")
            .importance(HIGH)
            .describedAs("Principals that may do everything whatever the ACLs say, as `User:admin;User:broker`. "
                    + "Those of brokers and controllers belong here.");

    public static final ConfigKey<Boolean> ALLOW_EVERYONE = ConfigKey.of(
                    "allow.everyone.if.no.acl.found", ConfigType.bool())
            .defaultTo(false)
            .describedAs("Whether everybody may use a resource for which there is no ACL at all.");

    public static final ConfigKey<String> AUDIT_TOPIC = ConfigKey.of("moldau.audit.topic", ConfigType.string())
            .defaultTo("")
            .describedAs("Topic that gets the audit trail as well: who was refused what, and who changed what, as the"
                    + " logger `moldau.audit` tells it. It must exist. Empty for none.");

    public static final ConfigKey<Long> AUDIT_REPEAT_INTERVAL_MS = ConfigKey.of(
                    "moldau.audit.repeat.interval.ms", ConfigType.longAtLeast(0))
            .defaultTo(10_000L)
            .importance(LOW)
            .describedAs("Refusals that are alike are told once in this time, with how many there were; 0 tells each.");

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
