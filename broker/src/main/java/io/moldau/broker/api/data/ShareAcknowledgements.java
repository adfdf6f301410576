package io.moldau.broker.api.data;

import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.share.Acknowledgement;
import io.moldau.broker.share.SharePartition;
import io.moldau.broker.share.SharePartition.Answer;
import io.moldau.broker.share.ShareSession;
import io.moldau.broker.share.ShareSession.PartitionId;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.common.acl.AclOperation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The acknowledgements of one request, for all its partitions.
///
/// @param renewing whether the request said that it renews locks
record ShareAcknowledgements(Map<PartitionId, List<Acknowledgement>> all, boolean renewing) {

    /// Has them judged and written down.
    ///
    /// @return how each partition's ended, when the last one has; never fails
    CompletableFuture<Map<PartitionId, Answer>> carryOut(
            RequestContext context, PartitionRegistry partitions, ShareSession session) {
        var answers = new LinkedHashMap<PartitionId, CompletableFuture<Answer>>();
        all.forEach((id, batches) -> answers.put(id, acknowledge(context, partitions, session, id, batches)));
        return CompletableFuture.allOf(answers.values().toArray(new CompletableFuture<?>[0]))
                .thenApply(done -> {
                    var results = new LinkedHashMap<PartitionId, Answer>();
                    answers.forEach((id, answer) -> results.put(id, answer.join()));
                    return results;
                });
    }

    private CompletableFuture<Answer> acknowledge(
            RequestContext context,
            PartitionRegistry partitions,
            ShareSession session,
            PartitionId id,
            List<Acknowledgement> batches) {
        String malformed = Acknowledgement.malformed(batches, renewing);
        if (!malformed.isEmpty()) {
            return CompletableFuture.completedFuture(new Answer(Errors.INVALID_REQUEST, malformed));
        }
        try {
            String topic = readableTopic(context, partitions, id);
            @Nullable SharePartition share = session.entered(id);
            if (share == null) {
                partitions.online(new TopicPartition(topic, id.partition()));
                throw new ApiException(
                        Errors.UNKNOWN_TOPIC_OR_PARTITION,
                        "the member has fetched nothing of partition " + id.partition() + " in this session");
            }
            return share.acknowledge(session.key().memberId(), batches);
        } catch (ApiException e) {
            return CompletableFuture.completedFuture(new Answer(e.error(), e.getMessage()));
        }
    }

    /// @throws ApiException if there is no such topic, or the client may not read it
    static String readableTopic(RequestContext context, PartitionRegistry partitions, PartitionId id) {
        String topic = partitions.topicName(id.topicId());
        if (!context.rights().allowTopic(AclOperation.READ, topic)) {
            throw new ApiException(Errors.TOPIC_AUTHORIZATION_FAILED, "not authorized to read topic '" + topic + "'");
        }
        return topic;
    }
}
