package io.moldau.broker.config;

import static io.moldau.common.config.ConfigKey.Importance.HIGH;
import static io.moldau.common.config.ConfigKey.Importance.LOW;

import io.moldau.common.config.ConfigKey;
import io.moldau.common.config.ConfigType;
import java.util.List;

/// Keys about logging in by SASL, and about delegation tokens.
public final class SaslKeys {

    private static final String OTHERS_CLASS = Reasons.PLUGIN;
    private static final String NO_ASSERTIONS =
            "Nodes get tokens by client credentials or from a file, not by assertions.";
    private static final String TOKENS_BY_LOGIN =
            "A node requests a token when it needs to authenticate, and retries with its next" + " connection.";
    private static final String NO_KINIT = "The JDK gets tickets with the keytab; no program is run for that.";

    public static final ConfigKey<Long> CONNECTIONS_MAX_REAUTH_MS = ConfigKey.of(
                    "connections.max.reauth.ms", ConfigType.anyLong())
            .defaultTo(0L)
            .describedAs("Maximum lifetime of a SASL session before the client must re-authenticate; 0 is no"
                    + " limit. Can be set per listener and mechanism.");

    public static final ConfigKey<Long> TOKEN_EXPIRY_CHECK_INTERVAL_MS = ConfigKey.of(
                    "delegation.token.expiry.check.interval.ms", ConfigType.longAtLeast(1L))
            .defaultTo(3_600_000L)
            .importance(LOW)
            .describedAs("How often expired delegation tokens are removed.");

    public static final ConfigKey<Long> TOKEN_EXPIRY_TIME_MS = ConfigKey.of(
                    "delegation.token.expiry.time.ms", ConfigType.longAtLeast(1L))
            .defaultTo(86_400_000L)
            .describedAs("How long a delegation token is valid before it must be renewed.");

    public static final ConfigKey<Long> TOKEN_MAX_LIFETIME_MS = ConfigKey.of(
                    "delegation.token.max.lifetime.ms", ConfigType.longAtLeast(1L))
            .defaultTo(604_800_000L)
            .describedAs("How long a delegation token can be renewed at all.");

    public static final ConfigKey<String> TOKEN_SECRET_KEY = ConfigKey.of(
                    "delegation.token.secret.key", ConfigType.password())
            .describedAs("Secret that signs and verifies delegation tokens, the same on all nodes. Unset,"
                    + " delegation tokens are disabled.");

    public static final ConfigKey<List<String>> ENABLED_MECHANISMS = ConfigKey.of(
                    "sasl.enabled.mechanisms", ConfigType.list())
            .defaultTo(List.of("GSSAPI"))
            .describedAs(
                    "SASL mechanisms a listener accepts: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, GSSAPI.");

    public static final ConfigKey<String> JAAS_CONFIG = ConfigKey.of("sasl.jaas.config", ConfigType.password())
            .describedAs("JAAS configuration: the users of PLAIN (`user_NAME=\"password\"`), and the"
                    + " credentials with which this node authenticates to others (`username` and"
                    + " `password`, or a keytab for GSSAPI). Can be set per listener and mechanism.");

    public static final ConfigKey<String> KERBEROS_SERVICE_NAME = ConfigKey.of(
                    "sasl.kerberos.service.name", ConfigType.string())
            .describedAs(
                    "First part of the nodes' Kerberos principals, as in `kafka/host@REALM`. Unset, it is that of the"
                            + " node's own.");

    public static final ConfigKey<List<String>> KERBEROS_RULES = ConfigKey.of(
                    "sasl.kerberos.principal.to.local.rules", ConfigType.list())
            .defaultTo(List.of("DEFAULT"))
            .describedAs("Rules that map Kerberos principals to user names; the first that matches applies:"
                    + " `DEFAULT`, or `RULE:[N:FORMAT](ONLY)s/FROM/TO/g/L`.");

