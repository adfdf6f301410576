package io.moldau.broker.listener;

import io.moldau.broker.config.SaslLogins.TokenOrigin;
import io.moldau.broker.sasl.TokenLogins;
import io.moldau.common.time.Time;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;

/// Gets this node's own tokens from where the settings say.
final class TokenSources {

    private static final int LONGEST = 1 << 20;

    private TokenSources() {}

    static TokenLogins.Source of(TokenOrigin origin, Time time) {
        return switch (origin) {
            case TokenOrigin.Unsigned unsigned ->
                () -> TokenLogins.unsignedToken(unsigned.claims(), time.milliseconds() / 1000, unsigned.lifeSeconds());
            case TokenOrigin.File(String url) -> () -> file(Path.of(URI.create(url)));
            case TokenOrigin.Provider provider -> () -> ask(provider);
        };
    }

    /// Read anew each time: whoever puts it there renews it.
    private static String file(Path path) throws IOException {
        try {
            return Files.readString(path).strip();
        } catch (NoSuchFileException e) {
            throw new IOException("there is no file " + path, e);
        }
    }

    /// By client credentials (RFC 6749, section 4.4).
    private static String ask(TokenOrigin.Provider provider) throws IOException {
        var connection = (HttpURLConnection) URI.create(provider.url()).toURL().openConnection();
        try {
            connection.setConnectTimeout(provider.connectTimeoutMs());
            connection.setReadTimeout(provider.readTimeoutMs());
            connection.setUseCaches(false);
            connection.setInstanceFollowRedirects(false);
            connection.setRequestMethod("POST");
            connection.setDoOutput(true);
            String login = provider.clientId() + ":" + provider.clientSecret();
            connection.setRequestProperty(
                    "Authorization",
                    "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)));
            connection.setRequestProperty("Content-Type", "application/x-www-form-urlencoded");
            connection.setRequestProperty("Accept", "application/json");
            String scope = provider.scope();
            String asked = "grant_type=client_credentials"
                    + (scope.isEmpty() ? "" : "&scope=" + URLEncoder.encode(scope, StandardCharsets.UTF_8));
            try (OutputStream out = connection.getOutputStream()) {
                out.write(asked.getBytes(StandardCharsets.UTF_8));
            }
            if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
                throw new IOException("status " + connection.getResponseCode());
            }
            try (InputStream in = connection.getInputStream()) {
                return TokenLogins.tokenIn(new String(in.readNBytes(LONGEST), StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw new IOException(
                    provider.url() + " issued no token to client " + provider.clientId() + ": " + e.getMessage(), e);
        } finally {
            connection.disconnect();
        }
    }
}
