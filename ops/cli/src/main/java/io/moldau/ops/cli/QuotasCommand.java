package io.moldau.ops.cli;

import io.moldau.ops.report.TextTable;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `moldau quotas`: client quotas (KIP-546).
@Command(
        name = "quotas",
        description = "Lists, sets and removes the quotas of users, client ids and IP addresses.",
        footer = {"", "Examples:", "  moldau quotas list", "  moldau quotas set --user alice producer_byte_rate=1048576"
        })
final class QuotasCommand {

    /// How the default entity is shown.
    private static final String DEFAULT = "<default>";

    private static final List<String> KEYS = List.of(
            "producer_byte_rate",
            "consumer_byte_rate",
            "request_percentage",
            "controller_mutation_rate",
            "connection_creation_rate");

    /// Whom a quota is for.
    static final class Entity {

        @Option(names = "--user", paramLabel = "NAME", description = "A user, without 'User:'.")
        private @Nullable String user;

        @Option(names = "--default-user", description = "Every user without a quota of their own.")
        private boolean defaultUser;

        @Option(names = "--client-id", paramLabel = "ID", description = "A client.id; can be combined with a user.")
        private @Nullable String clientId;

        @Option(names = "--default-client-id", description = "Every client.id without a quota of its own.")
        private boolean defaultClientId;

        @Option(names = "--ip", paramLabel = "ADDRESS", description = "An IP address, for connection_creation_rate.")
        private @Nullable String ip;

        @Option(names = "--default-ip", description = "Every address without a quota of its own.")
        private boolean defaultIp;

        /// By entity type; a null name is the default.
        Map<String, @Nullable String> parts() {
            Map<String, @Nullable String> parts = new TreeMap<>();
            add(parts, ClientQuotaEntity.USER, user, defaultUser);
            add(parts, ClientQuotaEntity.CLIENT_ID, clientId, defaultClientId);
            add(parts, ClientQuotaEntity.IP, ip, defaultIp);
            return parts;
        }

        private static void add(
                Map<String, @Nullable String> parts, String type, @Nullable String name, boolean isDefault) {
            if (name != null && isDefault) {
                throw new ToolException(
                        "--" + type + " and --default-" + type + " exclude each other.", "Give one of the two.");
            }
            if (name != null || isDefault) {
                parts.put(type, name);
            }
        }

        ClientQuotaEntity required() {
            if (parts().isEmpty()) {
                throw new ToolException(
                        "The quota's entity is missing.",
                        "Give --user, --client-id or --ip, or one of their --default- forms.");
            }
            if (user != null && user.startsWith("User:")) {
                throw new ToolException(
                        "'" + user + "' is a principal.", "Give the name alone: " + user.substring("User:".length()));
            }
            return new ClientQuotaEntity(parts());
        }
    }

    private static String text(ClientQuotaEntity entity) {
        return new TreeMap<>(entity.entries())
                .reversed().entrySet().stream()
                        .map(part -> part.getKey() + "=" + Objects.requireNonNullElse(part.getValue(), DEFAULT))
                        .collect(Collectors.joining(", "));
    }

    private static String text(double value) {
        return BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
    }

    private static void checkKey(String key) {
        if (!KEYS.contains(key)) {
            throw new ToolException("'" + key + "' is not a quota.", "Use one of " + String.join(", ", KEYS) + ".");
        }
    }

    /// `moldau quotas list`
    @Command(
            name = "list",
            description = "Lists quotas: all, or those of an entity.",
            footer = {"", "Examples:", "  moldau quotas list", "  moldau quotas list --user alice --json"})
    static final class Listing extends ClusterCommand {

        @Mixin
        private final Entity entity = new Entity();

        Listing(ToolContext context) {
            super(context);
        }

        @Override
        int run(Cluster cluster) {
            var table = new TextTable("ENTITY", "QUOTA", "VALUE");
            List<Map<String, Object>> json = new ArrayList<>();
            cluster.quotas().entrySet().stream()
                    .filter(quota -> quota.getKey()
                            .entries()
                            .entrySet()
                            .containsAll(entity.parts().entrySet()))
                    .sorted(Comparator.comparing(quota -> text(quota.getKey())))
                    .forEach(quota -> {
                        Map<String, Double> values = new TreeMap<>(quota.getValue());
                        values.forEach((key, value) -> table.row(text(quota.getKey()), key, text(value)));
                        json.add(Map.of("entity", quota.getKey().entries(), "values", values));
                    });
            print(Map.of("quotas", json), json.isEmpty() ? "No quotas are set." : table.toString());
            return DONE;
        }
    }

    /// `moldau quotas set`
    @Command(
            name = "set",
            description = {
                "Sets quotas; they take effect at once, on each broker separately.",
                "",
                "producer_byte_rate and consumer_byte_rate are bytes per second, request_percentage is a share of one"
                        + " thread, controller_mutation_rate is partitions per second, and connection_creation_rate is"
                        + " connections per second."
            },
            footer = {
                "",
                "Examples:",
                "  moldau quotas set --user alice producer_byte_rate=1048576 consumer_byte_rate=2097152",
                "  moldau quotas set --default-ip connection_creation_rate=50"
            })
    static final class Set extends ClusterCommand {

        @Mixin
        private final Entity entity = new Entity();

        @Parameters(paramLabel = "QUOTA=VALUE", arity = "1..*", description = "The quotas to set.")
        private Map<String, String> given = Map.of();

        Set(ToolContext context) {
            super(context);
        }

        @Override
        void check() {
            entity.required();
            given.forEach((key, value) -> {
                checkKey(key);
                if (!value.matches("\\d{1,18}(\\.\\d{1,9})?") || Double.parseDouble(value) == 0) {
                    throw new ToolException(
                            "'" + value + "' is not a valid value for " + key + ".",
                            "Give a positive number without a unit; 'moldau quotas unset' removes a quota.");
                }
            });
        }

        @Override
        int run(Cluster cluster) {
            Map<String, Double> values = new TreeMap<>();
            given.forEach((key, value) -> values.put(key, Double.valueOf(value)));
            cluster.alterQuotas(entity.required(), values, List.of());
            print(
                    Map.of("entity", entity.parts(), "set", values),
                    "Set for " + text(entity.required()) + ": " + String.join(", ", values.keySet()) + ".");
            return DONE;
        }
    }

    /// `moldau quotas unset`
    @Command(
            name = "unset",
            description = "Removes quotas.",
            footer = {"", "Examples:", "  moldau quotas unset --user alice producer_byte_rate"})
    static final class Unset extends ClusterCommand {

        @Mixin
        private final Entity entity = new Entity();

        @Parameters(paramLabel = "QUOTA", arity = "1..*", description = "The quotas to remove.")
        private List<String> keys = List.of();

        Unset(ToolContext context) {
            super(context);
        }

        @Override
        void check() {
            entity.required();
            keys.forEach(QuotasCommand::checkKey);
        }

        @Override
        int run(Cluster cluster) {
            List<String> distinct = keys.stream().distinct().toList();
            cluster.alterQuotas(entity.required(), Map.of(), distinct);
            print(
                    Map.of("entity", entity.parts(), "unset", distinct),
                    "Removed for " + text(entity.required()) + ": " + String.join(", ", distinct) + ".");
            return DONE;
        }
    }
}
