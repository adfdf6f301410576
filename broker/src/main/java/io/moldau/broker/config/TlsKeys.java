package io.moldau.broker.config;

import static io.moldau.common.config.ConfigKey.Importance.LOW;

import io.moldau.common.config.ConfigKey;
import io.moldau.common.config.ConfigType;
import java.util.List;

/// Keys about TLS. All of them can be set for one listener (`listener.name.NAME.ssl...`).
public final class TlsKeys {

    private static final String FILES_ARE_WATCHED =
            " The file is watched: what is written there is used within seconds.";

    public static final ConfigKey<Boolean> ALLOW_DN_CHANGES = ConfigKey.of("ssl.allow.dn.changes", ConfigType.bool())
            .defaultTo(false)
            .importance(LOW)
            .describedAs("Whether a running node accepts a new certificate with a different distinguished" + " name.");

    public static final ConfigKey<Boolean> ALLOW_SAN_CHANGES = ConfigKey.of("ssl.allow.san.changes", ConfigType.bool())
            .defaultTo(false)
            .importance(LOW)
            .describedAs("Whether a running node accepts a new certificate that lacks a subject alternative"
                    + " name of the old one.");

    public static final ConfigKey<List<String>> CIPHER_SUITES = ConfigKey.of("ssl.cipher.suites", ConfigType.list())
            .defaultTo(List.of())
            .describedAs("Allowed cipher suites, by their Java names; empty allows the TLS library's defaults.");

    public static final ConfigKey<String> CLIENT_AUTH = ConfigKey.of(
                    "ssl.client.auth", ConfigType.oneOf("required", "requested", "none"))
            .defaultTo("none")
            .describedAs("Whether a client certificate is required, requested or not used. For a SASL_SSL"
                    + " listener only the listener's own setting counts.");

    public static final ConfigKey<List<String>> ENABLED_PROTOCOLS = ConfigKey.of(
                    "ssl.enabled.protocols", ConfigType.listOf("TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3"))
            .defaultTo(List.of("TLSv1.2", "TLSv1.3"))
            .describedAs("TLS versions allowed.");

    public static final ConfigKey<String> ENDPOINT_IDENTIFICATION_ALGORITHM = ConfigKey.of(
                    "ssl.endpoint.identification.algorithm", ConfigType.oneOfIgnoringCase("https", ""))
            .defaultTo("https")
            .importance(LOW)
            .describedAs("Host name verification of other nodes' certificates: `https` enables it, an empty"
                    + " value disables it.");

    public static final ConfigKey<String> KEY_PASSWORD = ConfigKey.of("ssl.key.password", ConfigType.password())
            .describedAs("Password of the private key. Unset, that of the key store, if its type has one.");

    public static final ConfigKey<String> KEYSTORE_CERTIFICATE_CHAIN = ConfigKey.of(
                    "ssl.keystore.certificate.chain", ConfigType.password())
            .describedAs("The node's certificate chain as PEM text; with `ssl.keystore.type=PEM`.");

    public static final ConfigKey<String> KEYSTORE_KEY = ConfigKey.of("ssl.keystore.key", ConfigType.password())
            .describedAs("Private key in PKCS#8 as PEM text; with `ssl.keystore.type=PEM`.");

    public static final ConfigKey<String> KEYSTORE_LOCATION = ConfigKey.of("ssl.keystore.location", ConfigType.string())
            .describedAs("File with the node's private key and certificates." + FILES_ARE_WATCHED);

    public static final ConfigKey<String> KEYSTORE_PASSWORD = ConfigKey.of(
                    "ssl.keystore.password", ConfigType.password())
            .describedAs("Password of the key store. A PEM file has none.");

    public static final ConfigKey<String> KEYSTORE_TYPE = ConfigKey.of(
                    "ssl.keystore.type", ConfigType.oneOfIgnoringCase("JKS", "PKCS12", "PEM"))
            .defaultTo("JKS")
            .describedAs("Format of the key store.");

    public static final ConfigKey<String> PRINCIPAL_MAPPING_RULES = ConfigKey.of(
                    "ssl.principal.mapping.rules", ConfigType.string())
            .defaultTo("DEFAULT")
            .importance(LOW)
            .describedAs("Rules that turn the distinguished name of a client's certificate into a principal's:"
                    + " `RULE:PATTERN/REPLACEMENT/`, with `L` or `U` behind it for lower or upper case, or"
                    + " `DEFAULT` for the name itself; the first that matches counts.");

