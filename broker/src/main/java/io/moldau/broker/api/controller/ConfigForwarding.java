package io.moldau.broker.api.controller;

import io.moldau.broker.config.LogKeys;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.request.LateAnswer;
import io.moldau.broker.request.RequestContext;
import io.moldau.common.ApiError;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.ConfigurationsImage;
import io.moldau.wire.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// Passes changes of configuration on to the controller: what the two requests for that have in common. Before, it has
/// the key stores looked into that this broker would use; after, it waits until this broker's metadata shows the
/// change.
final class ConfigForwarding {

    /// The requests carry no time-out of their own.
    private static final long TIMEOUT_MS = 30_000;

    private final Forwarder forwarder;
    private final MetadataCache cache;
    private final LocalBroker local;

    ConfigForwarding(Forwarder forwarder, MetadataCache cache, LocalBroker local) {
        this.forwarder = forwarder;
        this.cache = cache;
        this.local = local;
    }

    /// One resource to change.
    ///
    /// @param form as the request has it
    /// @param next its dynamic settings after the change, from those before
    /// @param isVisible whether dynamic settings show the change
    record Part<R>(
            byte type,
            String name,
            R form,
            UnaryOperator<Map<String, String>> next,
            Predicate<Map<String, String>> isVisible) {

        ConfigResource resource() {
            return new ConfigResource(ConfigResource.Type.forCode(type), name);
        }
    }

    /// One request on its way, in its own form. Used by one thread at a time.
    interface Exchange<R> {

        RequestContext context();

        boolean validateOnly();

        /// What the controller is asked.
        Message request(List<R> resources);

        /// Notes what comes of a resource that is not passed on.
        void settle(R resource, ApiError error);

        /// Notes what the controller says.
        ///
        /// @return the resources that it has changed
        Set<ConfigResource> decided(Message answer);

        /// Gives the client all that was noted.
        void respond();

        void fail(ApiException failure);
    }

    <R> void forward(Exchange<R> exchange, List<Part<R>> parts) {
        if (local.equals(LocalBroker.ANY)) {
            passOn(exchange, withoutNewCordons(exchange, parts));
            return;
        }
        Part<R> own = parts.stream()
                .filter(part -> local.is(part.type(), part.name()))
                .findFirst()
                .orElse(null);
        if (own == null) {
            passOn(exchange, parts);
            return;
        }
        Map<String, String> now = cache.image().configs().overrides(own.resource());
        local.stores().judge(exchange.context(), now, own.next().apply(now), error -> {
            List<Part<R>> rest = new ArrayList<>(parts);
            if (error.isFailure()) {
                rest.remove(own);
                exchange.settle(own.form(), error);
            }
            passOn(exchange, rest);
        });
    }

    /// Only a broker knows its directories. A controller may lift a cordon, since the broker may be down (KIP-1066).
    private <R> List<Part<R>> withoutNewCordons(Exchange<R> exchange, List<Part<R>> parts) {
        List<Part<R>> rest = new ArrayList<>();
        for (Part<R> part : parts) {
            Map<String, String> now = cache.image().configs().overrides(part.resource());
            if (cordoned(now).containsAll(cordoned(part.next().apply(now)))) {
                rest.add(part);
            } else {
                exchange.settle(
                        part.form(),
                        new ApiError(
                                Errors.INVALID_CONFIG,
                                "A controller cannot add to cordoned.log.dirs: send the request to that broker."));
            }
        }
        return rest;
    }

    private static List<String> cordoned(Map<String, String> overrides) {
        String name = LogKeys.CORDONED_LOG_DIRS.name();
        return LogKeys.LOG_DIRS.type().parse(name, overrides.getOrDefault(name, ""));
    }

    private <R> void passOn(Exchange<R> exchange, List<Part<R>> parts) {
        if (parts.isEmpty()) {
            exchange.respond();
            return;
        }
        RequestContext context = exchange.context();
        forwarder.forward(
                context,
                exchange.request(parts.stream().map(Part::form).toList()),
                TIMEOUT_MS,
                answer -> {
                    Set<ConfigResource> changed = exchange.decided(answer);
                    cache.whenImage(
                            image -> exchange.validateOnly() || areVisible(image.configs(), parts, changed),
                            Forwarder.deadline(context, Forwarder.VISIBLE_WAIT_MS),
                            image -> LateAnswer.give(context, exchange::respond));
                },
                exchange::fail);
    }

    private static <R> boolean areVisible(
            ConfigurationsImage configs, List<Part<R>> parts, Set<ConfigResource> changed) {
        return parts.stream()
                .filter(part -> changed.contains(part.resource()))
                .allMatch(part -> part.isVisible().test(configs.overrides(part.resource())));
    }
}
