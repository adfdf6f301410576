package io.moldau.broker.peer;

import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.Message;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/// [BrokerRequests] over the inter-broker listener ([BrokerLinks]). Thread-safe.
public final class PeerBrokerRequests implements BrokerRequests, MetadataPublisher, AutoCloseable {

    /// What this broker answers to itself.
    @FunctionalInterface
    public interface Local<Q extends Message> {

        /// @param reply called once, on any thread
        void serve(Q request, short apiVersion, Consumer<? super Message> reply);
    }

    private final int localId;
    private final BrokerLinks links;
    private final IntConsumer onFailure;
    private final Map<Short, Local<Message>> locals = new ConcurrentHashMap<>();

    /// @param listener name of the inter-broker listener
    /// @param onFailure gets each broker that has not responded to a request
    public PeerBrokerRequests(
            int localId, String listener, PeerClients peers, Supplier<MetadataImage> image, IntConsumer onFailure) {
        this.localId = localId;
        this.onFailure = onFailure;
        this.links = new BrokerLinks(broker -> broker.listener(listener), null, peers, image);
    }

    /// Who answers the requests this broker makes of itself. To be told before the first of them.
    public <Q extends Message> PeerBrokerRequests local(ApiKey api, Class<Q> type, Local<Q> function) {
        locals.put(api.id(), (request, version, reply) -> function.serve(type.cast(request), version, reply));
        return this;
    }

    @Override
    public <R extends Message> CompletableFuture<R> send(
            int brokerId, short apiVersion, Message request, Class<R> response, long timeoutMs) {
        if (brokerId == localId) {
            return ask(request, apiVersion, response);
        }
        CompletableFuture<PeerResponse> sent = links.send(brokerId, apiVersion, request, timeoutMs);
        return sent.whenComplete((_, failure) -> {
                    if (failure != null) {
                        onFailure.accept(brokerId);
                    }
                })
                .thenApply(answer -> {
                    try (answer) {
                        return answer.as(response);
                    }
                });
    }

    private <R extends Message> CompletableFuture<R> ask(Message request, short apiVersion, Class<R> response) {
        Local<Message> local = locals.get(request.apiKey());
        if (local == null) {
            throw new IllegalArgumentException("no local handler for " + request.getClass());
        }
        var answer = new CompletableFuture<R>();
        local.serve(request, apiVersion, message -> answer.complete(response.cast(message)));
        return answer;
    }

    /// The same connections, on which requests to this broker go over the network too.
    public BrokerConnections connections() {
        return links;
    }

    @Override
    public String name() {
        return links.name();
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        links.onMetadataUpdate(delta, newImage, manifest);
    }

    /// How many connections there are.
    public int size() {
        return links.size();
    }

    @Override
    public void close() {
        links.close();
    }
}
