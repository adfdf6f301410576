package io.moldau.broker.config;

import static java.util.Objects.requireNonNullElse;

import io.moldau.log.store.StoreSettings;
import java.util.Optional;

/// The stores that a node's settings name.
public final class ConfiguredStores {

    private ConfiguredStores() {}

    /// Empty without `moldau.store.url`.
    public static Optional<StoreSettings> tier(NodeConfig config) {
        return Optional.of(tierSettings(config))
                .filter(settings -> !settings.url().isEmpty());
    }

    /// Empty without `moldau.backup.url`.
    public static Optional<StoreSettings> backup(NodeConfig config) {
        String url = config.get(StoreKeys.BACKUP_URL);
        return url.isEmpty() ? Optional.empty() : Optional.of(backupAt(config, url));
    }

    /// The settings for backups, with another URL.
    public static StoreSettings backupAt(NodeConfig config, String url) {
        String endpoint = config.find(StoreKeys.BACKUP_ENDPOINT);
        // Another server must never receive the credentials of the first.
        StoreSettings inherited = endpoint == null
                ? tierSettings(config)
                : new StoreSettings(url, endpoint, "us-east-1", !endpoint.isEmpty(), "static", "", "", 0);
        String keyId = config.get(StoreKeys.BACKUP_ACCESS_KEY_ID);
        String secret = config.get(StoreKeys.BACKUP_SECRET_ACCESS_KEY);
        boolean ownKey = !keyId.isEmpty() || !secret.isEmpty();
        return new StoreSettings(
                url,
                inherited.endpoint(),
                requireNonNullElse(config.find(StoreKeys.BACKUP_REGION), inherited.region()),
                requireNonNullElse(config.find(StoreKeys.BACKUP_PATH_STYLE), inherited.pathStyle()),
                requireNonNullElse(
                        config.find(StoreKeys.BACKUP_CREDENTIALS), ownKey ? "static" : inherited.credentials()),
                ownKey ? keyId : inherited.accessKeyId(),
                ownKey ? secret : inherited.secretAccessKey(),
                config.get(StoreKeys.TIMEOUT_MS));
    }

    private static StoreSettings tierSettings(NodeConfig config) {
        String endpoint = config.get(StoreKeys.ENDPOINT);
        return new StoreSettings(
                config.get(StoreKeys.URL),
                endpoint,
                config.get(StoreKeys.REGION),
                requireNonNullElse(config.find(StoreKeys.PATH_STYLE), !endpoint.isEmpty()),
                config.get(StoreKeys.CREDENTIALS),
                config.get(StoreKeys.ACCESS_KEY_ID),
                config.get(StoreKeys.SECRET_ACCESS_KEY),
                config.get(StoreKeys.TIMEOUT_MS));
    }
}
