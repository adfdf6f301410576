package io.moldau.broker.api.data;

import io.moldau.broker.delayed.Deadlines.Deadline;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.broker.replica.WatermarkWait;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.broker.request.RequestTasks;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.common.acl.AclOperation;
import io.moldau.metadata.message.StoreDeletionsRequest;
import io.moldau.metadata.message.StoreDeletionsResponse;
import io.moldau.metadata.record.DeletedPrefixRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.wire.message.DeleteRecordsRequestData;
import io.moldau.wire.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import io.moldau.wire.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import io.moldau.wire.message.DeleteRecordsResponseData;
import io.moldau.wire.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import io.moldau.wire.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// DeleteRecords, versions 0 to 2 (KIP-107): moves the log start, to the high watermark where the offset is -1, and
/// answers when the logs of all replicas whose brokers are up begin there too, or REQUEST_TIMED_OUT. If another
/// replica has not confirmed the new start, it is stored in the metadata first.
///
/// The new start survives a power cut before it is answered, so the work is done by a thread that may wait for the
/// disk. The wait for followers costs no thread: it is kept with the partition.
public final class DeleteRecordsHandler implements RequestHandler<DeleteRecordsRequestData> {

    private final PartitionRegistry partitions;
    private final Executor background;
    private final DeletionStore store;

    /// @param background threads that may wait for the disk
    public DeleteRecordsHandler(PartitionRegistry partitions, Executor background, DeletionStore store) {
        this.partitions = partitions;
        this.background = background;
        this.store = store;
    }

    @Override
    public void handle(RequestContext context, DeleteRecordsRequestData request) {
        var exchange = new Exchange(context, request);
        RequestTasks.answer(
                background,
                context,
                exchange::delete,
                undecided -> context.executor().execute(() -> exchange.await(undecided)));
    }

    /// Gone from this replica, and not yet from all.
    ///
    /// @param logStart of this replica afterwards; above the offset if an earlier request went further
    private record Deleted(
            Partition partition, int leaderEpoch, long offset, long logStart, DeleteRecordsPartitionResult answer) {}

    /// One request and the answer that grows. Fields of the answer are written by the thread that decides their
    /// partition; the last of them, by the count, sends it.
    private final class Exchange {
        private final RequestContext context;
        private final DeleteRecordsRequestData request;
        private final DeleteRecordsResponseData response = new DeleteRecordsResponseData();

        /// Partitions not decided yet, and one for the loop over them.
        private final AtomicInteger open = new AtomicInteger(1);

        /// Owned by the event loop.
        private @Nullable Deadline deadline;

        private List<Deleted> awaited = List.of();
        private boolean expired;
        private @Nullable CompletableFuture<@Nullable StoreDeletionsResponse> stored;

        Exchange(RequestContext context, DeleteRecordsRequestData request) {
            this.context = context;
            this.request = request;
        }

        /// On a thread that may wait for the disk.
        List<Deleted> delete() {
            var undecided = new ArrayList<Deleted>();
            for (DeleteRecordsTopic topic : request.topics()) {
                boolean allowed = context.rights().allowTopic(AclOperation.DELETE, topic.name());
                var answers = new ArrayList<DeleteRecordsPartitionResult>();
                response.topics()
                        .add(new DeleteRecordsTopicResult()
                                .setName(topic.name())
                                .setPartitions(answers));
                for (DeleteRecordsPartition it : topic.partitions()) {
                    var answer = new DeleteRecordsPartitionResult()
                            .setPartitionIndex(it.partitionIndex())
                            .setLowWatermark(-1L);
                    answers.add(answer);
                    if (!allowed) {
                        answer.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
                        continue;
                    }
                    try {
                        Deleted deleted = delete(topic.name(), it, answer);
                        answer.setLowWatermark(deleted.partition().lowWatermark());
                        if (answer.lowWatermark() < deleted.offset()
                                || !deleted.partition().isDeletedEverywhere(deleted.offset())) {
                            undecided.add(deleted);
                        }
                    } catch (ApiException e) {
                        answer.setErrorCode(e.error().code());
                    }
                }
            }
            return undecided;
        }

