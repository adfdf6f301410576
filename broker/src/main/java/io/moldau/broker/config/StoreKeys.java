package io.moldau.broker.config;

import static io.moldau.common.config.ConfigKey.Importance.LOW;

import io.moldau.common.config.ConfigKey;
import io.moldau.common.config.ConfigType;
import io.moldau.log.store.StoreUrl;
import java.util.List;

/// The keys of the two object stores: that of tiered storage, and that of backups.
public final class StoreKeys {

    private static final ConfigType<String> URL_TYPE = ConfigType.string()
            .checked(StoreUrl::reasonAgainst, "`file:/DIRECTORY`, `s3://BUCKET/PREFIX`, or empty for none");
    private static final ConfigType<String> ENDPOINT_TYPE = ConfigType.string()
            .checked(StoreUrl::reasonAgainstEndpoint, "`https://HOST:PORT`, `http://HOST:PORT` or empty");
    private static final ConfigType<String> CREDENTIALS_TYPE = ConfigType.oneOf("static", "default");

    public static final ConfigKey<String> URL = ConfigKey.of("moldau.store.url", URL_TYPE)
            .defaultTo("")
            .describedAs("Object store of tiered storage. All brokers must reach the same one, so a directory must be"
                    + " on a shared file system.");

    public static final ConfigKey<String> ENDPOINT = ConfigKey.of("moldau.store.endpoint", ENDPOINT_TYPE)
            .defaultTo("")
            .describedAs("Address of the S3 server. Empty is Amazon S3 in `moldau.store.region`.");

    public static final ConfigKey<String> REGION = ConfigKey.of("moldau.store.region", ConfigType.string())
            .defaultTo("us-east-1")
            .describedAs("Region of the bucket.");

    public static final ConfigKey<Boolean> PATH_STYLE = ConfigKey.of("moldau.store.path.style", ConfigType.bool())
            .describedAs("Whether the bucket is named in the path of a request instead of the host name. Unset, it is"
                    + " true if there is an endpoint.");

    public static final ConfigKey<String> CREDENTIALS = ConfigKey.of("moldau.store.credentials", CREDENTIALS_TYPE)
            .defaultTo("static")
            .describedAs("Source of the S3 credentials. `static`: the access key of these settings. `default`: the AWS"
                    + " SDK's provider chain (environment, web identity, profile, container, instance metadata).");

    public static final ConfigKey<String> ACCESS_KEY_ID = ConfigKey.of(
                    "moldau.store.access.key.id", ConfigType.password())
            .defaultTo("")
            .describedAs("Id of the S3 access key.");

    public static final ConfigKey<String> SECRET_ACCESS_KEY = ConfigKey.of(
                    "moldau.store.secret.access.key", ConfigType.password())
            .defaultTo("")
            .describedAs("Secret of the S3 access key.");

    public static final ConfigKey<Integer> TIMEOUT_MS = ConfigKey.of(
                    "moldau.store.timeout.ms", ConfigType.intAtLeast(100))
            .defaultTo(30_000)
            .importance(LOW)
            .describedAs(
                    "Time limit of each of the three attempts of an S3 request, for both stores. An upload sends 8 MiB"
                            + " in one request.");

    public static final ConfigKey<String> BACKUP_URL = ConfigKey.of("moldau.backup.url", URL_TYPE)
            .defaultTo("")
            .describedAs("Object store of backups. All brokers must reach the same one.");

    public static final ConfigKey<String> BACKUP_ENDPOINT = ConfigKey.of("moldau.backup.endpoint", ENDPOINT_TYPE)
            .describedAs("`moldau.store.endpoint` for backups. Unset, that one applies. If it is set, the backup store"
                    + " takes no other setting from `moldau.store.*` but the time limit.");

    public static final ConfigKey<String> BACKUP_REGION = ConfigKey.of("moldau.backup.region", ConfigType.string())
            .describedAs("`moldau.store.region` for backups. Unset, that one applies.");

    public static final ConfigKey<Boolean> BACKUP_PATH_STYLE = ConfigKey.of(
                    "moldau.backup.path.style", ConfigType.bool())
            .describedAs("`moldau.store.path.style` for backups. Unset, that one applies.");

    public static final ConfigKey<String> BACKUP_CREDENTIALS = ConfigKey.of(
                    "moldau.backup.credentials", CREDENTIALS_TYPE)
            .describedAs("`moldau.store.credentials` for backups. Unset, it is `static` if backups have their own"
                    + " access key, and else that one applies.");

    public static final ConfigKey<String> BACKUP_ACCESS_KEY_ID = ConfigKey.of(
                    "moldau.backup.access.key.id", ConfigType.password())
            .defaultTo("")
            .describedAs("Id of the S3 access key for backups. Empty, the key of `moldau.store.*` applies.");

    public static final ConfigKey<String> BACKUP_SECRET_ACCESS_KEY = ConfigKey.of(
                    "moldau.backup.secret.access.key", ConfigType.password())
            .defaultTo("")
            .describedAs("Secret of the S3 access key for backups.");

    /// Every key of this area, in the order of the documentation.
    static final List<KnownKey> ALL = List.of(
            KnownKey.used(URL),
            KnownKey.used(TieredStorageKeys.DELETE_DELAY_MS),
            KnownKey.used(TieredStorageKeys.RESTART_DELAY_MS),
            KnownKey.used(ENDPOINT),
            KnownKey.used(REGION),
            KnownKey.used(PATH_STYLE),
            KnownKey.used(CREDENTIALS),
            KnownKey.used(ACCESS_KEY_ID),
            KnownKey.used(SECRET_ACCESS_KEY),
            KnownKey.used(TIMEOUT_MS),
            KnownKey.used(BACKUP_URL),
            KnownKey.used(BACKUP_ENDPOINT),
            KnownKey.used(BACKUP_REGION),
            KnownKey.used(BACKUP_PATH_STYLE),
            KnownKey.used(BACKUP_CREDENTIALS),
            KnownKey.used(BACKUP_ACCESS_KEY_ID),
            KnownKey.used(BACKUP_SECRET_ACCESS_KEY));

    private StoreKeys() {}
}