    public static final ConfigKey<Long> KERBEROS_MIN_TIME_BEFORE_RELOGIN = ConfigKey.of(
                    "sasl.kerberos.min.time.before.relogin", ConfigType.anyLong())
            .defaultTo(60_000L)
            .describedAs("Minimum time between two requests for a new ticket while the node's current one is"
                    + " still valid.");

    public static final ConfigKey<Double> KERBEROS_RENEW_JITTER = ConfigKey.of(
                    "sasl.kerberos.ticket.renew.jitter", ConfigType.anyDouble())
            .defaultTo(0.05)
            .describedAs("Jitter added to `sasl.kerberos.ticket.renew.window.factor`.");

    public static final ConfigKey<Double> KERBEROS_RENEW_WINDOW = ConfigKey.of(
                    "sasl.kerberos.ticket.renew.window.factor", ConfigType.anyDouble())
            .defaultTo(0.8)
            .describedAs("Fraction of its ticket's lifetime after which a node gets a new one, when it next"
                    + " authenticates.");

    public static final ConfigKey<String> CONTROLLER_MECHANISM = ConfigKey.of(
                    "sasl.mechanism.controller.protocol", ConfigType.string())
            .defaultTo("GSSAPI")
            .importance(HIGH)
            .describedAs(
                    "SASL mechanism with which nodes authenticate to controllers: PLAIN, OAUTHBEARER or" + " GSSAPI.");

    public static final ConfigKey<String> INTER_BROKER_MECHANISM = ConfigKey.of(
                    "sasl.mechanism.inter.broker.protocol", ConfigType.string())
            .defaultTo("GSSAPI")
            .describedAs("SASL mechanism with which brokers authenticate to each other: PLAIN, SCRAM-SHA-256,"
                    + " SCRAM-SHA-512, OAUTHBEARER or GSSAPI.");

    public static final ConfigKey<Boolean> ALLOW_UNVERIFIED_AUDIENCE = ConfigKey.of(
                    "sasl.oauthbearer.allow.unverified.audience", ConfigType.bool())
            .defaultTo(false)
            .describedAs("Whether tokens are accepted with no expected audience set.");

    public static final ConfigKey<Boolean> ALLOW_UNVERIFIED_ISSUER = ConfigKey.of(
                    "sasl.oauthbearer.allow.unverified.issuer", ConfigType.bool())
            .defaultTo(false)
            .describedAs("Whether tokens are accepted with no expected issuer set.");

    public static final ConfigKey<Integer> CLOCK_SKEW_SECONDS = ConfigKey.of(
                    "sasl.oauthbearer.clock.skew.seconds", ConfigType.anyInt())
            .defaultTo(30)
            .importance(LOW)
            .describedAs("Allowed clock skew between identity provider and broker.");

    public static final ConfigKey<List<String>> EXPECTED_AUDIENCE = ConfigKey.of(
                    "sasl.oauthbearer.expected.audience", ConfigType.list())
            .defaultTo(List.of())
            .importance(HIGH)
            .describedAs("Audiences a token must name one of.");

    public static final ConfigKey<String> EXPECTED_ISSUER = ConfigKey.of(
                    "sasl.oauthbearer.expected.issuer", ConfigType.string())
            .importance(HIGH)
            .describedAs("Issuer a token must come from.");

    public static final ConfigKey<Long> JWKS_REFRESH_MS = ConfigKey.of(
                    "sasl.oauthbearer.jwks.endpoint.refresh.ms", ConfigType.anyLong())
            .defaultTo(3_600_000L)
            .importance(LOW)
            .describedAs("How often the identity provider's keys are refreshed.");

    public static final ConfigKey<Long> JWKS_RETRY_BACKOFF_MAX_MS = ConfigKey.of(
                    "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms", ConfigType.anyLong())
            .defaultTo(10_000L)
            .importance(LOW)
            .describedAs("Maximum backoff between attempts to fetch keys.");

