package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.store.StoreSettings;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfiguredStoresTest {

    private static StoreSettings backup(Map<String, String> own) {
        var settings = new HashMap<>(Map.of(
                "moldau.backup.url", "s3://backups",
                "moldau.store.endpoint", "https://first.example.com",
                "moldau.store.credentials", "default",
                "moldau.store.access.key.id", "first-id",
                "moldau.store.secret.access.key", "first-secret"));
        settings.putAll(own);
        return ConfiguredStores.backup(NodeConfig.fromProperties(settings)).orElseThrow();
    }

    @Test
    void backupsInheritCredentialsOnlyOnTheSameServer() {
        assertThat(backup(Map.of()).secretAccessKey()).isEqualTo("first-secret");
        assertThat(backup(Map.of()).toString()).doesNotContain("first-");
        assertThat(backup(Map.of("moldau.backup.endpoint", "https://second.example.com")))
                .extracting(StoreSettings::credentials, StoreSettings::accessKeyId, StoreSettings::secretAccessKey)
                .containsExactly("static", "", "");
    }

    @ParameterizedTest
    @CsvSource({
        "moldau.store.url, s3://id:SEC/RET@bucket, their own settings",
        "moldau.store.url, s3://bucket/prefix?key=SECRET, a prefix has",
        "moldau.store.endpoint, https://id:SECRET@host, without credentials",
        "moldau.backup.url, file:relative, must be absolute",
        "moldau.backup.url, /mnt/backup, file: or s3://"
    })
    void aBadUrlIsRefusedWithoutItsCredentials(String key, String value, String reason) {
        assertThat(NodeConfig.findings(Map.of(key, value)))
                .singleElement()
                .asString()
                .contains(key, reason)
                .doesNotContain("SEC");
    }
}
