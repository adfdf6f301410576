package io.moldau.broker.api.controller;

import io.moldau.broker.api.controller.ConfigChanges.Change;
import io.moldau.broker.api.controller.ConfigChanges.Resource;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.ApiError;
import io.moldau.common.ApiException;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.wire.message.AlterConfigsRequestData;
import io.moldau.wire.message.AlterConfigsRequestData.AlterConfigsResource;
import io.moldau.wire.message.AlterConfigsResponseData;
import io.moldau.wire.message.AlterConfigsResponseData.AlterConfigsResourceResponse;
import io.moldau.wire.protocol.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// AlterConfigs, versions 0 to 2: replaces all settings of a resource. Older than IncrementalAlterConfigs, and still
/// what many libraries send.
public final class AlterConfigsHandler implements RequestHandler<AlterConfigsRequestData> {

    private final ConfigForwarding forwarding;
    private final LocalBroker local;

    public AlterConfigsHandler(Forwarder forwarder, MetadataCache cache, LocalBroker local) {
        this.forwarding = new ConfigForwarding(forwarder, cache, local);
        this.local = local;
    }

    @Override
    public void handle(RequestContext context, AlterConfigsRequestData request) {
        List<AlterConfigsResource> resources = request.resources();
        Map<Integer, ApiError> refused = ConfigChanges.refused(
                resources.stream().map(AlterConfigsHandler::changes).toList(), local);
        List<ConfigForwarding.Part<AlterConfigsResource>> passedOn = new ArrayList<>();
        var changing = new Changing(context, request);
        for (int i = 0; i < resources.size(); i++) {
            AlterConfigsResource resource = resources.get(i);
            ApiError error = refused.get(i);
            if (error == null) {
                error = resource.resourceType() == ConfigResource.Type.BROKER_LOGGER.code()
                        ? LoggerChanges.ONE_BY_ONE
                        : ConfigChanges.refusal(context.rights(), changes(resource));
            }
            if (error.isFailure()) {
                changing.settle(resource, error);
                continue;
            }
            Map<String, String> settings = settings(resource);
            passedOn.add(new ConfigForwarding.Part<>(
                    resource.resourceType(), resource.resourceName(), resource, now -> settings, settings::equals));
        }
        forwarding.forward(changing, passedOn);
    }

    private final class Changing implements ConfigForwarding.Exchange<AlterConfigsResource> {
        private final RequestContext context;
        private final AlterConfigsRequestData asked;
        private final List<AlterConfigsResourceResponse> responses = new ArrayList<>();

        Changing(RequestContext context, AlterConfigsRequestData asked) {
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
            return new AlterConfigsRequestData().setResources(resources).setValidateOnly(asked.validateOnly());
        }

        @Override
        public void settle(AlterConfigsResource resource, ApiError error) {
            responses.add(result(resource, error));
        }

        @Override
        public Set<ConfigResource> decided(Message answer) {
            List<AlterConfigsResourceResponse> decided =
                    answer instanceof AlterConfigsResponseData data ? data.responses() : List.of();
            responses.addAll(decided);
            return decided.stream()
                    .filter(response -> response.errorCode() == 0)
                    .map(response -> new ConfigResource(
                            ConfigResource.Type.forCode(response.resourceType()), response.resourceName()))
                    .collect(Collectors.toSet());
        }

        @Override
        public void respond() {
            context.respond(new AlterConfigsResponseData().setResponses(responses));
        }

        @Override
        public void fail(ApiException failure) {
            context.respond(errorResponse(context, asked, failure));
        }
    }

    /// What the resource will have, and nothing else.
    private static Map<String, String> settings(AlterConfigsResource resource) {
        Map<String, String> settings = new HashMap<>();
        resource.configs().forEach(config -> {
            String value = config.value();
            if (value != null) {
                settings.put(config.name(), value);
            }
        });
        return settings;
    }

    private static Resource changes(AlterConfigsResource resource) {
        return new Resource(
                resource.resourceType(),
                resource.resourceName(),
                resource.configs().stream()
                        .map(config -> new Change(config.name(), config.value(), false))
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
    public Message errorResponse(RequestContext context, AlterConfigsRequestData request, ApiException failure) {
        return new AlterConfigsResponseData()
                .setResponses(request.resources().stream()
                        .map(resource -> result(resource, failure.toApiError()))
                        .toList());
    }
}