    public static final ConfigKey<String> TRUSTSTORE_CERTIFICATES = ConfigKey.of(
                    "ssl.truststore.certificates", ConfigType.password())
            .describedAs("Trusted certificates as PEM text; with `ssl.truststore.type=PEM`.");

    public static final ConfigKey<String> TRUSTSTORE_LOCATION = ConfigKey.of(
                    "ssl.truststore.location", ConfigType.string())
            .describedAs("File with the certificates that this node trusts." + FILES_ARE_WATCHED);

    public static final ConfigKey<String> TRUSTSTORE_PASSWORD = ConfigKey.of(
                    "ssl.truststore.password", ConfigType.password())
            .describedAs("Password of the trust store. A PEM file has none.");

    public static final ConfigKey<String> TRUSTSTORE_TYPE = ConfigKey.of(
                    "ssl.truststore.type", ConfigType.oneOfIgnoringCase("JKS", "PKCS12", "PEM"))
            .defaultTo("JKS")
            .describedAs("Format of the trust store.");

    private static final String ONE_LIBRARY = "`moldau.ssl.engine` chooses the TLS library.";

    /// Every key of this area, in the order of the documentation.
    static final List<KnownKey> ALL = List.of(
            KnownKey.used(ALLOW_DN_CHANGES),
            KnownKey.used(ALLOW_SAN_CHANGES),
            KnownKey.used(CIPHER_SUITES).perBroker(),
            KnownKey.used(CLIENT_AUTH).perBroker(),
            KnownKey.used(ENABLED_PROTOCOLS).perBroker(),
            KnownKey.used(ENDPOINT_IDENTIFICATION_ALGORITHM).perBroker(),
            KnownKey.later(
                            ConfigKey.of("ssl.engine.factory.class", ConfigType.className())
                                    .importance(LOW)
                                    .describedAs("Class that makes TLS engines."),
                            Reasons.PLUGIN)
                    .perBroker(),
            KnownKey.used(KEY_PASSWORD).perBroker(),
            KnownKey.accepted(
                            ConfigKey.of("ssl.keymanager.algorithm", ConfigType.string())
                                    .defaultTo("SunX509")
                                    .describedAs("Algorithm of the key manager."),
                            ONE_LIBRARY)
                    .perBroker(),
            KnownKey.used(KEYSTORE_CERTIFICATE_CHAIN).perBroker(),
            KnownKey.used(KEYSTORE_KEY).perBroker(),
            KnownKey.used(KEYSTORE_LOCATION).perBroker(),
            KnownKey.used(KEYSTORE_PASSWORD).perBroker(),
            KnownKey.used(KEYSTORE_TYPE).perBroker(),
            KnownKey.used(PRINCIPAL_MAPPING_RULES),
            KnownKey.accepted(
                            ConfigKey.of("ssl.protocol", ConfigType.string())
                                    .defaultTo("TLSv1.3")
                                    .describedAs("TLS version the JVM's context is made for."),
                            "`ssl.enabled.protocols` says which versions are offered.")
                    .perBroker(),
            KnownKey.later(
                            ConfigKey.of("ssl.provider", ConfigType.string()).describedAs("Security provider for TLS."),
                            ONE_LIBRARY)
                    .perBroker(),
            KnownKey.accepted(
                            ConfigKey.of("ssl.secure.random.implementation", ConfigType.string())
                                    .importance(LOW)
                                    .describedAs("Source of randomness for TLS."),
                            ONE_LIBRARY)
                    .perBroker(),
            KnownKey.accepted(
                            ConfigKey.of("ssl.trustmanager.algorithm", ConfigType.string())
                                    .defaultTo("PKIX")
                                    .describedAs("Algorithm of the trust manager."),
                            ONE_LIBRARY)
                    .perBroker(),
            KnownKey.used(TRUSTSTORE_CERTIFICATES).perBroker(),
            KnownKey.used(TRUSTSTORE_LOCATION).perBroker(),
            KnownKey.used(TRUSTSTORE_PASSWORD).perBroker(),
            KnownKey.used(TRUSTSTORE_TYPE).perBroker());

    private TlsKeys() {}
}