        private Deleted delete(String topic, DeleteRecordsPartition it, DeleteRecordsPartitionResult answer) {
            Partition partition = partitions.online(new TopicPartition(topic, it.partitionIndex()));
            if (ProduceHandler.INTERNAL_TOPICS.contains(topic)) {
                throw new ApiException(
                        Errors.INVALID_TOPIC_EXCEPTION, topic + " is an internal topic: its records cannot be deleted");
            }
            if (!partition.settings().log().delete()) {
                throw new ApiException(
                        Errors.POLICY_VIOLATION,
                        "cleanup.policy of " + topic + " does not include delete, so its records cannot be deleted");
            }
            int leaderEpoch = partition.leaderEpoch();
            long offset = partition.deleteRecordsBefore(it.offset(), leaderEpoch);
            return new Deleted(partition, leaderEpoch, offset, Math.max(offset, partition.logStartOffset()), answer);
        }

        /// On the event loop.
        void await(List<Deleted> undecided) {
            awaited = undecided;
            var waits = new ArrayList<WatermarkWait>(undecided.size());
            for (Deleted it : undecided) {
                it.answer().setErrorCode(Errors.REQUEST_TIMED_OUT.code());
                open.incrementAndGet();
                waits.add(it.partition().whenLowWatermarkReaches(it.leaderEpoch(), it.offset(), outcome -> {
                    it.answer()
                            .setErrorCode(outcome.code())
                            .setLowWatermark(
                                    outcome == Errors.NONE
                                            ? Math.max(
                                                    it.offset(), it.partition().lowWatermark())
                                            : -1L);
                    decided();
                }));
            }
            if (!waits.isEmpty()) {
                deadline = context.deadlines()
                        .after(TimeUnit.MILLISECONDS.toNanos(request.timeoutMs()), () -> giveUp(waits));
                context.whenDisconnected(() -> giveUp(waits));
            }
            decided();
        }

        private void giveUp(List<WatermarkWait> waits) {
            expired = true;
            if (stored != null) {
                stored.complete(null);
            }
            for (WatermarkWait wait : waits) {
                if (wait.cancel()) {
                    decided();
                }
            }
        }

        private void decided() {
            if (open.decrementAndGet() == 0) {
                if (context.inExecutor()) {
                    storeUnconfirmed();
                } else {
                    context.executor().execute(this::storeUnconfirmed);
                }
            }
        }

        /// On the event loop.
        private void storeUnconfirmed() {
            List<Deleted> unconfirmed = awaited.stream()
                    .filter(it -> it.answer().errorCode() == Errors.NONE.code())
                    .filter(it -> !it.partition().isDeletedEverywhere(it.offset()))
                    .toList();
            if (unconfirmed.isEmpty()) {
                answer();
                return;
            }
            var deletions = StoreDeletionsRequest.newBuilder();
            for (Deleted it : unconfirmed) {
                deletions
                        .addPartitionsBuilder()
                        .setTopicId(MetadataRecords.id(it.partition().topicId()))
                        .setPartitionId(it.partition().topicPartition().partition())
                        .setDeleted(DeletedPrefixRecord.newBuilder()
                                .setOffset(it.logStart())
                                .setLeaderEpoch(it.leaderEpoch()));
            }
            stored = store.store(deletions.build()).handle((result, _) -> result);
            if (expired) {
                stored.complete(null);
            }
            var _ = stored.thenAcceptAsync(result -> answerStored(unconfirmed, result), context.executor());
        }

        /// @param result null if the controller has not responded
        private void answerStored(List<Deleted> unconfirmed, @Nullable StoreDeletionsResponse result) {
            for (int i = 0; i < unconfirmed.size(); i++) {
                int error = result != null && i < result.getPartitionErrorsCount()
                        ? result.getPartitionErrors(i)
                        : Errors.REQUEST_TIMED_OUT.code();
                if (error != Errors.NONE.code()) {
                    unconfirmed.get(i).answer().setErrorCode((short) error).setLowWatermark(-1L);
                }
            }
            answer();
        }

        private void answer() {
            if (deadline != null) {
                deadline.cancel();
            }
            context.respond(response);
        }
    }
}
