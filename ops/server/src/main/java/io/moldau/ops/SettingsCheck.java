package io.moldau.ops;

import io.moldau.broker.config.InitialScramUser;
import io.moldau.broker.config.MoldauKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.config.SaslLogins;
import io.moldau.broker.lifecycle.DirectoryFormats;
import io.moldau.broker.lifecycle.KafkaDirectories;
import io.moldau.broker.net.TlsContexts;
import io.moldau.broker.sasl.kerberos.KerberosMechanism;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.ops.settings.Findings;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;

/// Everything that is wrong or doubtful about a node's settings and the files they name. Writes nothing.
///
/// @param errors each stops the start
/// @param withoutEffect Kafka's keys that are set and change nothing here, with the reason
public record SettingsCheck(List<String> errors, List<String> warnings, Map<String, String> withoutEffect) {

    public static SettingsCheck of(NodeSettings.Loaded loaded) {
        return of(loaded, true);
    }

    /// For directories that are still Kafka's.
    public static SettingsCheck beforeAdoption(NodeSettings.Loaded loaded) {
        return of(loaded, false);
    }

    private static SettingsCheck of(NodeSettings.Loaded loaded, boolean refuseKafkas) {
        Findings findings = loaded.findings();
        NodeConfig.Inspection inspection = NodeConfig.inspect(loaded.settings());
        inspection.errors().forEach(findings::error);
        inspection.warnings().forEach(findings::warning);
        NodeConfig config = inspection.usable();
        if (config != null) {
            TlsContexts.findings(config).forEach(findings::error);
            KerberosMechanism.findings(config).forEach(findings::error);
            DirectoryFormats.findings(new NioLogStorage(), config.dataDirs()).forEach(findings::error);
            if (refuseKafkas) {
                KafkaDirectories.findings(new NioLogStorage(), config).forEach(findings::error);
            }
            if (inspection.errors().isEmpty()) {
                checkScramUser(config, findings);
            }
        }
        return new SettingsCheck(
                findings.errors(), findings.warnings(), config == null ? Map.of() : config.withoutEffect());
    }

    /// Only a warning: the cluster that a new node joins may have the user.
    static void checkScramUser(NodeConfig config, Findings findings) {
        if (config.logins().atBrokers() instanceof SaslLogins.PeerCredentials.Password own
                && own.mechanism().startsWith("SCRAM")
                && !Files.exists(config.logDirs().getFirst().resolve("meta.properties"))
                && InitialScramUser.parse(config.find(MoldauKeys.INITIAL_SCRAM_USERS)).stream()
                        .noneMatch(user -> user.name().equals(own.user())
                                && user.hash().mechanism().equals(own.mechanism()))) {
            findings.warning("Brokers authenticate to each other with " + own.mechanism() + " as " + own.user()
                    + ", and a new cluster has no such user. Before its first start, set "
                    + MoldauKeys.INITIAL_SCRAM_USERS + "=" + own.mechanism() + "=[name=" + own.user()
                    + ",password=...] on the controllers; it replaces kafka-storage.sh format --add-scram.");
        }
    }
}