    public static final ConfigKey<Long> JWKS_RETRY_BACKOFF_MS = ConfigKey.of(
                    "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms", ConfigType.anyLong())
            .defaultTo(100L)
            .importance(LOW)
            .describedAs("Initial backoff between attempts to fetch keys.");

    public static final ConfigKey<String> JWKS_URL = ConfigKey.of(
                    "sasl.oauthbearer.jwks.endpoint.url", ConfigType.string())
            .describedAs("Address of the identity provider's keys: `https:`, `http:` or `file:`.");

    public static final ConfigKey<String> SCOPE_CLAIM = ConfigKey.of(
                    "sasl.oauthbearer.scope.claim.name", ConfigType.string())
            .defaultTo("scope")
            .importance(LOW)
            .describedAs("Name of the claim that holds the scope.");

    public static final ConfigKey<String> SUBJECT_CLAIM = ConfigKey.of(
                    "sasl.oauthbearer.sub.claim.name", ConfigType.string())
            .defaultTo("sub")
            .importance(LOW)
            .describedAs("Name of the claim that holds the subject.");

    public static final ConfigKey<String> SERVER_CALLBACK_HANDLER = ConfigKey.of(
                    "sasl.server.callback.handler.class", ConfigType.className())
            .describedAs("SASL server callback handler. Only Kafka's two validators for OAUTHBEARER are"
                    + " supported; `OAuthBearerUnsecuredValidatorCallbackHandler` accepts unsigned tokens.");

    public static final ConfigKey<Integer> SERVER_MAX_RECEIVE_SIZE = ConfigKey.of(
                    "sasl.server.max.receive.size", ConfigType.anyInt())
            .defaultTo(524_288)
            .describedAs("Largest request accepted before a connection is authenticated.");

    public static final ConfigKey<String> LOGIN_CALLBACK_HANDLER = ConfigKey.of(
                    "sasl.login.callback.handler.class", ConfigType.className())
            .describedAs("SASL login callback handler. Only Kafka's two for OAUTHBEARER are supported."
                    + " `sasl.oauthbearer.token.endpoint.url` decides which tokens nodes use.");

    public static final ConfigKey<String> TOKEN_ENDPOINT_URL = ConfigKey.of(
                    "sasl.oauthbearer.token.endpoint.url", ConfigType.string())
            .describedAs("Source of the tokens with which this node authenticates to others: an identity"
                    + " provider's `https://` URL, or a `file:/` URL of a file that another process"
                    + " refreshes.");

    public static final ConfigKey<String> CLIENT_ID = ConfigKey.of(
                    "sasl.oauthbearer.client.credentials.client.id", ConfigType.string())
            .describedAs("This node's client id at the identity provider, for the client-credentials grant.");

    public static final ConfigKey<String> CLIENT_SECRET = ConfigKey.of(
                    "sasl.oauthbearer.client.credentials.client.secret", ConfigType.password())
            .describedAs("This node's client secret at the identity provider.");

    public static final ConfigKey<String> TOKEN_SCOPE = ConfigKey.of("sasl.oauthbearer.scope", ConfigType.string())
            .describedAs("Scope this node asks for with a token.");

    public static final ConfigKey<Double> LOGIN_REFRESH_WINDOW = ConfigKey.of(
                    "sasl.login.refresh.window.factor", ConfigType.anyDouble())
            .defaultTo(0.8)
            .describedAs("Fraction of a token's lifetime after which this node gets a new one, when it next"
                    + " authenticates.");

    public static final ConfigKey<Integer> LOGIN_CONNECT_TIMEOUT_MS = ConfigKey.of(
                    "sasl.login.connect.timeout.ms", ConfigType.anyInt())
            .importance(LOW)
            .describedAs("How long connecting to an identity provider may take; unset, ten seconds.");

    public static final ConfigKey<Integer> LOGIN_READ_TIMEOUT_MS = ConfigKey.of(
                    "sasl.login.read.timeout.ms", ConfigType.anyInt())
            .importance(LOW)
            .describedAs("How long reading from an identity provider may take; unset, ten seconds.");

