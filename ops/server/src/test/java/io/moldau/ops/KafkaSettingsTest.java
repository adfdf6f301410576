package io.moldau.ops;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.NodeConfig;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Files and variables that were written for Apache Kafka, outside the container image.
class KafkaSettingsTest {

    private static final String MARK = String.valueOf((char) 0xfeff);
    private static final String PROVIDERS = """
            config.providers=strimzienv,file,dir
            config.providers.strimzienv.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
            config.providers.strimzienv.param.allowlist.pattern=APP_.*
            config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
            config.providers.file.param.allowed.paths=SECRETS
            config.providers.dir.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider
            config.providers.dir.param.allowed.paths=SECRETS
            """;

    @TempDir
    private Path folder;

    private final Map<String, String> environment = new HashMap<>();

    @Test
    void byteOrderMarksAndLatin1AreRead() throws IOException {
        for (byte[] content : new byte[][] {
            "broker.rack=Zürich \r\n".getBytes(UTF_8),
            (MARK + "broker.rack=Zürich").getBytes(UTF_8),
            (MARK + "# one\n" + MARK + "broker.rack=Zürich").getBytes(UTF_8),
            "# São Paulo\nbroker.rack=Zürich".getBytes(ISO_8859_1)
        }) {
            assertThat(load(content).settings()).hasSize(2).containsEntry("broker.rack", "Zürich");
        }
    }

    @ParameterizedTest
    @CsvSource({"UTF-16,UTF-16", "UTF-16LE,UTF-16", "x-UTF-16LE-BOM,UTF-16", "UTF-32,UTF-32"})
    void otherEncodingsAreNamed(String charset, String named) throws IOException {
        assertThat(load("node.id=1\n".getBytes(Charset.forName(charset)))
                        .findings()
                        .errors())
                .singleElement()
                .asString()
                .contains(named, "save it as UTF-8");
    }

    @Test
    void anEmptyFileAndQuotedValuesAreNamed() throws IOException {
        assertThat(check("").warnings()).singleElement().asString().contains("has no settings");
        assertThat(check("broker.rack=\"north\"").warnings())
                .singleElement()
                .asString()
                .contains("quotation marks", "broker.rack");
    }

    @Test
    void foreignKeysGiveOneWarningForEachKind() throws IOException {
        var check = check("""
                process.roles=broker,controller
                zookeeper.connect=zk:2181
                zookeeper.ssl.client.enable=true
                inter.broker.protocol.version=3.9
                port=9092
                cruise.control.metrics.reporter.ssl.keystore.password=hunter2
                confluent.license.topic.replication.factor=1
                confluent.tier.enable=false
                confluent.security.event.logger.exporter.kafka.topic.replicas=1
                cluster.id=4L6g3nShT-eMCtK--X86sw
                max.request.size=1
                max.message.bytes=1
                com.example.colour=blue
                listener.name.plaintext.num.network.threads=4
                """);

        assertThat(check.errors()).isEmpty();
        assertThat(check.warnings()).hasSize(9);
        assertThat(String.join("\n", check.warnings()))
                .contains(
                        "zookeeper.connect, zookeeper.ssl.client.enable: ZooKeeper settings",
                        "inter.broker.protocol.version, port: removed from Apache Kafka",
                        "max.request.size: client settings",
                        "set moldau.cluster.id",
                        "message.max.bytes")
                .doesNotContain("hunter2", "nearest");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            num.partitons=1                                  | nearest valid name is num.partitions
            log.retention.days=1                             | nearest valid name is log.retention.
            auto.create.topics=false                         | nearest valid name is auto.create.topics.enable
            Min_Insync_Replicas=2                            | nearest valid name is min.insync.replicas
            moldau.something.else=1                          | no such key
            user_admin="secret"                              | backslash
            retention.ms=-1                                  | log.retention.ms
            zookeeper.connect=zk:2181                        | new, empty cluster
            zookeeper.metadata.migration.enable=true         | moldau adopt
            delegation.token.master.key=secret               | delegation.token.secret.key
            confluent.authorizer.access.rule.providers=ACL   | security or durability
            confluent.security.event.router.config={}        | security or durability
            confluent.tier.enable=true                       | security or durability
            confluent.log.placement.constraints={}           | security or durability
            com.example.encryption.key=secret                | security or durability
            opa.authorizer.allow.on.error=false              | security or durability
            create.topic.policy.class.name=com.example.Rules | plug-ins are not supported
            """)
    void typosAndKeysThatProtectStopTheStart(String line, String advice) throws IOException {
        assertThat(check(line).errors())
                .singleElement()
                .asString()
                .contains(advice)
                .doesNotContain("=secret");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            log.retention.days=30 | log.retention.ms. Its value is in milliseconds
            log.retention.mb=500  | log.retention.bytes. Its value is in bytes
            log.retention.hrs=48  | log.retention.hours.
            retention.ms=3600000  | applies the value to all topics
            """)
    void theFirstRemedyDeletesNoRecords(String line, String consequence) throws IOException {
        assertThat(check(line).errors())
                .singleElement()
                .asString()
                .containsSubsequence("remove it to keep the present retention", consequence);
    }

    @Test
    void aMisspelledSecurityKeyIsToBeCorrected() throws IOException {
        assertThat(check("ssl.client.auht=required").errors())
                .singleElement()
                .asString()
                .contains("ssl.client.auth")
                .doesNotContain("remove");
    }

