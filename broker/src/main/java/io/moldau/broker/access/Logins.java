package io.moldau.broker.access;

import io.moldau.broker.api.security.PasswordLogin;
import io.moldau.broker.api.security.Refusals;
import io.moldau.broker.api.security.SaslAuthenticateHandler;
import io.moldau.broker.api.security.SaslHandshakeHandler;
import io.moldau.broker.api.security.SaslServices;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.component.Platform;
import io.moldau.broker.config.MoldauKeys;
import io.moldau.broker.config.NetworkKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.config.SaslKeys;
import io.moldau.broker.config.SaslLogins;
import io.moldau.broker.config.SaslLogins.Kind;
import io.moldau.broker.config.SaslLogins.TokenRules;
import io.moldau.broker.lifecycle.StartException;
import io.moldau.broker.net.NettyServer;
import io.moldau.broker.request.RequestRouter;
import io.moldau.broker.sasl.BearerMechanism;
import io.moldau.broker.sasl.Guesses;
import io.moldau.broker.sasl.Identity;
import io.moldau.broker.sasl.KnownUsers;
import io.moldau.broker.sasl.LoginMetrics;
import io.moldau.broker.sasl.PlainMechanism;
import io.moldau.broker.sasl.SaslListener;
import io.moldau.broker.sasl.SaslMechanism;
import io.moldau.broker.sasl.ScramMechanism;
import io.moldau.broker.sasl.TokenKeys;
import io.moldau.broker.sasl.kerberos.KerberosMechanism;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.SecurityImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import io.moldau.metadata.security.ScramHash;
import io.moldau.wire.message.SaslAuthenticateRequestData;
import io.moldau.wire.message.SaslHandshakeRequestData;
import io.moldau.wire.protocol.ApiKey;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Who may enter this node's listeners by SASL: the mechanisms, made of the settings, and the end of sessions whose
/// credentials are taken away.
public final class Logins {

    private static final Logger LOG = LoggerFactory.getLogger(Logins.class);

    private static final int PROVIDER_TIMEOUT_MS = 5_000;
    private static final int LONGEST_KEYS = 1 << 20;

    private final Platform platform;
    private final KnownUsers users;
    private final SaslServices sasl;
    private final PasswordLogin passwords;

    public Logins(NodeContext node, LoginMetrics metrics) {
        NodeConfig config = node.config();
        Supplier<MetadataImage> image = node::image;
        this.platform = node.platform();
        this.users = new KnownUsers(image, config.find(SaslKeys.TOKEN_SECRET_KEY), platform.time());
        Map<String, SaslListener> listeners = new LinkedHashMap<>();
        config.logins().listeners().forEach((name, listener) -> listeners.put(name, listener(listener)));
        this.sasl = new SaslServices(
                listeners,
                new Guesses(platform.random(), platform.time().nanoseconds()),
                metrics,
                new Refusals(),
                config.get(NetworkKeys.CONNECTION_FAILED_AUTHENTICATION_DELAY_MS),
                node.background(),
                platform.time(),
                platform.random());
        this.passwords = new PasswordLogin(
                MoldauKeys.ADMIN_LISTENER.name(),
                mechanismsWithPasswords(config),
                sasl,
                () -> image.get().security().scram());
    }

    private SaslListener listener(SaslLogins.Listener settings) {
        Map<String, SaslListener.Way> ways = new LinkedHashMap<>();
        settings.mechanisms()
                .forEach((name, mechanism) -> ways.put(
                        name, new SaslListener.Way(mechanism(name, mechanism.kind()), mechanism.maxSessionMs())));
        return new SaslListener(ways);
    }

    private SaslMechanism mechanism(String name, Kind kind) {
        return switch (kind) {
            case Kind.Plain(Map<String, String> passwords) -> new PlainMechanism(passwords, platform.random());
            case Kind.Scram() ->
                new ScramMechanism(Objects.requireNonNull(ScramHash.of(name)), users, platform.random());
            case Kind.Bearer(TokenRules rules) -> new BearerMechanism(rules, keys(rules), platform.time());
            case Kind.Kerberos kerberos -> new KerberosMechanism(kerberos);
        };
    }

