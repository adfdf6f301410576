package io.moldau.broker.api.metadata;

import io.moldau.broker.config.ConfigResolver;
import io.moldau.broker.config.ConfigSource;
import io.moldau.broker.config.DescribedConfig;
import io.moldau.broker.config.LogLevels;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.TopicNames;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.broker.request.Rights;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.wire.message.DescribeConfigsRequestData;
import io.moldau.wire.message.DescribeConfigsRequestData.DescribeConfigsResource;
import io.moldau.wire.message.DescribeConfigsResponseData;
import io.moldau.wire.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import io.moldau.wire.message.DescribeConfigsResponseData.DescribeConfigsResult;
import io.moldau.wire.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import io.moldau.wire.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// DescribeConfigs, versions 1 to 4: settings with their values, where those come from, and what they are for.
///
/// v1 added sources and synonyms (KIP-226), v3 types and documentation (KIP-569).
public final class DescribeConfigsHandler implements RequestHandler<DescribeConfigsRequestData> {

    /// A string of the protocol has at most 32,767 bytes.
    private static final int MAX_HAZARD_CHARS = 10_000;

    private final int localId;
    private final MetadataCache cache;
    private final ConfigResolver resolver;
    private final LogLevels levels;
    private final Hazards hazards;

    public DescribeConfigsHandler(int localId, MetadataCache cache, ConfigResolver resolver, LogLevels levels) {
        this(localId, cache, resolver, levels, new Hazards());
    }

    public DescribeConfigsHandler(
            int localId, MetadataCache cache, ConfigResolver resolver, LogLevels levels, Hazards hazards) {
        this.hazards = hazards;
        this.localId = localId;
        this.cache = cache;
        this.resolver = resolver;
        this.levels = levels;
    }

    @Override
    public void handle(RequestContext context, DescribeConfigsRequestData request) {
        MetadataImage image = cache.image();
        List<DescribeConfigsResult> results = new ArrayList<>();
        for (DescribeConfigsResource resource : request.resources()) {
            results.add(result(context.rights(), resource, request, image));
        }
        context.respond(new DescribeConfigsResponseData().setResults(results));
    }

    @Override
    public Message errorResponse(RequestContext context, DescribeConfigsRequestData request, ApiException failure) {
        return new DescribeConfigsResponseData()
                .setResults(request.resources().stream()
                        .map(resource -> new DescribeConfigsResult()
                                .setResourceType(resource.resourceType())
                                .setResourceName(resource.resourceName())
                                .setErrorCode(failure.error().code())
                                .setErrorMessage(failure.getMessage()))
                        .toList());
    }

    private DescribeConfigsResult result(
            Rights rights, DescribeConfigsResource resource, DescribeConfigsRequestData request, MetadataImage image) {
        DescribeConfigsResult result = new DescribeConfigsResult()
                .setResourceType(resource.resourceType())
                .setResourceName(resource.resourceName());
        List<DescribeConfigsResourceResult> configs = new ArrayList<>();
        try {
            ConfigRights.demand(
                    rights, AclOperation.DESCRIBE_CONFIGS, resource.resourceType(), resource.resourceName());
            List<String> keys = resource.configurationKeys();
            if (resource.resourceType() == ConfigResource.Type.BROKER_LOGGER.code()) {
                return result.setErrorMessage(null).setConfigs(loggers(resource.resourceName(), keys));
            }
            for (DescribedConfig config : described(resource, image)) {
                if (keys == null || keys.contains(config.key().name())) {
                    configs.add(config(config, request));
                }
            }
            if (resource.resourceType() == ConfigResource.Type.BROKER.code()
                    && !resource.resourceName().isEmpty()) {
                addHazards(configs, keys);
            }
        } catch (ApiException e) {
            return result.setErrorCode(e.error().code()).setErrorMessage(e.getMessage());
        }
        return result.setErrorMessage(null).setConfigs(configs);
    }