    /// Every key of this area, in the order of the documentation.
    static final List<KnownKey> ALL = List.of(
            KnownKey.used(ENABLED_MECHANISMS),
            KnownKey.used(JAAS_CONFIG),
            KnownKey.used(CONTROLLER_MECHANISM),
            KnownKey.used(INTER_BROKER_MECHANISM),
            KnownKey.used(CONNECTIONS_MAX_REAUTH_MS),
            KnownKey.used(SERVER_MAX_RECEIVE_SIZE),
            KnownKey.used(TOKEN_SECRET_KEY),
            KnownKey.used(TOKEN_EXPIRY_TIME_MS),
            KnownKey.used(TOKEN_MAX_LIFETIME_MS),
            KnownKey.used(TOKEN_EXPIRY_CHECK_INTERVAL_MS),
            KnownKey.used(JWKS_URL),
            KnownKey.used(JWKS_REFRESH_MS),
            KnownKey.used(JWKS_RETRY_BACKOFF_MS),
            KnownKey.used(JWKS_RETRY_BACKOFF_MAX_MS),
            KnownKey.used(EXPECTED_AUDIENCE),
            KnownKey.used(EXPECTED_ISSUER),
            KnownKey.used(ALLOW_UNVERIFIED_AUDIENCE),
            KnownKey.used(ALLOW_UNVERIFIED_ISSUER),
            KnownKey.used(CLOCK_SKEW_SECONDS),
            KnownKey.used(SCOPE_CLAIM),
            KnownKey.used(SUBJECT_CLAIM),
            KnownKey.used(SERVER_CALLBACK_HANDLER),
            KnownKey.used(LOGIN_CALLBACK_HANDLER),
            KnownKey.used(TOKEN_ENDPOINT_URL),
            KnownKey.used(CLIENT_ID),
            KnownKey.used(CLIENT_SECRET),
            KnownKey.used(TOKEN_SCOPE),
            KnownKey.used(LOGIN_REFRESH_WINDOW),
            KnownKey.used(LOGIN_CONNECT_TIMEOUT_MS),
            KnownKey.used(LOGIN_READ_TIMEOUT_MS),
            KnownKey.used(KERBEROS_SERVICE_NAME),
            KnownKey.used(KERBEROS_RULES),
            KnownKey.used(KERBEROS_MIN_TIME_BEFORE_RELOGIN).perBroker(),
            KnownKey.used(KERBEROS_RENEW_WINDOW).perBroker(),
            KnownKey.used(KERBEROS_RENEW_JITTER).perBroker(),
            KnownKey.later(
                    ConfigKey.of("sasl.client.callback.handler.class", ConfigType.className())
                            .describedAs("SASL client callback handler."),
                    OTHERS_CLASS),
            KnownKey.accepted(
                    ConfigKey.of("sasl.kerberos.kinit.cmd", ConfigType.string())
                            .defaultTo("/usr/bin/kinit")
                            .describedAs("Path of the kinit command."),
                    NO_KINIT),
            KnownKey.later(
                    ConfigKey.of("sasl.login.class", ConfigType.className())
                            .describedAs("Class that implements the SASL login."),
                    OTHERS_CLASS),
            KnownKey.accepted(
                    ConfigKey.of("sasl.login.refresh.buffer.seconds", ConfigType.anyShort())
                            .defaultTo((short) 300)
                            .describedAs("How long before its end a token must be refreshed."),
                    TOKENS_BY_LOGIN),
            KnownKey.accepted(
                    ConfigKey.of("sasl.login.refresh.min.period.seconds", ConfigType.anyShort())
                            .defaultTo((short) 60)
                            .describedAs("Minimum time between two refreshes of a token."),
                    TOKENS_BY_LOGIN),
            KnownKey.accepted(
                    ConfigKey.of("sasl.login.refresh.window.jitter", ConfigType.anyDouble())
                            .defaultTo(0.05)
                            .describedAs("Jitter of the time at which a token is refreshed."),
                    TOKENS_BY_LOGIN),
            KnownKey.accepted(
                    ConfigKey.of("sasl.login.retry.backoff.max.ms", ConfigType.anyLong())
                            .defaultTo(10_000L)
                            .importance(LOW)
                            .describedAs("Maximum backoff between attempts to reach an identity provider."),
                    TOKENS_BY_LOGIN),
            KnownKey.accepted(
                    ConfigKey.of("sasl.login.retry.backoff.ms", ConfigType.anyLong())
                            .defaultTo(100L)
                            .importance(LOW)
                            .describedAs("Initial backoff between attempts to reach an identity provider."),
                    TOKENS_BY_LOGIN),
            KnownKey.later(
                    ConfigKey.of("sasl.oauthbearer.assertion.algorithm", ConfigType.oneOfIgnoringCase("ES256", "RS256"))
                            .defaultTo("RS256")
                            .describedAs("Algorithm that signs an assertion for a token."),
                    NO_ASSERTIONS),
            KnownKey.later(
                    ConfigKey.of("sasl.oauthbearer.assertion.claim.aud", ConfigType.string())
                            .describedAs("Audience named in an assertion."),
                    NO_ASSERTIONS),
            KnownKey.later(
                    ConfigKey.of("sasl.oauthbearer.assertion.claim.exp.seconds", ConfigType.intBetween(0, 86_400))
                            .defaultTo(300)
                            .importance(LOW)
                            .describedAs("How long an assertion is valid."),
                    NO_ASSERTIONS),
            KnownKey.later(
                    ConfigKey.of("sasl.oauthbearer.assertion.claim.iss", ConfigType.string())
                            .describedAs("Issuer named in an assertion."),
                    NO_ASSERTIONS),
            KnownKey.later(
                    ConfigKey.of("sasl.oauthbearer.assertion.claim.jti.include", ConfigType.bool())
                            .defaultTo(false)
                            .describedAs("Whether an assertion carries an identifier of its own."),
                    NO_ASSERTIONS),
            KnownKey.later(
                    ConfigKey.of("sasl.oauthbearer.assertion.claim.nbf.seconds", ConfigType.intBetween(0, 3600))
                            .defaultTo(60)
                            .importance(LOW)
                            .describedAs("How far in the past an assertion's validity begins."),
                    NO_ASSERTIONS),
            KnownKey.later(
                    ConfigKey.of("sasl.oauthbearer.assertion.claim.sub", ConfigType.string())
                            .describedAs("Subject named in an assertion."),
                    NO_ASSERTIONS),
            KnownKey.later(
                    ConfigKey.of("sasl.oauthbearer.assertion.file", ConfigType.string())
                            .describedAs("File that holds a ready-made assertion."),
                    NO_ASSERTIONS),
            KnownKey.later(
                    ConfigKey.of("sasl.oauthbearer.assertion.private.key.file", ConfigType.string())
                            .describedAs("File of the key that signs assertions."),
                    NO_ASSERTIONS),
            KnownKey.later(
                    ConfigKey.of("sasl.oauthbearer.assertion.private.key.passphrase", ConfigType.password())
                            .describedAs("Passphrase of the key that signs assertions."),
                    NO_ASSERTIONS),
            KnownKey.later(
                    ConfigKey.of("sasl.oauthbearer.assertion.template.file", ConfigType.string())
                            .describedAs("File with the fixed headers and claims of assertions."),
                    NO_ASSERTIONS),
            KnownKey.later(
                    ConfigKey.of("sasl.oauthbearer.jwt.retriever.class", ConfigType.className())
                            .defaultTo("org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever")
                            .describedAs("Class that gets tokens."),
                    OTHERS_CLASS),
            KnownKey.later(
                    ConfigKey.of("sasl.oauthbearer.jwt.validator.class", ConfigType.className())
                            .defaultTo("org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator")
                            .describedAs("Class that checks tokens."),
                    OTHERS_CLASS));

    private SaslKeys() {}
}
