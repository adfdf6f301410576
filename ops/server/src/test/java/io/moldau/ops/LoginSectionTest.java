package io.moldau.ops;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.JaasConfig;
import java.util.Map;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import org.junit.jupiter.api.Test;

/// Modules of a JAAS file come out of the setting as they went in. `KerberosIT` has a whole file.
class LoginSectionTest {

    @Test
    void everyOptionSurvives() {
        String module = "org.apache.kafka.common.security.plain.PlainLoginModule";
        Map<String, String> options = Map.of("username", "node", "password", "a\"b\\c';=\n\t d", "user_node", "");
        String text = LoginSection.text(new AppConfigurationEntry(module, LoginModuleControlFlag.REQUIRED, options));
        assertThat(JaasConfig.parse("sasl.jaas.config", text)).containsExactly(new JaasConfig.Entry(module, options));
    }
}