    private List<DescribedConfig> described(DescribeConfigsResource resource, MetadataImage image) {
        if (!ConfigResource.Type.exists(resource.resourceType())) {
            throw new ApiException(
                    Errors.INVALID_REQUEST,
                    "The resource type " + resource.resourceType()
                            + " has no configuration. Valid values are 2 (topic), 4 (broker), 8 (broker logger), 16"
                            + " (client metrics), 32 (group).");
        }
        String name = resource.resourceName();
        return switch (ConfigResource.Type.forCode(resource.resourceType())) {
            case TOPIC -> {
                String reason = TopicNames.reasonAgainst(name);
                if (!reason.isEmpty()) {
                    throw new ApiException(Errors.INVALID_TOPIC_EXCEPTION, reason);
                }
                if (image.topics().topic(name) == null) {
                    throw new ApiException(
                            Errors.UNKNOWN_TOPIC_OR_PARTITION,
                            "There is no topic '" + name + "'. Check the name, or create it.");
                }
                yield resolver.describeTopic(name, image.configs());
            }
            case BROKER -> {
                if (name.isEmpty()) {
                    yield resolver.describeBrokerDefault(image.configs());
                }
                BrokerResources.checkLocal(name, localId, true);
                yield resolver.describeBroker(image.configs());
            }
            case BROKER_LOGGER -> List.of();
            case CLIENT_METRICS -> {
                if (name.isEmpty()) {
                    throw new ApiException(
                            Errors.INVALID_REQUEST, "Name the subscription: client metrics have no default resource.");
                }
                yield resolver.describeClientMetrics(name, image.configs());
            }
            case GROUP -> {
                if (name.isEmpty()) {
                    throw new ApiException(Errors.INVALID_REQUEST, "Name the group: groups have no default resource.");
                }
                yield resolver.describeGroup(name, image.configs());
            }
        };
    }

    /// As defaults, which tools that copy or compare settings leave alone.
    private void addHazards(List<DescribeConfigsResourceResult> configs, @Nullable List<String> keys) {
        int number = 0;
        for (Hazards.Raised hazard : hazards.all()) {
            number++;
            String name = Hazard.SETTING_PREFIX + hazard.kind().label() + "." + number;
            if (keys == null || keys.contains(name)) {
                configs.add(new DescribeConfigsResourceResult()
                        .setName(name)
                        .setValue(hazard.text()
                                .substring(0, Math.min(hazard.text().length(), MAX_HAZARD_CHARS)))
                        .setReadOnly(true)
                        .setConfigSource(ConfigSource.DEFAULT_CONFIG.code()));
            }
        }
    }

    /// The levels in effect, in the place of settings (KIP-412).
    private List<DescribeConfigsResourceResult> loggers(String node, @Nullable List<String> names) {
        BrokerResources.checkLocal(node, localId, false);
        List<DescribeConfigsResourceResult> loggers = new ArrayList<>();
        levels.inEffect().forEach((name, level) -> {
            if (names == null || names.contains(name)) {
                loggers.add(new DescribeConfigsResourceResult()
                        .setName(name)
                        .setValue(level)
                        .setConfigSource(ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG.code()));
            }
        });
        return loggers;
    }

    private static DescribeConfigsResourceResult config(DescribedConfig config, DescribeConfigsRequestData request) {
        List<DescribeConfigsSynonym> synonyms = new ArrayList<>();
        if (request.includeSynonyms()) {
            for (DescribedConfig.Synonym synonym : config.synonyms()) {
                synonyms.add(new DescribeConfigsSynonym()
                        .setName(synonym.name())
                        .setValue(synonym.value())
                        .setSource(synonym.source().code()));
            }
        }
        return new DescribeConfigsResourceResult()
                .setName(config.key().name())
                .setValue(config.value())
                .setReadOnly(config.readOnly())
                .setConfigSource(config.source().code())
                .setIsSensitive(config.key().isSensitive())
                .setSynonyms(synonyms)
                .setConfigType(config.key().type().kind().code())
                .setDocumentation(request.includeDocumentation() ? config.key().documentation() : null);
    }
}
