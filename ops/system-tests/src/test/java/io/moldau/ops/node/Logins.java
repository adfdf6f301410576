package io.moldau.ops.node;

import io.moldau.broker.sasl.TestTokens;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// How Kafka's Java client, and our commands, log in over TLS: their properties.
///
/// @param authority a PEM file with whom they trust
public record Logins(Path authority) {

    private static final String MODULES = "org.apache.kafka.common.security.";

    /// The file that has the token is given with the properties, and this client reads no file that is not allowed.
    private static final String ALLOWED_FILES = "org.apache.kafka.sasl.oauthbearer.allowed.files";

    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

    /// TLS alone.
    public Map<String, String> nobody() {
        return new TreeMap<>(Map.of(
                "security.protocol",
                "SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                authority.toString()));
    }

    public Map<String, String> plain(String user, String password) {
        return login("PLAIN", "plain.PlainLoginModule", "username=\"" + user + "\" password=\"" + password + "\"");
    }

    /// @param mechanism `SCRAM-SHA-256` or `SCRAM-SHA-512`
    public Map<String, String> scram(String mechanism, String user, String password) {
        return login(mechanism, "scram.ScramLoginModule", "username=\"" + user + "\" password=\"" + password + "\"");
    }

    /// @param token the file that has it
    public Map<String, String> bearer(Path token) {
        String url = token.toUri().toString();
        System.setProperty(ALLOWED_URLS, url);
        System.setProperty(ALLOWED_FILES, token.toString());
        Map<String, String> properties = login("OAUTHBEARER", "oauthbearer.OAuthBearerLoginModule", "");
        properties.put("sasl.login.callback.handler.class", MODULES + "oauthbearer.OAuthBearerLoginCallbackHandler");
        properties.put("sasl.oauthbearer.token.endpoint.url", url);
        return properties;
    }

    private Map<String, String> login(String mechanism, String module, String options) {
        Map<String, String> properties = nobody();
        properties.put("security.protocol", "SASL_SSL");
        properties.put("sasl.mechanism", mechanism);
        properties.put("sasl.jaas.config", MODULES + module + " required " + options + ";");
        return properties;
    }

    /// A file for `--command-config`.
    public static Path file(Path file, Map<String, String> properties) throws IOException {
        List<String> lines = properties.entrySet().stream()
                .map(property -> property.getKey() + "=" + property.getValue())
                .toList();
        return Files.write(file, lines);
    }

    /// A token that says who `subject` is, to nodes with the settings of [#bearerSettings].
    public static String token(TestTokens provider, String subject, Duration life) {
        long now = Instant.now().getEpochSecond();
        return provider.signed(
                "RS256",
                "rsa",
                "{\"sub\":\"%s\",\"iss\":\"provider\",\"aud\":\"moldau\",\"iat\":%d,\"exp\":%d}"
                        .formatted(subject, now, now + life.toSeconds()));
    }

    /// What nodes have to know to take tokens of the provider.
    ///
    /// @param keys the file that has the provider's keys
    public static Map<String, String> bearerSettings(Path keys) {
        return Map.of(
                "sasl.oauthbearer.jwks.endpoint.url", keys.toUri().toString(),
                "sasl.oauthbearer.expected.issuer", "provider",
                "sasl.oauthbearer.expected.audience", "moldau");
    }
}
