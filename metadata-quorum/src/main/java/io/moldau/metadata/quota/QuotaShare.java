package io.moldau.metadata.quota;

import io.moldau.metadata.image.ClientQuotasImage;
import io.moldau.metadata.image.ClientQuotasImage.Entity;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The quota that applies to a client, and with whom the client shares it: all connections for which user and client id
/// are the same here draw from one allowance.
///
/// @param user empty if the quota does not go by users
/// @param clientId empty if the quota does not go by client ids
/// @param limit a second
public record QuotaShare(String user, String clientId, double limit) {

    public static final String USER = "user";
    public static final String CLIENT_ID = "client-id";
    public static final String IP = "ip";

    /// How a level names one of the two: not at all, by its own name, or as the default.
    private enum By {
        NONE,
        NAME,
        DEFAULT
    }

    private record Level(By user, By clientId) {}

    /// Kafka's order: the first level that has the quota counts.
    private static final Level[] LEVELS = {
        new Level(By.NAME, By.NAME),
        new Level(By.NAME, By.DEFAULT),
        new Level(By.NAME, By.NONE),
        new Level(By.DEFAULT, By.NAME),
        new Level(By.DEFAULT, By.DEFAULT),
        new Level(By.DEFAULT, By.NONE),
        new Level(By.NONE, By.NAME),
        new Level(By.NONE, By.DEFAULT)
    };

    /// The quota of a client, null if it has none.
    ///
    /// @param principal in Kafka's form, `User:alice`; the type does not count
    /// @param clientId null if the client did not say
    public static @Nullable QuotaShare find(
            ClientQuotasImage quotas, QuotaKey key, String principal, @Nullable String clientId) {
        if (quotas.quotas().isEmpty()) {
            return null;
        }
        String user = principal.substring(principal.indexOf(':') + 1);
        String client = clientId == null ? "" : clientId;
        for (Level level : LEVELS) {
            Map<String, Optional<String>> names = new HashMap<>();
            name(names, USER, level.user(), user);
            name(names, CLIENT_ID, level.clientId(), client);
            Double limit = quotas.of(new Entity(names)).get(key.text());
            if (limit != null) {
                return new QuotaShare(
                        level.user() == By.NONE ? "" : user, level.clientId() == By.NONE ? "" : client, limit);
            }
        }
        return null;
    }

    private static void name(Map<String, Optional<String>> names, String type, By by, String name) {
        if (by != By.NONE) {
            names.put(type, by == By.NAME ? Optional.of(name) : Optional.empty());
        }
    }
}
