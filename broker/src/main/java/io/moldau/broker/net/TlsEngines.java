package io.moldau.broker.net;

import io.moldau.broker.config.ListenerSettings;
import io.moldau.broker.config.MoldauKeys;
import io.moldau.broker.config.TlsKeys;
import io.moldau.common.config.ConfigException;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslProvider;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.interfaces.ECKey;
import java.util.Collections;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// Chooses a listener's TLS engine: OpenSSL (BoringSSL) where it can do what the settings say, else the JVM's.
/// Functions.
final class TlsEngines {

    private static final String TLS_13 = "TLSv1.3";

    /// BoringSSL always offers all three.
    private static final List<String> TLS_13_SUITES =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    private TlsEngines() {}

    /// @param asksForCertificates whether peers present certificates, whose key types are not known in advance
    /// @throws ConfigException if OpenSSL is demanded and cannot keep the settings
    static SslProvider choose(
            ListenerSettings settings, @Nullable PrivateKey key, boolean asksForCertificates, boolean openSslLoads) {
        String wanted = settings.get(MoldauKeys.SSL_ENGINE);
        if (wanted.equals("jvm")) {
            return SslProvider.JDK;
        }
        String obstacle = openSslLoads ? obstacle(settings, key) : "its library does not load on this machine";
        if (wanted.equals("auto")) {
            return obstacle == null && !asksForCertificates ? SslProvider.OPENSSL_REFCNT : SslProvider.JDK;
        }
        if (obstacle != null) {
            throw new ConfigException("Configuration " + settings.nameOf(MoldauKeys.SSL_ENGINE)
                    + "=openssl of listener " + settings.name() + " cannot be used: " + obstacle + ". Set it to auto.");
        }
        return SslProvider.OPENSSL_REFCNT;
    }

    private static @Nullable String obstacle(ListenerSettings settings, @Nullable PrivateKey key) {
        if (key != null && !isForOpenSsl(key)) {
            return "it supports only RSA, P-256 and P-384 keys";
        }
        List<String> suites = settings.get(TlsKeys.CIPHER_SUITES);
        if (!suites.isEmpty() && protocols(settings).contains(TLS_13) && !suites.containsAll(TLS_13_SUITES)) {
            return "it cannot limit TLS 1.3 to ssl.cipher.suites";
        }
        for (String suite : suites) {
            if (!TLS_13_SUITES.contains(suite) && !OpenSsl.isCipherSuiteAvailable(suite)) {
                return "it lacks " + suite + " of ssl.cipher.suites";
            }
        }
        return null;
    }

    private static boolean isForOpenSsl(PrivateKey key) {
        if (key instanceof ECKey elliptic) {
            int bits = elliptic.getParams().getCurve().getField().getFieldSize();
            return bits == 256 || bits == 384;
        }
        return key.getAlgorithm().equals("RSA");
    }

    /// The enabled protocols, without TLS 1.3 if the cipher list has none of its suites.
    static List<String> protocols(ListenerSettings settings) {
        List<String> enabled = settings.get(TlsKeys.ENABLED_PROTOCOLS);
        List<String> suites = settings.get(TlsKeys.CIPHER_SUITES);
        List<String> older = enabled.stream().filter(it -> !it.equals(TLS_13)).toList();
        return suites.isEmpty() || !Collections.disjoint(suites, TLS_13_SUITES) || older.isEmpty() ? enabled : older;
    }

    /// The configured suites, or else those that Kafka offers: Netty's default is a shorter list.
    static List<String> suitesForJvm(List<String> configured) throws SSLException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[0], new TrustManager[0], null);
            SSLServerSocketFactory defaults = context.getServerSocketFactory();
            if (configured.isEmpty()) {
                return List.of(defaults.getDefaultCipherSuites());
            }
            // Otherwise an unknown name would fail each connection instead of the start.
            context.createSSLEngine().setEnabledCipherSuites(configured.toArray(String[]::new));
            return configured;
        } catch (GeneralSecurityException e) {
            throw new SSLException(e);
        }
    }
}
