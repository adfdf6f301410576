package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.config.ConfigKey;
import io.moldau.common.config.ConfigSchema;
import io.moldau.common.config.ConfigType;
import io.moldau.common.config.ConfigValues;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ListenerSettingsTest {

    private static final ConfigKey<Long> REAUTH =
            ConfigKey.of("connections.max.reauth.ms", ConfigType.anyLong()).defaultTo(0L);

    private static final ConfigSchema SCHEMA = ConfigSchema.of(java.util.List.of(REAUTH));

    @Test
    void theMostSpecialSettingCounts() {
        ConfigValues node = SCHEMA.parse(Map.of("connections.max.reauth.ms", "1"));
        Map<String, String> special = Map.of(
                "listener.name.outside.connections.max.reauth.ms", "2",
                "listener.name.outside.scram-sha-512.connections.max.reauth.ms", "3");
        ListenerSettings outside = ListenerSettings.of("OUTSIDE", node, special);
        assertThat(outside.get(REAUTH)).isEqualTo(2);
        assertThat(outside.find(REAUTH, "PLAIN")).isEqualTo(2);
        assertThat(outside.find(REAUTH, "SCRAM-SHA-512")).isEqualTo(3);
        assertThat(outside.nameOf(REAUTH, "SCRAM-SHA-512"))
                .isEqualTo("listener.name.outside.scram-sha-512.connections.max.reauth.ms");
        ListenerSettings inside = ListenerSettings.of("INSIDE", node, special);
        assertThat(inside.get(REAUTH)).isEqualTo(1);
        assertThat(inside.nameOf(REAUTH, "PLAIN")).isEqualTo("connections.max.reauth.ms");
    }

    @Test
    void whatNoListenerCanHaveIsRefused() {
        assertThatThrownBy(() -> NodeConfig.fromProperties(Map.of("listener.name.plaintext.log.dirs", "/x")))
                .hasMessageContaining("listener.name.plaintext.log.dirs")
                .hasMessageContaining("TLS and SASL only");
        assertThatThrownBy(() -> NodeConfig.fromProperties(
                        Map.of("listener.name.elsewhere.delegation.token.expiry.time.ms", "1000")))
                .hasMessageContaining("ELSEWHERE, which is not in listeners");
    }
}
