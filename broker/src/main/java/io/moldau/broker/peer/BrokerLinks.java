package io.moldau.broker.peer;

import io.moldau.common.ApiException;
import io.moldau.common.Endpoint;
import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.Message;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Connections to brokers, one for each broker and API: some responses wait for replication, and what is behind them
/// on the same connection would wait too.
///
/// Thread-safe. A connection belongs to one registration of its broker, and is replaced by the first request after
/// that has changed. If this is also added as a publisher, it is closed at once, and what is open on it fails.
public final class BrokerLinks implements BrokerConnections, MetadataPublisher, AutoCloseable {
    private record Target(int brokerId, short api) {}

    /// A connection and whom it was made to.
    private record Link(long brokerEpoch, Endpoint endpoint, PeerClient client) {

        boolean leadsTo(@Nullable BrokerRegistration broker, @Nullable Endpoint current) {
            return broker != null && broker.epoch() == brokerEpoch && endpoint.equals(current);
        }
    }

    private final Function<BrokerRegistration, @Nullable Endpoint> listener;
    private final @Nullable String purpose;
    private final PeerClients peers;
    private final Supplier<MetadataImage> image;
    private final Map<Target, Link> links = new HashMap<>();
    private boolean closed;

    /// @param listener chooses where a broker is reached
    /// @param purpose part of the client id; null takes the name of the API
    public BrokerLinks(
            Function<BrokerRegistration, @Nullable Endpoint> listener,
            @Nullable String purpose,
            PeerClients peers,
            Supplier<MetadataImage> image) {
        this.listener = listener;
        this.purpose = purpose;
        this.peers = peers;
        this.image = image;
    }

    @Override
    public CompletableFuture<PeerResponse> send(int brokerId, short apiVersion, Message request, long timeoutMs) {
        PeerClient client = client(brokerId, request.apiKey());
        return client == null
                ? CompletableFuture.failedFuture(
                        new ApiException(Errors.BROKER_NOT_AVAILABLE, "broker " + brokerId + " is not available"))
                : client.send(apiVersion, request, timeoutMs);
    }

    /// Sends one of the nodes' own requests, as [PeerClient#call] does.
    public CompletableFuture<ByteBuffer> call(
            int brokerId, short key, MoldauVersion needed, ByteBuffer body, long timeoutMs) {
        PeerClient client = client(brokerId, key);
        return client == null
                ? CompletableFuture.failedFuture(
                        new ApiException(Errors.BROKER_NOT_AVAILABLE, "broker " + brokerId + " is not available"))
                : client.call(key, needed, body, timeoutMs);
    }

    private synchronized @Nullable PeerClient client(int brokerId, short api) {
        BrokerRegistration broker = image.get().cluster().broker(brokerId);
        Endpoint endpoint = endpointOf(broker);
        if (closed || broker == null || endpoint == null) {
            return null;
        }
        var target = new Target(brokerId, api);
        Link link = links.get(target);
        if (link != null && link.leadsTo(broker, endpoint)) {
            return link.client();
        }
        if (link != null) {
            link.client().close();
        }
        PeerClient client = peers.connect(endpoint.host(), endpoint.port(), purpose == null ? purposeOf(api) : purpose);
        links.put(target, new Link(broker.epoch(), endpoint, client));
        return client;
    }

    private static String purposeOf(short api) {
        ApiKey key = ApiKey.forId(api);
        return key == null ? "broker" : key.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Null unless the broker serves there.
    private @Nullable Endpoint endpointOf(@Nullable BrokerRegistration broker) {
        return broker == null || broker.fenced() ? null : listener.apply(broker);
    }

    @Override
    public String name() {
        return "requests to brokers";
    }

    @Override
    public synchronized void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        var changed = delta.clusterDelta().changedBrokers();
        if (changed.isEmpty()) {
            return;
        }
        links.entrySet().removeIf(entry -> {
            int id = entry.getKey().brokerId();
            if (!changed.contains(id)) {
                return false;
            }
            BrokerRegistration broker = newImage.cluster().broker(id);
            if (entry.getValue().leadsTo(broker, endpointOf(broker))) {
                return false;
            }
            entry.getValue().client().close();
            return true;
        });
    }

    /// How many connections there are.
    public synchronized int size() {
        return links.size();
    }

    @Override
    public synchronized void close() {
        closed = true;
        links.values().forEach(link -> link.client().close());
        links.clear();
    }
}
