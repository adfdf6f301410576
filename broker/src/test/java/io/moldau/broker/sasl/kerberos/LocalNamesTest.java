package io.moldau.broker.sasl.kerberos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.sasl.kerberos.LocalNames.NoLocalNameException;
import io.moldau.common.config.ConfigException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.apache.kafka.common.security.kerberos.KerberosShortNamer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Rules give the names that Apache Kafka's give: the table says which these are, and chance finds more.
class LocalNamesTest {

    private static final String REALM = "EXAMPLE.ORG";
    private static final String NONE = "none";
    private static final int ROUNDS = 20_000;

    private static String ours(List<String> rules, String principal) {
        try {
            return LocalNames.parse("rules", rules, REALM).nameOf(principal);
        } catch (NoLocalNameException e) {
            return NONE;
        }
    }

    private static String theirs(List<String> rules, String principal) {
        try {
            return KerberosShortNamer.fromUnparsedRules(REALM, rules).shortName(KerberosName.parse(principal));
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
            return NONE;
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DEFAULT                                        | alice@EXAMPLE.ORG           | alice
            DEFAULT                                        | kafka/host@EXAMPLE.ORG      | kafka
            DEFAULT                                        | alice@ELSEWHERE.ORG         | none
            DEFAULT                                        | alice                       | alice
            DEFAULT                                        | a/b/c@EXAMPLE.ORG           | none
            RULE:[1:$1]                                    | alice@ELSEWHERE.ORG         | alice
            RULE:[1:$1]                                    | alice/admin@EXAMPLE.ORG     | none
            RULE:[1:$1@$0]                                 | alice@EXAMPLE.ORG           | none
            RULE:[2:$2-$1]                                 | kafka/host@EXAMPLE.ORG      | host-kafka
            RULE:[2:$1;$2@$0](.*;admin@EXAMPLE[.]ORG)s/;.*// | bob/admin@EXAMPLE.ORG     | bob
            RULE:[2:$1;$2@$0](.*;admin@EXAMPLE[.]ORG)s/;.*// | bob/admin@ELSEWHERE.ORG   | none
            RULE:[1:$1](a.*)s/a/o/                         | anna@EXAMPLE.ORG            | onna
            RULE:[1:$1](a.*)s/a/o/g                        | anna@EXAMPLE.ORG            | onno
            RULE:[1:$1]s/(.)(.*)/$2$1/                     | anna@EXAMPLE.ORG            | nnaa
            RULE:[1:$1]s/a/$3/                             | anna@EXAMPLE.ORG            | none
            RULE:[1:$1]/U                                  | Anna@EXAMPLE.ORG            | ANNA
            RULE:[1:$1]/L                                  | Anna@EXAMPLE.ORG            | anna
            RULE:[1:$1]s/A/B/L                             | Anna@EXAMPLE.ORG            | bnna
            RULE:[1:$1](b.*),DEFAULT                       | anna@EXAMPLE.ORG            | anna
            RULE:[1:$1@$0],DEFAULT                         | anna@EXAMPLE.ORG            | none
            """)
    void namesAreTheReferences(String rules, String principal, String name) {
        List<String> list = List.of(rules.split(","));
        assertThat(ours(list, principal)).isEqualTo(name);
        assertThat(theirs(list, principal)).isEqualTo(name);
    }

    private static String any(Random random, String... texts) {
        return texts[random.nextInt(texts.length)];
    }

    private static String anyRule(Random random) {
        if (random.nextInt(4) == 0) {
            return "DEFAULT";
        }
        int parts = 1 + random.nextInt(2);
        return "RULE:[" + parts + ":"
                + any(random, "$1", "$1@$0", "$0", "x$1x", parts == 2 ? "$2" : "$1", parts == 2 ? "$1;$2" : "$1$1")
                + "]"
                + any(random, "", "", "(.*)", "(a.*)", "(.*@R)", "()")
                + any(random, "", "s/@.*//", "s/a/b/", "s/a/b/g", "s/(a)/$1$1/g", "s/a//g", "s/[;@]/-/g")
                + any(random, "", "/L", "/U", "L", "/");
    }

    @Test
    void whateverTheRulesTheNameIsTheReferences() {
        var random = new Random(7);
        int named = 0;
        for (int i = 0; i < ROUNDS; i++) {
            List<String> rules = new ArrayList<>();
            for (int j = random.nextInt(3); j >= 0; j--) {
                rules.add(anyRule(random));
            }
            String principal = any(random, "a", "A", "aXa", "b", "") + any(random, "", "/a", "/", "/b") + "@"
                    + any(random, REALM, "R", "");
            String name = theirs(rules, principal);
            assertThat(ours(rules, principal)).as("%s of %s", rules, principal).isEqualTo(name);
            if (!name.equals(NONE)) {
                named++;
            }
        }
        assertThat(named).isBetween(ROUNDS / 10, ROUNDS * 9 / 10);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "default",
                "RULE:",
                "RULE:[:$1]",
                "RULE:[1:$1",
                "RULE:[1:$2]",
                "RULE:[1:$]",
                "RULE:[1:$1](a",
                "RULE:[1:$1]([)",
                "RULE:[1:$1]s/a/",
                "RULE:[1:$1]s/a/b/x",
                "RULE:[1:$1]/LU"
            })
    void whatIsNoRuleIsRefusedAtOnce(String rule) {
        assertThatThrownBy(() -> LocalNames.parse("sasl.kerberos.principal.to.local.rules", List.of(rule), REALM))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("Invalid rule " + rule, "sasl.kerberos.principal.to.local.rules");
        assertThat(theirs(List.of(rule), "a@EXAMPLE.ORG")).isEqualTo(NONE);
    }
}
