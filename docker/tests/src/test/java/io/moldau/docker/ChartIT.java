package io.moldau.docker;

import static io.moldau.docker.Chart.at;
import static io.moldau.docker.Chart.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.kubernetes.client.openapi.models.V1ConfigMap;
import io.kubernetes.client.openapi.models.V1CronJob;
import io.kubernetes.client.openapi.models.V1Job;
import io.kubernetes.client.openapi.models.V1PodDisruptionBudget;
import io.kubernetes.client.openapi.models.V1Service;
import io.kubernetes.client.openapi.models.V1StatefulSet;
import io.moldau.broker.config.ConfiguredStores;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.Endpoint;
import io.moldau.log.store.StoreSettings;
import io.moldau.ops.NodeSettings;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What the Helm chart renders. [ChartClusterIT] runs it.
@RunsIn({Part.CI, Part.RELEASE})
class ChartIT {

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"{}", """
        image: {pullSecrets: [{name: pull}]}
        tls: {secret: certificate}
        sasl: {secret: passwords}
        admin: {tokenSecret: token}
        s3: {serviceAccount: role}
        backup: {url: "s3://backups", keepDays: 7, env: [{name: MOLDAU_BACKUP_REGION, value: eu-west-1}]}
        controller: {replicas: 1, podDisruptionBudget: false}
        broker:
          env: [{name: MOLDAU_HEAP, value: 512m}]
          storage: {className: fast}
          podAnnotations: {a: b}
          nodeSelector: {disk: ssd}
          tolerations: [{key: brokers, operator: Exists}]
        """})
    void everyObjectMatchesTheSchemaOfKubernetes(String values) throws Exception {
        Chart chart = Chart.render(directory, values);

        assertThat(chart.objects()).hasSizeGreaterThanOrEqualTo(8);
        for (JsonObject object : chart.objects()) {
            switch (text(object, "kind")) {
                case "ConfigMap" -> V1ConfigMap.validateJsonElement(object);
                case "CronJob" -> V1CronJob.validateJsonElement(object);
                case "Job" -> V1Job.validateJsonElement(object);
                case "Service" -> V1Service.validateJsonElement(object);
                case "PodDisruptionBudget" -> V1PodDisruptionBudget.validateJsonElement(object);
                default -> V1StatefulSet.validateJsonElement(object);
            }
            assertThat(at(object, "metadata/labels")
                            .getAsJsonObject()
                            .get("app.kubernetes.io/version")
                            .getAsString())
                    .isEqualTo(Release.VERSION);
        }
    }

    @Test
    void brokersGetBothStoresAndTheirCredentials() throws Exception {
        Chart chart = Chart.render(directory, """
            s3: {endpoint: "https://s3.example.com", secret: keys}
            tieredStorage: {url: "s3://events/tier"}
            backup: {url: "s3://backups", intervalMs: 3600000}
            """);
        Path file = Files.writeString(directory.resolve("broker"), chart.settings("broker"));
        var secrets = Map.of("keys/access-key-id", "id", "keys/secret-access-key", "secret");

        NodeConfig config = NodeConfig.fromProperties(
                NodeSettings.of(Optional.of(file), Map.of(), chart.environment("broker", 0, secrets)));

        assertThat(ConfiguredStores.tier(config).map(StoreSettings::url)).contains("s3://events/tier");
        assertThat(ConfiguredStores.backup(config))
                .contains(new StoreSettings(
                        "s3://backups", "https://s3.example.com", "us-east-1", true, "static", "id", "secret", 30_000));
        assertThat(config.texts()).containsEntry("moldau.backup.interval.ms", "3600000");
    }

    @Test
    void thePruneJobLearnsItsSourceFromTheBrokersOfItsRelease() throws Exception {
        Chart chart = Chart.render(directory, "{s3: {secret: keys}, backup: {url: 's3://backups', keepDays: 7}}");
        JsonObject job = chart.object("CronJob", "demo-moldau-prune");

        assertThat(at(job, "spec/jobTemplate/spec/template/spec/containers/0/args")
                        .toString())
                .contains("\"--node\",\"http://demo-moldau-broker." + Chart.DOMAIN + ":9644\"");
    }

    @Test
    void everyPodHasValidSettingsAndAnIdOfItsOwn() throws Exception {
        Chart chart =
                Chart.render(directory, "config: {log.segment.bytes: 536870912, auto.create.topics.enable: false}");

        var ids = new ArrayList<Integer>();
        for (String role : List.of("controller", "broker")) {
            assertThat(chart.settings(role)).contains("log.segment.bytes=536870912", "auto.create.topics.enable=false");
            Path file = Files.writeString(directory.resolve(role), chart.settings(role));
            for (int index = 0; index < 12; index++) {
                NodeConfig config = NodeConfig.fromProperties(
                        NodeSettings.of(Optional.of(file), Map.of(), chart.environment(role, index, Map.of())));
                ids.add(config.nodeId());
                assertThat(config.advertisedListeners())
                        .extracting(Endpoint::host)
                        .containsOnly(Chart.host(role, index));
                assertThat(config.bootstrapServers()).hasSize(3);
            }
        }
        assertThat(ids).doesNotHaveDuplicates();
    }

    @Test
    void internalTopicsWaitForThreeBrokersAndNodesStaySuperUsers() throws Exception {
        Chart chart = Chart.render(directory, "{sasl: {secret: passwords}, config: {super.users: 'User:ops'}}");

        assertThat(chart.settings("broker").lines())
                .contains(
                        "offsets.topic.replication.factor=3",
                        "transaction.state.log.replication.factor=3",
                        "share.coordinator.state.topic.replication.factor=3",
                        "super.users=User:node;User:ops");
    }

    @Test
    void aPodKeepsItsSettingsAndTheNewOnesAreCheckedFirst() throws Exception {
        Chart chart = Chart.render(directory, "config: {log.retention.hours: 7d}");

        for (String role : List.of("controller", "broker")) {
            assertThat(at(chart.statefulSet(role), "spec/template").toString())
                    .contains("log.retention.hours=7d")
                    .doesNotContain("configMap");
            JsonObject check = chart.upgradeCheck(role);
            assertThat(Chart.files(check)).containsEntry("server.properties", chart.settings(role));
            assertThat(at(check, "metadata/annotations").toString()).contains("pre-upgrade,pre-rollback");
        }
    }

    /// `--reuse-values` does not add the defaults of a newer chart.
    @Test
    void theValuesOfAnEarlierChartAreEnough() throws Exception {
        Chart chart = Chart.render(directory, "{upgradeCheck: null, sasl: {secret: passwords, nodeUsers: null}}");

        assertThat(Chart.words(chart.upgradeCheck("broker"), "args")).endsWith("node");
        assertThat(chart.settings("broker")).contains("super.users=User:node;User:admin");
    }

    @Test
    void duringARotationNodesUseTheFirstUserAndAcceptBoth() throws Exception {
        Chart chart = Chart.render(directory, "sasl: {secret: s, nodeUsers: [node2, node]}");
        var secrets = Map.of("s/node-password", "old", "s/node2-password", "new", "s/admin-password", "admin");

        for (String role : List.of("controller", "broker")) {
            assertThat(chart.settings(role).lines()).contains("super.users=User:node2;User:node;User:admin");
            assertThat(chart.environment(role, 0, secrets)
                            .get("MOLDAU_LISTENER_NAME_CONTROLLER_PLAIN_SASL_JAAS_CONFIG"))
                    .endsWith("username=\"node2\" password=\"new\" user_node2=\"new\" user_node=\"old\";");
        }
    }

    @Test
    void growingOneRoleRestartsNoPod() throws Exception {
        Chart before = Chart.render(directory, "{}");
        Chart after = Chart.render(directory, "{controller: {replicas: 5}, broker: {replicas: 7}}");

        assertThat(text(after.statefulSet("controller"), "spec/replicas")).isEqualTo("5");
        assertThat(text(after.statefulSet("broker"), "spec/replicas")).isEqualTo("7");
        for (String role : List.of("controller", "broker")) {
            assertThat(at(after.statefulSet(role), "spec/template"))
                    .isEqualTo(at(before.statefulSet(role), "spec/template"));
        }
    }

    @Test
    void prometheusGetsEveryNodeAndEveryRule() throws Exception {
        Chart chart = Chart.render(directory, "{serviceMonitor: {enabled: true}, prometheusRule: {enabled: true}}");

        assertThat(at(chart.object("PrometheusRule", "demo-moldau"), "spec"))
                .isEqualTo(Yaml.document(Checkout.ROOT.resolve("ops/dashboards/alerts.yml")));
        JsonObject monitor = chart.object("ServiceMonitor", "demo-moldau");
        for (String role : List.of("controller", "broker")) {
            JsonObject service = chart.object("Service", "demo-moldau-" + role);
            JsonObject labels = at(service, "metadata/labels").getAsJsonObject();
            assertThat(labels.asMap())
                    .containsAllEntriesOf(at(monitor, "spec/selector/matchLabels")
                            .getAsJsonObject()
                            .asMap());
            assertThat(labels.get(text(monitor, "spec/jobLabel")).getAsString()).isEqualTo("moldau");
            assertThat(at(service, "spec/ports").getAsJsonArray())
                    .anyMatch(port -> text(port, "name").equals(text(monitor, "spec/endpoints/0/port")));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        sasl: {secert: passwords}     | secert
        broker: {replicas: 0}         | replicas
        config: {listeners: x}        | The chart sets listeners itself
        tls: {clientAuth: required}   | need tls.secret
        """)
    void wrongValuesAreRefused(String values, String message) throws Exception {
        Programs.Result result = Chart.template(directory, values);

        assertThat(result.status()).isNotZero();
        assertThat(result.output()).contains(message);
    }
}
