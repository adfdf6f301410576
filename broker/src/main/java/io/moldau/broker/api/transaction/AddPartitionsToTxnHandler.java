package io.moldau.broker.api.transaction;

import io.moldau.broker.coordinator.transaction.TransactionCoordinator;
import io.moldau.broker.metadata.TopicNames;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.wire.message.AddPartitionsToTxnRequestData;
import io.moldau.wire.message.AddPartitionsToTxnResponseData;
import io.moldau.wire.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import io.moldau.wire.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import io.moldau.wire.protocol.Message;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/// AddPartitionsToTxn, versions 0 to 5: up to 3 clients ask, from 4 on brokers, for several transactions at a time and
/// perhaps only whether partitions are in one (KIP-890).
final class AddPartitionsToTxnHandler implements RequestHandler<AddPartitionsToTxnRequestData> {

    private static final short OF_BROKERS = 4;

    private final TransactionCoordinator coordinator;
    private final Supplier<MetadataImage> image;

    /// @param image the node's current metadata, to tell which topics exist
    AddPartitionsToTxnHandler(TransactionCoordinator coordinator, Supplier<MetadataImage> image) {
        this.coordinator = coordinator;
        this.image = image;
    }

    @Override
    public void handle(RequestContext context, AddPartitionsToTxnRequestData request) {
        if (context.apiVersion() >= OF_BROKERS) {
            context.rights().demandCluster(AclOperation.CLUSTER_ACTION);
        } else {
            if (!TransactionApis.mayWrite(context, request.v3AndBelowTransactionalId())) {
                throw new ApiException(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
            }
            Set<String> refused = new HashSet<>();
            request.v3AndBelowTopics().forEach(topic -> {
                // Markers in an internal topic would reach its coordinator. Offsets join by AddOffsetsToTxn.
                if (TopicNames.isInternal(topic.name())
                        || !context.rights().allowTopic(AclOperation.WRITE, topic.name())) {
                    refused.add(topic.name());
                }
            });
            if (!refused.isEmpty()) {
                // All or nothing.
                context.respond(answer(request, (topic, partition) -> error(refused, topic, partition)));
                return;
            }
        }
        coordinator.addPartitions(request, context.apiVersion(), context::respond);
    }

    private Errors error(Set<String> refused, String topic, int partition) {
        if (refused.contains(topic)) {
            return Errors.TOPIC_AUTHORIZATION_FAILED;
        }
        var known = image.get().topics().topic(topic);
        return known == null || known.partition(partition) == null
                ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                : Errors.OPERATION_NOT_ATTEMPTED;
    }

    private static AddPartitionsToTxnResponseData answer(
            AddPartitionsToTxnRequestData request, BiFunction<String, Integer, Errors> errors) {
        var response = new AddPartitionsToTxnResponseData();
        request.v3AndBelowTopics().forEach(topic -> {
            var result = new AddPartitionsToTxnTopicResult().setName(topic.name());
            response.resultsByTopicV3AndBelow().add(result);
            topic.partitions()
                    .forEach(partition -> result.resultsByPartition()
                            .add(new AddPartitionsToTxnPartitionResult()
                                    .setPartitionIndex(partition)
                                    .setPartitionErrorCode(errors.apply(topic.name(), partition)
                                            .code())));
        });
        return response;
    }

    @Override
    public Message errorResponse(RequestContext context, AddPartitionsToTxnRequestData request, ApiException failure) {
        return context.apiVersion() >= OF_BROKERS
                ? new AddPartitionsToTxnResponseData()
                        .setErrorCode(failure.error().code())
                : answer(request, (topic, partition) -> failure.error());
    }
}