    @Test
    void providersResolvePlaceholders() throws IOException {
        environment.put("APP_ID", "7");

        var loaded = load(withProviders("""
                node.id=${strimzienv:APP_ID}
                broker.rack=${dir:SECRETS:rack}-${strimzienv:APP_ID}
                ssl.key.password=${file:SECRETS/tls.properties:key}
                ssl.keystore.password=${other:literal}
                cruise.control.password=${strimzienv:APP_UNSET}
                """).getBytes(UTF_8));

        assertThat(SettingsCheck.of(loaded).errors()).isEmpty();
        assertThat(NodeConfig.fromProperties(loaded.settings()).rack()).isEqualTo("north-7");
        assertThat(loaded.settings())
                .containsEntry("ssl.key.password", "$1 ${strimzienv:APP_ID} ")
                .containsEntry("ssl.keystore.password", "${other:literal}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ${strimzienv:OTHER}                        | allowlist.pattern does not match OTHER
            ${strimzienv:APP_UNSET}                    | APP_UNSET is not set
            ${file:SECRETS/../server.properties:port}  | outside the provider's param.allowed.paths
            ${file:SECRETS/tls.properties:none}        | has no key none
            ${dir:SECRETS:../server.properties}        | there is no file
            ${dir:SECRETS:none}                        | there is no file
            """)
    void aPlaceholderWithoutAValueStopsTheStart(String placeholder, String reason) throws IOException {
        environment.put("OTHER", "value");

        assertThat(check(withProviders("broker.rack=" + placeholder)).errors())
                .singleElement()
                .asString()
                .contains("broker.rack", reason);
    }

    @Test
    void aMisspeltRestrictionOfAProviderStopsTheStart() throws IOException {
        assertThat(check(withProviders("config.providers.dir.param.allowed.path=/a"))
                        .errors())
                .singleElement()
                .asString()
                .contains("config.providers.dir.param.allowed.paths");
    }

    @ParameterizedTest
    @ValueSource(strings = {"num.partitions", "listeners", "super.users", "controller.quorum.voters"})
    void errorsShowThePlaceholderAndNotItsValue(String key) throws IOException {
        environment.put("APP_SECRET", "hunter2,xyzzy");

        assertThat(check(withProviders(key + "=${strimzienv:APP_SECRET}")).errors())
                .singleElement()
                .asString()
                .contains("${strimzienv:APP_SECRET}")
                .doesNotContainIgnoringCase("hunter2", "xyzzy");
    }

    @Test
    void allProblemsAreReportedAtOnce() throws IOException {
        environment.putAll(Map.of(
                "MOLDAU_NUM_PARTITONS", "1",
                "MOLDAU_NOTHING_LIKE_IT", "1",
                "MOLDAU_HOME", "/opt/moldau",
                "MOLDAU_OPTS", "-Dx=y",
                "KAFKA_NODE_ID", "3",
                "CLUSTER_ID", "x",
                "KAFKA_PORT", "tcp://10.0.0.1:9092"));

        var check = check("""
                log.retention.hour=1
                num.io.threads=many
                listeners=PLAINTEXT://:1,SSL://localhost:2
                ssl.keystore.location=/nowhere/keys.p12
                ssl.keystore.password=secret
                """);

        assertThat(check.errors()).hasSize(6);
        assertThat(String.join("\n", check.errors()))
                .contains("MOLDAU_NUM_PARTITIONS", "Remove it.", "log.retention.hours", "anonymous", "keys.p12");
        assertThat(check.warnings()).hasSize(2);
        assertThat(check.warnings().getFirst()).contains("variables CLUSTER_ID, KAFKA_NODE_ID:");
    }

    @Test
    void scramBetweenBrokersNeedsAnInitialUser() throws IOException {
        String scram = """
                listeners=SASL_PLAINTEXT://localhost:1
                inter.broker.listener.name=SASL_PLAINTEXT
                sasl.enabled.mechanisms=SCRAM-SHA-512
                sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512
                sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \\
                    username="node" password="secret";
                """;

        assertThat(check(scram).warnings()).singleElement().asString().contains("moldau.initial.scram.users=");
        assertThat(check(scram + "moldau.initial.scram.users=SCRAM-SHA-512=[name=node,password=secret]")
                        .warnings())
                .isEmpty();
    }

    private String withProviders(String text) throws IOException {
        Path secrets = Files.createDirectories(folder.resolve("secrets"));
        Files.writeString(secrets.resolve("rack"), "north");
        Files.writeString(secrets.resolve("tls.properties"), "key=$1 ${strimzienv:APP_ID} \n");
        return (PROVIDERS + text).replace("SECRETS", secrets.toString());
    }

    private SettingsCheck check(String text) throws IOException {
        return SettingsCheck.of(load(text.getBytes(UTF_8)));
    }

    private NodeSettings.Loaded load(byte[] content) throws IOException {
        return NodeSettings.load(
                Optional.of(Files.write(folder.resolve("server.properties"), content)),
                Map.of("log.dirs", folder.resolve("data").toString()),
                environment);
    }

    @Test
    void theLinesOfAPrivateKeyWithoutBackslashesAreNotShown() throws IOException {
        var check = check("""
                ssl.keystore.key=-----BEGIN PRIVATE KEY-----
                MIIEvQIBADANBgkqhkiG9w0BAQEFAASChunter2+a/
                zQm1hunter2==
                """);

        assertThat(String.join("\n", check.errors()))
                .contains("MIIE[...]", "zQm1[...]", "backslash")
                .doesNotContain("hunter2");
    }
}