    /// A file must be there. A provider that does not answer now may do so when somebody logs in.
    private @Nullable TokenKeys keys(TokenRules rules) {
        String url = rules.jwksUrl();
        if (url == null) {
            LOG.warn("OAUTHBEARER accepts unsigned tokens: any client can authenticate as any user");
            return null;
        }
        TokenKeys keys =
                new TokenKeys(() -> read(url), rules.refreshMs(), rules.retryMs(), rules.retryMaxMs(), platform.time());
        try {
            keys.fetch();
        } catch (IOException e) {
            String problem =
                    "The keys of sasl.oauthbearer.jwks.endpoint.url=" + url + " cannot be read: " + e.getMessage();
            if (url.startsWith("file:")) {
                throw new StartException(problem + ". Put the identity provider's keys there.", e);
            }
            LOG.warn("{}; the keys will be fetched again", problem);
        }
        return keys;
    }

    private static String read(String url) throws IOException {
        URLConnection connection = URI.create(url).toURL().openConnection();
        connection.setConnectTimeout(PROVIDER_TIMEOUT_MS);
        connection.setReadTimeout(PROVIDER_TIMEOUT_MS);
        connection.setUseCaches(false);
        try (InputStream in = connection.getInputStream()) {
            return new String(in.readNBytes(LONGEST_KEYS), StandardCharsets.UTF_8);
        }
    }

    /// Adds the APIs by which clients authenticate.
    public RequestRouter.Builder addRoutes(RequestRouter.Builder routes) {
        return routes.on(ApiKey.SASL_HANDSHAKE, SaslHandshakeRequestData.class, new SaslHandshakeHandler(sasl))
                .on(ApiKey.SASL_AUTHENTICATE, SaslAuthenticateRequestData.class, new SaslAuthenticateHandler(sasl));
    }

    /// For those who say their password at the admin listener.
    public PasswordLogin passwords() {
        return passwords;
    }

    private List<SaslMechanism> mechanismsWithPasswords(NodeConfig config) {
        List<SaslMechanism> mechanisms = new ArrayList<>();
        for (SaslLogins.Listener listener : config.listenersWithPasswords()) {
            SaslListener ways = Objects.requireNonNull(sasl.listeners().get(listener.name()));
            for (String name : ways.mechanisms()) {
                SaslMechanism mechanism = Objects.requireNonNull(ways.way(name)).mechanism();
                boolean isNew =
                        mechanisms.stream().noneMatch(other -> other.name().equals(name));
                // Users of PLAIN are the listener's own, those of SCRAM the cluster's.
                if (mechanism instanceof PlainMechanism || (mechanism instanceof ScramMechanism && isNew)) {
                    mechanisms.add(mechanism);
                }
            }
        }
        return mechanisms;
    }

    /// Closes connections as soon as this node hears that their user or token is gone.
    public MetadataPublisher revocations(List<NettyServer> servers) {
        return new MetadataPublisher() {
            private SecurityImage last = SecurityImage.EMPTY;

            @Override
            public String name() {
                return "ends of sessions";
            }

            @Override
            public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
                SecurityImage now = newImage.security();
                if (now.scram() != last.scram() || now.delegationTokens() != last.delegationTokens()) {
                    servers.forEach(server -> server.endSessions(identity -> isOver(identity, now)));
                }
                last = now;
            }
        };
    }

    private static boolean isOver(Identity identity, SecurityImage now) {
        return switch (identity.basis()) {
            case Identity.Basis.Settled() -> false;
            case Identity.Basis.ScramUser(String name, int mechanism) ->
                now.scram().credential(name, mechanism) == null;
            case Identity.Basis.DelegationToken(String id) ->
                !now.delegationTokens().tokens().containsKey(id);
        };
    }
}
