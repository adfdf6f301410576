package io.moldau.ops.cli;

import io.moldau.broker.config.JaasConfig;
import io.moldau.common.config.ConfigException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Properties;
import org.apache.kafka.common.config.SaslConfigs;

/// Who a command is at the admin listeners of nodes, by the properties of `--command-config`. Pure.
///
/// An admin listener takes the users of the node's listeners with their passwords, and its `admin.token`. It speaks
/// plain HTTP, so what is secret goes to this machine, or by `https` to a proxy before it, and nowhere else.
///
/// @param authorization the header that says it; empty if there is nothing to say
/// @param missing why there is nothing to say; empty if there is
record AdminLogin(String authorization, String missing) {

    /// The node's setting, and here the property of the same name.
    static final String TOKEN = "admin.token";

    static AdminLogin of(Properties client) {
        String token = client.getProperty(TOKEN, "").strip();
        if (!token.isEmpty()) {
            return new AdminLogin("Bearer " + token, "");
        }
        String protocol = ClientSettings.protocol(client);
        if (!protocol.startsWith("SASL_")) {
            return nothing("this command has no credentials");
        }
        String mechanism = client.getProperty(SaslConfigs.SASL_MECHANISM, SaslConfigs.DEFAULT_SASL_MECHANISM);
        if (!mechanism.equals("PLAIN") && !mechanism.startsWith("SCRAM-")) {
            return nothing("an admin listener does not accept " + mechanism);
        }
        return byPassword(mechanism, client.getProperty(SaslConfigs.SASL_JAAS_CONFIG, ""));
    }

    private static AdminLogin byPassword(String mechanism, String jaas) {
        JaasConfig.Entry entry;
        try {
            entry = JaasConfig.entryFor(mechanism, JaasConfig.parse(SaslConfigs.SASL_JAAS_CONFIG, jaas));
        } catch (ConfigException e) {
            // A module of somebody else may know a user; only Kafka's client can ask it.
            return nothing("no user and password can be read from " + SaslConfigs.SASL_JAAS_CONFIG);
        }
        String user = entry == null ? null : entry.option("username");
        String password = entry == null ? null : entry.option("password");
        if (entry == null || user == null || password == null) {
            return nothing(SaslConfigs.SASL_JAAS_CONFIG + " has no user and password");
        }
        if (Boolean.parseBoolean(entry.option("tokenauth"))) {
            return nothing("an admin listener does not accept a delegation token");
        }
        byte[] pair = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return new AdminLogin("Basic " + Base64.getEncoder().encodeToString(pair), "");
    }

    private static AdminLogin nothing(String why) {
        return new AdminLogin("", why);
    }

    /// Whether nobody on the way to the node can read what is sent.
    static boolean isPrivate(URI node) {
        String host = String.valueOf(node.getHost());
        return "https".equalsIgnoreCase(node.getScheme())
                || host.equalsIgnoreCase("localhost")
                || host.equals("[::1]")
                || host.matches("127(\\.\\d{1,3}){3}");
    }

    /// Without the secret.
    @Override
    public String toString() {
        return "AdminLogin[" + (missing.isEmpty() ? "given" : missing) + "]";
    }
}
