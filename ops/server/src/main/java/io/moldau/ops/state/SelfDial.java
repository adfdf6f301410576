package io.moldau.ops.state;

import io.moldau.broker.NodeView;
import io.moldau.broker.config.SaslLogins;
import io.moldau.broker.peer.PeerClient;
import io.moldau.broker.peer.PeerResponse;
import io.moldau.broker.peer.Reachability;
import io.moldau.broker.tls.TlsListener;
import io.moldau.common.Endpoint;
import io.moldau.common.Errors;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.security.ScramHash;
import io.moldau.ops.state.AdvertisedCheck.Outcome;
import io.moldau.ops.state.AdvertisedCheck.Problem;
import io.moldau.wire.message.DescribeClusterRequestData;
import io.moldau.wire.message.DescribeClusterResponseData;
import io.moldau.wire.message.DescribeConfigsRequestData;
import io.moldau.wire.message.DescribeConfigsRequestData.DescribeConfigsResource;
import io.moldau.wire.message.DescribeConfigsResponseData;
import io.moldau.wire.protocol.Message;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Dials the addresses a broker tells clients to come to, as a client would, and asks who is there.
///
/// Takes fifteen seconds for each listener at most. Waits for the network and for name servers, so
/// it belongs to a thread that may; one call at a time.
public final class SelfDial {

    private static final short DESCRIBE_CLUSTER_VERSION = 0;
    private static final short DESCRIBE_CONFIGS_VERSION = 4;
    private static final long TIMEOUT_MS = 5_000;

    private final NodeView node;

    public SelfDial(NodeView node) {
        this.node = node;
    }

    /// By listener, in the order of the registration: what is wrong with it, null if clients reach it. Empty on a node
    /// that is no broker or has not registered.
    public Map<String, @Nullable Problem> run() {
        Map<String, @Nullable Problem> verdicts = new LinkedHashMap<>();
        int self = node.config().nodeId();
        BrokerRegistration registration = node.image().get().cluster().broker(self);
        if (node.broker() == null || registration == null) {
            return verdicts;
        }
        for (Endpoint endpoint : registration.listeners()) {
            Outcome outcome = dial(endpoint, self);
            if (outcome != null) {
                verdicts.put(
                        endpoint.listenerName(),
                        AdvertisedCheck.judge(endpoint, listens(endpoint), outcome, self, node.clusterId()));
            }
        }
        return verdicts;
    }

    private String listens(Endpoint advertised) {
        return node.listeners().stream()
                .filter(listener -> listener.listenerName().equals(advertised.listenerName()))
                .map(Endpoint::host)
                .findFirst()
                .orElse("");
    }

    /// @return null where that cannot be told
    private @Nullable Outcome dial(Endpoint endpoint, int self) {
        List<InetAddress> addresses;
        try {
            addresses = Arrays.asList(InetAddress.getAllByName(endpoint.host()));
        } catch (UnknownHostException e) {
            return new Outcome.Unknown(String.valueOf(e.getMessage()));
        }
        if (!mayAsk(endpoint)) {
            Reachability shown = node.peers()
                    .probe(endpoint.host(), endpoint.port(), TIMEOUT_MS)
                    .join();
            return shown == Reachability.ACCEPTS
                    ? new Outcome.Taken()
                    : new Outcome.Unreached(shown == Reachability.REFUSED ? "refused" : "no response");
        }
        boolean loopback = addresses.stream().allMatch(InetAddress::isLoopbackAddress);
        try (PeerClient client =
                node.dialler().apply(endpoint).connect(endpoint.host(), endpoint.port(), "self-dial")) {
            var cluster = ask(
                    client,
                    DESCRIBE_CLUSTER_VERSION,
                    new DescribeClusterRequestData(),
                    DescribeClusterResponseData.class);
            var own = ask(
                    client,
                    DESCRIBE_CONFIGS_VERSION,
                    new DescribeConfigsRequestData()
                            .setResources(List.of(new DescribeConfigsResource()
                                    .setResourceType(ConfigResource.Type.BROKER.code())
                                    .setResourceName(Integer.toString(self))
                                    .setConfigurationKeys(List.of("node.id")))),
                    DescribeConfigsResponseData.class);
            // A broker tells of its own settings only, and calls a question about another's invalid. One that this
            // client may not ask is none of that.
            boolean thisNode =
                    own.results().stream().noneMatch(result -> result.errorCode() == Errors.INVALID_REQUEST.code());
            return new Outcome.Answered(cluster.clusterId(), thisNode, loopback);
        } catch (CompletionException | CancellationException e) {
            return failed(endpoint, Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    /// Where clients have to log in, a node can do so on the listener of the brokers only.
    private boolean mayAsk(Endpoint endpoint) {
        return !endpoint.securityProtocol().startsWith("SASL_")
                || endpoint.listenerName().equals(node.config().interBrokerListener());
    }

    private static <M extends Message> M ask(PeerClient client, short version, Message request, Class<M> answer) {
        try (PeerResponse response = client.send(version, request, TIMEOUT_MS).join()) {
            return response.as(answer);
        }
    }

    /// Somebody who takes connections, and does not answer as Kafka does, is another finding than nobody.
    private @Nullable Outcome failed(Endpoint endpoint, Throwable cause) {
        String reason = String.valueOf(cause.getMessage());
        if (TlsListener.isEncrypted(endpoint) && reason.contains("TLS: ")) {
            // A listener for clients of another authority does not have to let in the node itself.
            boolean refusedUs = reason.toLowerCase(Locale.ROOT).contains("alert");
            return refusedUs ? null : new Outcome.Untrusted(reason);
        }
        if (node.stopping().getAsBoolean()) {
            return new Outcome.Unreached(reason);
        }
        if (endpoint.listenerName().equals(node.config().interBrokerListener())
                && node.config().logins().atBrokers() instanceof SaslLogins.PeerCredentials.Password own) {
            ScramHash hash = ScramHash.of(own.mechanism());
            if (hash != null && node.image().get().security().scram().credential(own.user(), hash.code()) == null) {
                return new Outcome.NoScramUser(own.mechanism(), own.user());
            }
        }
        Reachability shown =
                node.peers().probe(endpoint.host(), endpoint.port(), TIMEOUT_MS).join();
        return shown == Reachability.ACCEPTS ? new Outcome.Foreign(reason) : new Outcome.Unreached(reason);
    }
}
