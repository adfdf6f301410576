package io.moldau.broker.config;

import io.moldau.common.config.ConfigException;
import io.moldau.common.config.ConfigKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Who may log in by SASL at this node's listeners, and as whom the node logs in at others. Immutable, checked as a
/// whole: a listener that nobody could enter, or anybody, is refused.
///
/// @param listeners by name, only those with SASL
/// @param atControllers null where the controllers' listener asks for no login
/// @param atBrokers null where the brokers' listener asks for no login, and on a node that is no broker
public record SaslLogins(
        Map<String, Listener> listeners,
        @Nullable PeerCredentials atControllers,
        @Nullable PeerCredentials atBrokers) {

    static final SaslLogins NONE = new SaslLogins(Map.of(), null, null);

    private static final String PLAIN = "PLAIN";
    private static final String BEARER = "OAUTHBEARER";
    private static final String KERBEROS = "GSSAPI";
    private static final Set<String> SCRAM = Set.of("SCRAM-SHA-256", "SCRAM-SHA-512");
    private static final String USER_OPTION = "user_";
    private static final String SERVICE_NAME_OPTION = "serviceName";

    private static final String KAFKAS = "org.apache.kafka.common.security.oauthbearer.";
    private static final Set<String> SECURED_VALIDATORS = Set.of(
            KAFKAS + "OAuthBearerValidatorCallbackHandler", KAFKAS + "secured.OAuthBearerValidatorCallbackHandler");
    private static final String UNSECURED_VALIDATOR =
            KAFKAS + "internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler";

    private static final Set<String> LOGIN_HANDLERS = Set.of(
            KAFKAS + "OAuthBearerLoginCallbackHandler",
            KAFKAS + "secured.OAuthBearerLoginCallbackHandler",
            KAFKAS + "internals.unsecured.OAuthBearerUnsecuredLoginCallbackHandler");
    private static final String UNSIGNED_CLAIM = "unsecuredLoginStringClaim_";
    private static final String UNSIGNED_LIFE = "unsecuredLoginLifetimeSeconds";
    private static final int PROVIDER_TIMEOUT_MS = 10_000;

    /// One listener's mechanisms, in the order of `sasl.enabled.mechanisms`.
    public record Listener(String name, Map<String, Mechanism> mechanisms) {

        /// Whether there are users with passwords; those of tokens and tickets have none that a node could judge.
        boolean takesPasswords() {
            return mechanisms.values().stream()
                    .anyMatch(one -> one.kind() instanceof Kind.Plain || one.kind() instanceof Kind.Scram);
        }
    }

    /// @param maxSessionMs `connections.max.reauth.ms`, 0 for no limit
    public record Mechanism(Kind kind, long maxSessionMs) {}

    /// What a mechanism needs.
    public sealed interface Kind {

        /// @param passwords by user
        record Plain(Map<String, String> passwords) implements Kind {
            @Override
            public String toString() {
                return "Plain[users=" + passwords.keySet() + "]";
            }
        }

        record Scram() implements Kind {}

        record Bearer(TokenRules rules) implements Kind {}

        /// @param rules that make users' names of principals
        /// @param rulesSetting the key they are of, for messages
        record Kerberos(KerberosLogin login, String rulesSetting, List<String> rules) implements Kind {}
    }

    /// Whom Kerberos knows this node as.
    ///
    /// @param setting the key this is of, for messages
    /// @param options for the JDK's login module
    public record KerberosLogin(String setting, String principal, Map<String, String> options) {

        /// The principal's first part.
        String service() {
            return principal.split("[/@]", 2)[0];
        }
    }

    /// When a node's own ticket is got anew: `sasl.kerberos.min.time.before.relogin` and `sasl.kerberos.ticket.renew`.
    ///
    /// @param windowFactor share of the ticket's life that passes before
    /// @param jitter random part of that share
    public record TicketRenewal(long minTimeBeforeReloginMs, double windowFactor, double jitter) {
        /// The same under what the broker was told while it runs.
        public TicketRenewal with(Map<String, String> overrides) {
            return new TicketRenewal(
                    changed(overrides, SaslKeys.KERBEROS_MIN_TIME_BEFORE_RELOGIN, minTimeBeforeReloginMs),
                    changed(overrides, SaslKeys.KERBEROS_RENEW_WINDOW, windowFactor),
                    changed(overrides, SaslKeys.KERBEROS_RENEW_JITTER, jitter));
        }

        private static <T> T changed(Map<String, String> overrides, ConfigKey<T> key, T otherwise) {
            String text = overrides.get(key.name());
            return text == null ? otherwise : key.parse(text);
        }
    }

    /// What a bearer token must be like.
    ///
    /// @param jwksUrl null where tokens need no signature
    /// @param issuer null where any is good
    /// @param audiences empty where any is good
    public record TokenRules(
            @Nullable String jwksUrl,
            long refreshMs,
            long retryMs,
            long retryMaxMs,
            @Nullable String issuer,
            List<String> audiences,
            int clockSkewSeconds,
            String scopeClaim,
            String subjectClaim) {}

    /// As whom this node logs in at others.
    public sealed interface PeerCredentials {

        String mechanism();

        String user();

        record Password(String mechanism, String user, String password) implements PeerCredentials {
            @Override
            public String toString() {
                return "Password[mechanism=" + mechanism + ", user=" + user + "]";
            }
        }

        /// @param user for messages
        /// @param renewAfter share of a token's life after which another one is got
        record Bearer(String user, TokenOrigin origin, double renewAfter) implements PeerCredentials {
            @Override
            public String mechanism() {
                return BEARER;
            }
        }

        /// @param service first part of the other nodes' principals; their hosts are the second
        record Kerberos(KerberosLogin login, String service, TicketRenewal renewal) implements PeerCredentials {
            @Override
            public String mechanism() {
                return KERBEROS;
            }

            @Override
            public String user() {
                return login.principal();
            }
        }
    }

    /// Where this node's own tokens come from.
    public sealed interface TokenOrigin {

        /// From nowhere: they have no signature, and only nodes that take such let it in.
        record Unsigned(Map<String, String> claims, long lifeSeconds) implements TokenOrigin {}

        /// Somebody puts them into a file.
        record File(String url) implements TokenOrigin {}

        /// @param scope empty for none
        record Provider(
                String url, String clientId, String clientSecret, String scope, int connectTimeoutMs, int readTimeoutMs)
                implements TokenOrigin {
            @Override
            public String toString() {
                return "Provider[url=" + url + ", clientId=" + clientId + "]";
            }
        }
    }

    static SaslLogins of(
            List<ListenerSettings> withSasl,
            @Nullable ListenerSettings ofControllers,
            @Nullable ListenerSettings ofBrokers) {
        Map<String, Listener> listeners = new LinkedHashMap<>();
        for (ListenerSettings settings : withSasl) {
            listeners.put(settings.name(), listener(settings));
        }
        return new SaslLogins(
                Map.copyOf(listeners),
                ofControllers == null
                        ? null
                        : credentials(
                                ofControllers,
                                SaslKeys.CONTROLLER_MECHANISM,
                                Set.of(PLAIN, KERBEROS, BEARER),
                                listeners.get(ofControllers.name())),
                ofBrokers == null
                        ? null
                        : credentials(
                                ofBrokers,
                                SaslKeys.INTER_BROKER_MECHANISM,
                                Set.of(PLAIN, "SCRAM-SHA-256", "SCRAM-SHA-512", KERBEROS, BEARER),
                                listeners.get(ofBrokers.name())));
    }

    private static Listener listener(ListenerSettings settings) {
        List<String> names = settings.get(SaslKeys.ENABLED_MECHANISMS);
        if (names.isEmpty()) {
            throw new ConfigException("sasl.enabled.mechanisms is empty, but listener " + settings.name()
                    + " uses SASL: no client could authenticate. Set it to SCRAM-SHA-512, for example.");
        }
        Map<String, Mechanism> mechanisms = new LinkedHashMap<>();
        for (String name : names) {
            Long maxSessionMs = settings.find(SaslKeys.CONNECTIONS_MAX_REAUTH_MS, name);
            mechanisms.put(name, new Mechanism(kind(settings, name), Objects.requireNonNullElse(maxSessionMs, 0L)));
        }
        return new Listener(settings.name(), java.util.Collections.unmodifiableMap(mechanisms));
    }

    private static Kind kind(ListenerSettings settings, String mechanism) {
        String validator = Objects.requireNonNullElse(settings.find(SaslKeys.SERVER_CALLBACK_HANDLER, mechanism), "");
        boolean bearers = mechanism.equals(BEARER)
                && (SECURED_VALIDATORS.contains(validator) || UNSECURED_VALIDATOR.equals(validator));
        if (!validator.isBlank() && !bearers) {
            throw new ConfigException("Configuration " + settings.nameOf(SaslKeys.SERVER_CALLBACK_HANDLER, mechanism)
                    + "=" + validator + " is not supported: " + Reasons.PLUGIN + " Remove the setting.");
        }
        if (SCRAM.contains(mechanism)) {
            return new Kind.Scram();
        }
        return switch (mechanism) {
            case PLAIN -> plain(settings);
            case BEARER -> new Kind.Bearer(tokenRules(settings, UNSECURED_VALIDATOR.equals(validator)));
            case KERBEROS ->
                new Kind.Kerberos(
                        kerberosLogin(settings),
                        settings.nameOf(SaslKeys.KERBEROS_RULES, KERBEROS),
                        required(settings, SaslKeys.KERBEROS_RULES, KERBEROS));
            default ->
                throw new ConfigException("sasl.enabled.mechanisms has " + mechanism + " for listener "
                        + settings.name()
                        + ", which is not known. Valid values are PLAIN, SCRAM-SHA-256, SCRAM-SHA-512,"
                        + " OAUTHBEARER and GSSAPI.");
        };
    }

    private static Kind plain(ListenerSettings settings) {
        JaasConfig.Entry entry = entry(settings, PLAIN);
        Map<String, String> passwords = new LinkedHashMap<>();
        if (entry != null) {
            entry.options().forEach((name, value) -> {
                if (name.startsWith(USER_OPTION)) {
                    passwords.put(name.substring(USER_OPTION.length()), value);
                }
            });
        }
        if (passwords.isEmpty()) {
            throw new ConfigException("sasl.enabled.mechanisms has PLAIN for listener " + settings.name()
                    + ", but " + jaasName(settings, PLAIN)
                    + " names no user: no client could authenticate. Add user_NAME=\"password\" to its"
                    + " PlainLoginModule.");
        }
        return new Kind.Plain(Map.copyOf(passwords));
    }

    private static KerberosLogin kerberosLogin(ListenerSettings settings) {
        String jaas = jaasName(settings, KERBEROS);
        JaasConfig.Entry entry = entry(settings, KERBEROS);
        if (entry == null) {
            throw new ConfigException("sasl.enabled.mechanisms has GSSAPI for listener " + settings.name()
                    + (settings.isSet(SaslKeys.ENABLED_MECHANISMS) ? "" : " by default") + ", but " + jaas
                    + " has no Krb5LoginModule. Set it to com.sun.security.auth.module.Krb5LoginModule required"
                    + " useKeyTab=true keyTab=\"...\" principal=\"kafka/HOST@REALM\"; or enable another mechanism.");
        }
        String principal = entry.option("principal");
        if (principal == null || principal.isEmpty() || principal.equals("*")) {
            throw new ConfigException(jaas + " names no principal for this node. Add principal=\"kafka/HOST@REALM\" to"
                    + " its Krb5LoginModule.");
        }
        if (!"true".equalsIgnoreCase(entry.option("useKeyTab"))
                || "true".equalsIgnoreCase(entry.option("useTicketCache"))) {
            throw new ConfigException(
                    jaas + " must have useKeyTab=true, and no ticket cache: clients' tickets are decrypted with"
                            + " the keys of a keytab. Add useKeyTab=true keyTab=\"...\" to its Krb5LoginModule.");
        }
        Map<String, String> options = new LinkedHashMap<>(entry.options());
        options.remove(SERVICE_NAME_OPTION);
        return new KerberosLogin(jaas, principal, Map.copyOf(options));
    }

    private static PeerCredentials kerberosCredentials(ListenerSettings settings) {
        KerberosLogin login = kerberosLogin(settings);
        String inModule = Objects.requireNonNull(entry(settings, KERBEROS)).option(SERVICE_NAME_OPTION);
        String service = settings.find(SaslKeys.KERBEROS_SERVICE_NAME, KERBEROS);
        if (service != null && inModule != null && !service.equals(inModule)) {
            throw new ConfigException("sasl.kerberos.service.name=" + service + ", but " + login.setting()
                    + " has serviceName=\"" + inModule + "\". Remove one of them.");
        }
        String named = service == null ? inModule : service;
        if (named != null && !named.equals(login.service())) {
            throw new ConfigException("sasl.kerberos.service.name=" + named + ", but this node's principal is "
                    + login.principal() + " by " + login.setting()
                    + ": other nodes could not authenticate to this one. Both must begin with the same"
                    + " name.");
        }
        return new PeerCredentials.Kerberos(
                login,
                login.service(),
                new TicketRenewal(
                        required(settings, SaslKeys.KERBEROS_MIN_TIME_BEFORE_RELOGIN, KERBEROS),
                        required(settings, SaslKeys.KERBEROS_RENEW_WINDOW, KERBEROS),
                        required(settings, SaslKeys.KERBEROS_RENEW_JITTER, KERBEROS)));
    }

    private static PeerCredentials bearerCredentials(ListenerSettings settings, @Nullable Listener own) {
        String handler = text(settings, SaslKeys.LOGIN_CALLBACK_HANDLER);
        if (!handler.isEmpty() && !LOGIN_HANDLERS.contains(handler)) {
            throw new ConfigException("Configuration " + settings.nameOf(SaslKeys.LOGIN_CALLBACK_HANDLER, BEARER) + "="
                    + handler + " is not supported: " + Reasons.PLUGIN + " Remove the setting.");
        }
        JaasConfig.Entry entry = entry(settings, BEARER);
        Map<String, String> options = entry == null ? Map.of() : entry.options();
        double renewAfter = required(settings, SaslKeys.LOGIN_REFRESH_WINDOW);
        String url = text(settings, SaslKeys.TOKEN_ENDPOINT_URL);
        if (url.isEmpty()) {
            return unsignedCredentials(settings, options, own, renewAfter);
        }
        if (url.startsWith("file:/")) {
            return new PeerCredentials.Bearer(url, new TokenOrigin.File(url), renewAfter);
        }
        if (!url.matches("https?://.+")) {
            throw new ConfigException("Invalid value " + url + " for configuration sasl.oauthbearer.token.endpoint.url:"
                    + " it must begin with https://, http:// or file:/");
        }
        String id = either(settings, SaslKeys.CLIENT_ID, options, "clientId");
        String secret = either(settings, SaslKeys.CLIENT_SECRET, options, "clientSecret");
        if (id.isEmpty() || secret.isEmpty()) {
            throw new ConfigException("sasl.oauthbearer.token.endpoint.url is set for listener " + settings.name()
                    + ", and this node has no credentials for it. Set sasl.oauthbearer.client.credentials.client.id and"
                    + " sasl.oauthbearer.client.credentials.client.secret.");
        }
        return new PeerCredentials.Bearer(
                id,
                new TokenOrigin.Provider(
                        url,
                        id,
                        secret,
                        either(settings, SaslKeys.TOKEN_SCOPE, options, "scope"),
                        timeout(settings, SaslKeys.LOGIN_CONNECT_TIMEOUT_MS),
                        timeout(settings, SaslKeys.LOGIN_READ_TIMEOUT_MS)),
                renewAfter);
    }

    private static PeerCredentials unsignedCredentials(
            ListenerSettings settings, Map<String, String> options, @Nullable Listener own, double renewAfter) {
        Map<String, String> claims = new LinkedHashMap<>();
        options.forEach((name, value) -> {
            if (name.startsWith(UNSIGNED_CLAIM)) {
                claims.put(name.substring(UNSIGNED_CLAIM.length()), value);
            }
        });
        String jaas = jaasName(settings, BEARER);
        String subject = claims.getOrDefault(required(settings, SaslKeys.SUBJECT_CLAIM), "");
        if (subject.isEmpty()) {
            throw new ConfigException("This node has no token to authenticate with OAUTHBEARER on listener "
                    + settings.name()
                    + ". Set sasl.oauthbearer.token.endpoint.url to an identity provider or a file; or, for tokens"
                    + " without signature, add unsecuredLoginStringClaim_sub=\"NODE\" to the login module of " + jaas
                    + ".");
        }
        if (own != null
                && Objects.requireNonNull(own.mechanisms().get(BEARER)).kind() instanceof Kind.Bearer(TokenRules rules)
                && rules.jwksUrl() != null) {
            throw new ConfigException(jaas + " produces unsigned tokens, but listener " + settings.name()
                    + " accepts only signed ones: other nodes could not authenticate to this one. Set"
                    + " sasl.oauthbearer.token.endpoint.url.");
        }
        String life = options.getOrDefault(UNSIGNED_LIFE, "3600");
        if (!life.matches("[1-9]\\d{0,8}")) {
            throw new ConfigException(
                    jaas + " has " + UNSIGNED_LIFE + "=\"" + life + "\", which is not a number of seconds.");
        }
        return new PeerCredentials.Bearer(
                subject, new TokenOrigin.Unsigned(Map.copyOf(claims), Long.parseLong(life)), renewAfter);
    }

    private static String text(ListenerSettings settings, ConfigKey<String> key) {
        return Objects.requireNonNullElse(settings.find(key, BEARER), "").strip();
    }

    /// The setting, or the option that older clients of Kafka have in its place.
    private static String either(
            ListenerSettings settings, ConfigKey<String> key, Map<String, String> options, String option) {
        String set = text(settings, key);
        return set.isEmpty() ? options.getOrDefault(option, "") : set;
    }

    private static int timeout(ListenerSettings settings, ConfigKey<Integer> key) {
        Integer set = settings.find(key, BEARER);
        return set == null || set <= 0 ? PROVIDER_TIMEOUT_MS : set;
    }

    private static String jaasName(ListenerSettings settings, String mechanism) {
        return settings.nameOf(SaslKeys.JAAS_CONFIG, mechanism);
    }

    private static JaasConfig.@Nullable Entry entry(ListenerSettings settings, String mechanism) {
        String text = settings.find(SaslKeys.JAAS_CONFIG, mechanism);
        return text == null || text.isBlank()
                ? null
                : JaasConfig.entryFor(mechanism, JaasConfig.parse(jaasName(settings, mechanism), text));
    }

    private static TokenRules tokenRules(ListenerSettings settings, boolean unsecured) {
        String url = settings.find(SaslKeys.JWKS_URL, BEARER);
        String issuer = settings.find(SaslKeys.EXPECTED_ISSUER, BEARER);
        List<String> audiences =
                Objects.requireNonNullElse(settings.find(SaslKeys.EXPECTED_AUDIENCE, BEARER), List.of());
        String listener = " for OAUTHBEARER at listener " + settings.name();
        if (!unsecured) {
            if (url == null || url.isBlank()) {
                throw new ConfigException("sasl.oauthbearer.jwks.endpoint.url is not set" + listener
                        + ": no token could be verified. Set it to the identity provider's keys.");
            }
            if (!url.matches("(https?|file):/.+")) {
                throw new ConfigException("Invalid value " + url + " for configuration"
                        + " sasl.oauthbearer.jwks.endpoint.url: it must begin with https://, http:// or file:/");
            }
            if (issuer == null && !isTrue(settings, SaslKeys.ALLOW_UNVERIFIED_ISSUER)) {
                throw new ConfigException("sasl.oauthbearer.expected.issuer is not set" + listener
                        + ". Set it, or sasl.oauthbearer.allow.unverified.issuer=true to accept any issuer.");
            }
            if (audiences.isEmpty() && !isTrue(settings, SaslKeys.ALLOW_UNVERIFIED_AUDIENCE)) {
                throw new ConfigException("sasl.oauthbearer.expected.audience is not set" + listener
                        + ". Set it, or sasl.oauthbearer.allow.unverified.audience=true to accept any audience.");
            }
        }
        return new TokenRules(
                unsecured ? null : url,
                required(settings, SaslKeys.JWKS_REFRESH_MS),
                required(settings, SaslKeys.JWKS_RETRY_BACKOFF_MS),
                required(settings, SaslKeys.JWKS_RETRY_BACKOFF_MAX_MS),
                issuer,
                audiences,
                required(settings, SaslKeys.CLOCK_SKEW_SECONDS),
                required(settings, SaslKeys.SCOPE_CLAIM),
                required(settings, SaslKeys.SUBJECT_CLAIM));
    }

    private static boolean isTrue(ListenerSettings settings, ConfigKey<Boolean> key) {
        return required(settings, key);
    }

    private static <T> T required(ListenerSettings settings, ConfigKey<T> key) {
        return required(settings, key, BEARER);
    }

    private static <T> T required(ListenerSettings settings, ConfigKey<T> key, String mechanism) {
        return Objects.requireNonNull(settings.find(key, mechanism), key.name());
    }

    /// @param own the same listener of this node, if it has it
    private static PeerCredentials credentials(
            ListenerSettings settings, ConfigKey<String> mechanismKey, Set<String> allowed, @Nullable Listener own) {
        String mechanism = settings.get(mechanismKey);
        if (!allowed.contains(mechanism)) {
            throw new ConfigException(mechanismKey + "=" + mechanism + " cannot be used at listener " + settings.name()
                    + ": " + reasonAgainst(mechanism) + " Set it to "
                    + String.join(" or ", allowed.stream().sorted().toList())
                    + ".");
        }
        if (own != null && !own.mechanisms().containsKey(mechanism)) {
            throw new ConfigException(mechanismKey + "=" + mechanism + " is not in sasl.enabled.mechanisms of listener "
                    + settings.name() + ": other nodes could not authenticate to this one. Add it.");
        }
        if (mechanism.equals(KERBEROS)) {
            return kerberosCredentials(settings);
        }
        if (mechanism.equals(BEARER)) {
            return bearerCredentials(settings, own);
        }
        String jaas = jaasName(settings, mechanism);
        JaasConfig.Entry entry = entry(settings, mechanism);
        String user = entry == null ? null : entry.option("username");
        String password = entry == null ? null : entry.option("password");
        if (user == null || password == null || user.isEmpty() || password.isEmpty()) {
            throw new ConfigException(mechanismKey + "=" + mechanism + " needs a user for this node, but " + jaas
                    + " has no username and password for it. Add them to its login module.");
        }
        if (own != null
                && Objects.requireNonNull(own.mechanisms().get(mechanism)).kind()
                        instanceof Kind.Plain(Map<String, String> passwords)
                && !password.equals(passwords.get(user))) {
            throw new ConfigException(jaas + " has username=\"" + user + "\", but no user_" + user
                    + " with the same password: other nodes could not authenticate to this one. Add it.");
        }
        return new PeerCredentials.Password(mechanism, user, password);
    }

    private static String reasonAgainst(String mechanism) {
        return SCRAM.contains(mechanism)
                ? "SCRAM users are stored in the metadata, which a node gets only after it has" + " authenticated."
                : "nodes cannot authenticate with it.";
    }
}
