package io.moldau.broker.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.config.ConfigException;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrincipalRulesTest {

    private static final List<String> NAMES = List.of(
            "CN=Duke,OU=ServiceUsers,O=Org,C=US",
            "CN=duke,OU=SME,O=mycp,L=Fulton,ST=MD,C=US",
            "cn=JAVA,ou=admins",
            "O=Nobody",
            "CN=a\\,b,O=x");

    /// The reference's own mapper is the judge.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "DEFAULT",
                "RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/",
                "RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/L,DEFAULT",
                "RULE:^CN=(.*?), *OU=(.*?),.*$/$1@$2/U , DEFAULT",
                "RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/L",
                "RULE:^CN=(.*?),OU=(.*?),O=(.*?),L=(.*?),ST=(.*?),C=(.*?)$/$1@$2@$7/L,DEFAULT",
                "RULE:^cn=(.*),ou=(.*)$/user-$1-$2/,RULE:^O=.*$/nobody/",
                "RULE:^O=(.*)$/user\\/$1/",
                "RULE:^O=(.*)$/user$1/U,RULE:.*/x/",
                "RULE:(.*)/$1/",
                "RULE:^CN=(.*?),.*$/$1\\$/",
            })
    void principalsAreThoseOfTheReference(String rules) {
        var theirs = SslPrincipalMapper.fromRules(rules);
        PrincipalRules ours = PrincipalRules.parse(rules);
        for (String name : NAMES) {
            @Nullable String expected;
            try {
                expected = theirs.getName(name);
            } catch (IOException e) {
                expected = null; // no rule matches
            }
            assertThat(ours.nameOf(name)).as("%s by %s", name, rules).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "RULE",
                "RULE:",
                "RULE:abc",
                "RULE:a/b",
                "RULE:a/b/LX",
                "DEFAULTS",
                "any",
                "RULE:a(/b/",
                "RULE:a\\/b/"
            })
    void whatIsNoRuleIsRefused(String rules) {
        assertThatThrownBy(() -> PrincipalRules.parse(rules))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("ssl.principal.mapping.rules")
                .hasMessageContaining(rules);
    }
}
