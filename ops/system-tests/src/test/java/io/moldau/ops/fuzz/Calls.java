package io.moldau.ops.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Errors;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.ops.client.RawClient;
import io.moldau.wire.message.AlterConfigsRequestData;
import io.moldau.wire.message.AlterConfigsResponseData;
import io.moldau.wire.message.CreateTopicsRequestData;
import io.moldau.wire.message.CreateTopicsResponseData;
import io.moldau.wire.message.DescribeConfigsRequestData;
import io.moldau.wire.message.DescribeConfigsResponseData;
import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.message.FetchResponseData;
import io.moldau.wire.message.IncrementalAlterConfigsRequestData;
import io.moldau.wire.message.IncrementalAlterConfigsResponseData;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.ProduceResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Ordinary requests, each about partition 0 of its topics.
final class Calls {

    /// The last versions that name topics.
    private static final short PRODUCE_VERSION = 12;
    private static final short FETCH_VERSION = 12;

    private Calls() {}

    /// @return the topics that were created
    static List<String> create(RawClient client, Map<String, Map<String, String>> topics) throws IOException {
        var request = new CreateTopicsRequestData().setTimeoutMs(15_000);
        topics.forEach((name, settings) -> {
            var topic = new CreateTopicsRequestData.CreatableTopic()
                    .setName(name)
                    .setNumPartitions(1)
                    .setReplicationFactor((short) 1);
            settings.forEach((key, value) -> topic.configs()
                    .add(new CreateTopicsRequestData.CreatableTopicConfig()
                            .setName(key)
                            .setValue(value)));
            request.topics().add(topic);
        });
        return client.call(ApiKey.CREATE_TOPICS, request, CreateTopicsResponseData.class).topics().stream()
                .filter(topic -> topic.errorCode() == 0)
                .map(topic -> topic.name())
                .toList();
    }

    /// @return the error of the first topic
    static Errors produce(RawClient client, List<String> topics) throws IOException {
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(10_000);
        for (String topic : topics) {
            var batch = new BatchBuilder()
                    .append(System.currentTimeMillis(), new byte[1], new byte[20])
                    .build();
            request.topicData()
                    .add(new ProduceRequestData.TopicProduceData()
                            .setName(topic)
                            .setPartitionData(List.of(
                                    new ProduceRequestData.PartitionProduceData().setRecords(HeapRecords.of(batch)))));
        }
        return Errors.forCode(client.call(ApiKey.PRODUCE, PRODUCE_VERSION, request, ProduceResponseData.class)
                .responses()
                .getFirst()
                .partitionResponses()
                .getFirst()
                .errorCode());
    }

    /// @return what the first topic has from offset 0
    static FetchResponseData.PartitionData fetch(RawClient client, List<String> topics) throws IOException {
        var request = new FetchRequestData().setMaxBytes(1 << 20);
        topics.forEach(topic -> request.topics()
                .add(new FetchRequestData.FetchTopic()
                        .setTopic(topic)
                        .setPartitions(List.of(new FetchRequestData.FetchPartition().setPartitionMaxBytes(1 << 20)))));
        return client.call(ApiKey.FETCH, FETCH_VERSION, request, FetchResponseData.class)
                .responses()
                .getFirst()
                .partitions()
                .getFirst();
    }

    static Errors set(RawClient client, ConfigResource resource, String key, String value) throws IOException {
        return alter(client, resource, key, value, false);
    }

    static boolean accepts(RawClient client, ConfigResource resource, String key, String value) throws IOException {
        return alter(client, resource, key, value, true) == Errors.NONE;
    }

    private static Errors alter(
            RawClient client, ConfigResource resource, String key, String value, boolean validateOnly)
            throws IOException {
        var request = new IncrementalAlterConfigsRequestData()
                .setValidateOnly(validateOnly)
                .setResources(List.of(new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                        .setResourceType(resource.type().code())
                        .setResourceName(resource.name())
                        .setConfigs(List.of(new IncrementalAlterConfigsRequestData.AlterableConfig()
                                .setName(key)
                                .setValue(value)))));
        return Errors.forCode(
                client.call(ApiKey.INCREMENTAL_ALTER_CONFIGS, request, IncrementalAlterConfigsResponseData.class)
                        .responses()
                        .getFirst()
                        .errorCode());
    }

    /// Replaces all overrides of the resource.
    static Errors replace(RawClient client, ConfigResource resource, Map<String, String> overrides) throws IOException {
        var altered = new AlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(resource.type().code())
                .setResourceName(resource.name());
        overrides.forEach((key, value) -> altered.configs()
                .add(new AlterConfigsRequestData.AlterableConfig().setName(key).setValue(value)));
        return Errors.forCode(client.call(
                        ApiKey.ALTER_CONFIGS,
                        new AlterConfigsRequestData().setResources(List.of(altered)),
                        AlterConfigsResponseData.class)
                .responses()
                .getFirst()
                .errorCode());
    }

    /// @return the keys that are read-only
    static Set<String> describe(RawClient client, ConfigResource resource) throws IOException {
        var request = new DescribeConfigsRequestData()
                .setIncludeSynonyms(true)
                .setResources(List.of(new DescribeConfigsRequestData.DescribeConfigsResource()
                        .setResourceType(resource.type().code())
                        .setResourceName(resource.name())
                        .setConfigurationKeys(null)));
        var result = client.call(ApiKey.DESCRIBE_CONFIGS, request, DescribeConfigsResponseData.class)
                .results()
                .getFirst();
        assertThat(result.errorCode()).as("describing " + resource).isZero();
        return result.configs().stream()
                .filter(config -> config.readOnly())
                .map(config -> config.name())
                .collect(Collectors.toSet());
    }
}
