package io.moldau.broker.api.controller;

import io.moldau.broker.api.controller.ConfigChanges.Change;
import io.moldau.broker.api.controller.ConfigChanges.Resource;
import io.moldau.broker.config.LogKeys;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.ApiError;
import io.moldau.common.ApiException;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.wire.message.IncrementalAlterConfigsRequestData;
import io.moldau.wire.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import io.moldau.wire.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import io.moldau.wire.message.IncrementalAlterConfigsResponseData;
import io.moldau.wire.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import io.moldau.wire.protocol.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// IncrementalAlterConfigs, versions 0 and 1: sets, removes, and extends single settings (KIP-339).
public final class IncrementalAlterConfigsHandler implements RequestHandler<IncrementalAlterConfigsRequestData> {

    private static final byte SET = 0;
    private static final byte DELETE = 1;
    private static final byte APPEND = 2;
    private static final byte SUBTRACT = 3;

    private final ConfigForwarding forwarding;
    private final LocalBroker local;
    private final LoggerChanges loggers;

    public IncrementalAlterConfigsHandler(
            Forwarder forwarder, MetadataCache cache, LocalBroker local, LoggerChanges loggers) {
        this.forwarding = new ConfigForwarding(forwarder, cache, local);
        this.local = local;
        this.loggers = loggers;
    }

    @Override
    public void handle(RequestContext context, IncrementalAlterConfigsRequestData request) {
        List<AlterConfigsResource> resources = request.resources();
        Map<Integer, ApiError> refused = ConfigChanges.refused(
                resources.stream().map(IncrementalAlterConfigsHandler::changes).toList(), local);
        List<ConfigForwarding.Part<AlterConfigsResource>> passedOn = new ArrayList<>();
        var changing = new Changing(context, request);
        for (int i = 0; i < resources.size(); i++) {
            AlterConfigsResource resource = resources.get(i);
            ApiError error = refused.get(i);
            if (error == null) {
                error = ConfigChanges.refusal(context.rights(), changes(resource));
            }
            if (error.isFailure()) {
                changing.settle(resource, error);
            } else if (resource.resourceType() == ConfigResource.Type.BROKER_LOGGER.code()) {
                changing.settle(resource, loggers.change(resource, request.validateOnly()));
            } else if (resource.configs().isEmpty()) {
                changing.settle(resource, ApiError.NONE);
            } else {
                passedOn.add(new ConfigForwarding.Part<>(
                        resource.resourceType(),
                        resource.resourceName(),
                        resource,
                        now -> changed(now, resource.configs()),
                        overrides -> isVisible(overrides, resource.configs())));
            }
        }
        forwarding.forward(changing, passedOn);
    }

    private final class Changing implements ConfigForwarding.Exchange<AlterConfigsResource> {
        private final RequestContext context;
        private final IncrementalAlterConfigsRequestData asked;
        private final List<AlterConfigsResourceResponse> responses = new ArrayList<>();

        Changing(RequestContext context, IncrementalAlterConfigsRequestData asked) {
            this.context = context;
            this.asked = asked;
        }

        @Override
        public RequestContext context() {
            return context;
        }

        @Override
        public boolean validateOnly() {
            return asked.validateOnly();
        }

        @Override
        public Message request(List<AlterConfigsResource> resources) {
            return new IncrementalAlterConfigsRequestData()
                    .setResources(resources)
                    .setValidateOnly(asked.validateOnly());
        }

        @Override
        public void settle(AlterConfigsResource resource, ApiError error) {
            responses.add(result(resource, error));
        }

        @Override
        public Set<ConfigResource> decided(Message answer) {
            List<AlterConfigsResourceResponse> decided =
                    answer instanceof IncrementalAlterConfigsResponseData data ? data.responses() : List.of();
            responses.addAll(decided);
            return decided.stream()
                    .filter(response -> response.errorCode() == 0)
                    .map(response -> new ConfigResource(
                            ConfigResource.Type.forCode(response.resourceType()), response.resourceName()))
                    .collect(Collectors.toSet());
        }

        @Override
        public void respond() {
            context.respond(new IncrementalAlterConfigsResponseData().setResponses(responses));
        }

        @Override
        public void fail(ApiException failure) {
            context.respond(errorResponse(context, asked, failure));
        }
    }

    /// As far as it is checked before the controller: of the changes to lists, only new cordons.
    private static Map<String, String> changed(Map<String, String> now, List<AlterableConfig> changes) {
        Map<String, String> next = new HashMap<>(now);
        for (AlterableConfig change : changes) {
            String value = change.value();
            if (change.configOperation() == DELETE) {
                next.remove(change.name());
            } else if (change.configOperation() == SET && value != null) {
                next.put(change.name(), value);
            } else if (change.configOperation() == APPEND
                    && value != null
                    && change.name().equals(LogKeys.CORDONED_LOG_DIRS.name())) {
                next.merge(change.name(), value, (before, more) -> before + "," + more);
            }
        }
        return next;
    }

    private static boolean isVisible(Map<String, String> overrides, List<AlterableConfig> changes) {
        return changes.stream().allMatch(change -> {
            String now = overrides.get(change.name());
            return switch (change.configOperation()) {
                case SET -> now != null && now.equals(change.value());
                case DELETE -> now == null;
                case APPEND -> now != null && elements(now).containsAll(elements(change.value()));
                case SUBTRACT -> now != null && Collections.disjoint(elements(now), elements(change.value()));
                default -> true;
            };
        });
    }

    private static List<String> elements(@Nullable String list) {
        return list == null
                ? List.of()
                : Arrays.stream(list.split(",", -1)).map(String::strip).toList();
    }

    private static Resource changes(AlterConfigsResource resource) {
        return new Resource(
                resource.resourceType(),
                resource.resourceName(),
                resource.configs().stream()
                        .map(config -> new Change(
                                config.name(),
                                config.value(),
                                config.configOperation() == DELETE || config.configOperation() == SUBTRACT))
                        .toList());
    }

    private static AlterConfigsResourceResponse result(AlterConfigsResource resource, ApiError error) {
        return new AlterConfigsResourceResponse()
                .setResourceType(resource.resourceType())
                .setResourceName(resource.resourceName())
                .setErrorCode(error.code())
                .setErrorMessage(error.message());
    }

    @Override
    public Message errorResponse(
            RequestContext context, IncrementalAlterConfigsRequestData request, ApiException failure) {
        return new IncrementalAlterConfigsResponseData()
                .setResponses(request.resources().stream()
                        .map(resource -> result(resource, failure.toApiError()))
                        .toList());
    }
}
