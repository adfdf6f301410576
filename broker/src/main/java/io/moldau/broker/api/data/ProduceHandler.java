package io.moldau.broker.api.data;

import io.moldau.broker.api.data.ProduceValidation.Verdict;
import io.moldau.broker.api.metadata.RenamedTopics;
import io.moldau.broker.delayed.Deadlines.Deadline;
import io.moldau.broker.replica.AppendCallback;
import io.moldau.broker.replica.AppendTerms;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.broker.replica.WatermarkWait;
import io.moldau.broker.request.ProducerSession;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.broker.transaction.TransactionVerification;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;
import io.moldau.log.AppendOutcome;
import io.moldau.log.MemoryGate;
import io.moldau.log.append.Rejection;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.ProduceRequestData.PartitionProduceData;
import io.moldau.wire.message.ProduceRequestData.TopicProduceData;
import io.moldau.wire.message.ProduceResponseData;
import io.moldau.wire.message.ProduceResponseData.BatchIndexAndErrorMessage;
import io.moldau.wire.message.ProduceResponseData.LeaderIdAndEpoch;
import io.moldau.wire.message.ProduceResponseData.NodeEndpoint;
import io.moldau.wire.message.ProduceResponseData.PartitionProduceResponse;
import io.moldau.wire.message.ProduceResponseData.TopicProduceResponse;
import io.moldau.wire.protocol.BufferRecords;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.protocol.RecordBytes;
import io.moldau.wire.record.Compression;
import io.moldau.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Produce, versions 3 to 13. From version 13 on topics go by id (KIP-516), from 10 on a wrong broker names the
/// right one (KIP-951), from 8 on an answer says which record is to blame (KIP-467).
///
/// The event loop that read the request validates and appends at once, unless a batch needs long decompression:
/// then it and the connection's later batches go to other threads, in order. A wait for the high watermark
/// (acks=all) or for an fsync (`flush.messages`) is kept with the partition, and the thread that ends it completes
/// the response.
public final class ProduceHandler implements RequestHandler<ProduceRequestData> {

    private static final short ACKS_ALL = -1;
    private static final short ACKS_NONE = 0;
    private static final short ACKS_LEADER = 1;

    private static final short LEADER_HINT_VERSION = 10;
    private static final short TOPIC_ID_VERSION = 13;
    private static final short ZSTD_VERSION = 7;

    private static final int COMPRESSION_BITS = 0x07;
    private static final int TRANSACTIONAL_BIT = 0x10;

    /// Topics that only this node's coordinators write to.
    static final Set<String> INTERNAL_TOPICS =
            Set.of("__consumer_offsets", "__transaction_state", "__share_group_state");

    /// By the start of the log a producer tells whether retention has removed its earlier records.
    private static final Set<Errors> TOLD_WITH_LOG_START = Set.of(
            Errors.UNKNOWN_PRODUCER_ID,
            Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
            Errors.INVALID_PRODUCER_EPOCH,
            Errors.INVALID_TIMESTAMP,
            Errors.INVALID_RECORD);

    private static final Logger LOG = LoggerFactory.getLogger(ProduceHandler.class);

    /// Of one response. A few compressed bytes can hold many invalid records.
    private static final int MOST_RECORD_ERRORS = 1000;

    private static final String ADMIN_CLIENT_ID = "__admin_client";

    private final PartitionRegistry partitions;
    private final TransactionVerification verification;

    private final ProduceValidation validation;
    private final Executor decompressors;

    /// Decompresses on the thread that handles the request, however long that takes.
    public ProduceHandler(PartitionRegistry partitions, TransactionVerification verification) {
        this(partitions, verification, Runnable::run);
    }

    /// @param decompressors threads for long decompression, which may wait for memory
    public ProduceHandler(PartitionRegistry partitions, TransactionVerification verification, Executor decompressors) {
        this.validation = new ProduceValidation(partitions.time());
        this.decompressors = decompressors;
        this.partitions = partitions;
        this.verification = verification;
    }

    @Override
    public void handle(RequestContext context, ProduceRequestData request) {
        new Exchange(context, request).run();
    }

    /// One request and the answer that grows. Fields of the answer are written by the thread that completes their
    /// partition; the last of them, by the count, sends it.
    private final class Exchange {
        private final RequestContext context;
        private final ProduceRequestData request;
        private final ProduceResponseData response = new ProduceResponseData();

        /// Only the Java producer is known to. Others would gain nothing from a rejection at a new leader, and kafkajs
        /// can lose records when it retries.
        private final boolean sendsAhead;

        /// Partitions not decided yet, and one for the loop over them.
        private final AtomicInteger open = new AtomicInteger(1);

        /// Partitions whose records are still needed, and one for the loop over them.
        private final AtomicInteger unappended = new AtomicInteger(1);

        /// Releases the frame's memory once a batch has had to wait. Set by the event loop while it counts as
        /// unappended.
        private @Nullable Runnable retainedFrame;

        /// Guarded by `waiting`.
        private int recordErrors;

        private final List<Waiting> waiting = new ArrayList<>(0);
        private @Nullable Deadline deadline;

        /// Why nothing is waited for any more; guarded by `waiting`.
        private @Nullable String ended;

        /// Owned by the event loop.
        private long transactionalProducer = RecordBatch.NO_PRODUCER_ID;

        /// A partition whose records are in the log and not yet with all in-sync replicas.
        private record Waiting(WatermarkWait ack, PartitionProduceResponse answer) {}

        Exchange(RequestContext context, ProduceRequestData request) {
            this.context = context;
            this.request = request;
            this.sendsAhead = context.software().isJava();
        }

        void run() {
            boolean mayTransact = !hasTransactionOfAnother();
            for (TopicProduceData topic : request.topicData()) {
                boolean allowed = mayTransact && mayWrite(topic);
                var answers = new ArrayList<PartitionProduceResponse>(
                        topic.partitionData().size());
                response.responses()
                        .add(new TopicProduceResponse()
                                .setName(topic.name())
                                .setTopicId(topic.topicId())
                                .setPartitionResponses(answers));
                for (PartitionProduceData data : topic.partitionData()) {
                    var answer = new PartitionProduceResponse()
                            .setIndex(data.index())
                            .setBaseOffset(-1L)
                            .setLogAppendTimeMs(-1L)
                            .setLogStartOffset(-1L);
                    answers.add(answer);
                    try {
                        if (!allowed) {
                            throw refusal(mayTransact);
                        }
                        produce(topic, data, answer);
                    } catch (ApiException e) {
                        fail(answer, e.error(), e.getMessage());
                    }
                }
            }
            if (unappended.get() > 1 && retainedFrame == null) {
                // They wait for a writer or a coordinator, and are appended even if the client disconnects.
                retainedFrame = context.retainFrame();
            }
            recordsDone();
            synchronized (waiting) {
                if (open.get() > 1) {
                    deadline =
                            context.deadlines().after(TimeUnit.MILLISECONDS.toNanos(request.timeoutMs()), this::expire);
                    context.whenDisconnected(this::giveUp);
                }
            }
            decided();
        }

        /// Whether there are records of a transaction whose id the sender may not use. Then none are taken, as in
        /// Kafka.
        private boolean hasTransactionOfAnother() {
            String id = request.transactionalId();
            return id != null
                    && hasTransactionalRecords()
                    && !context.rights().allow(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, id);
        }

        private boolean hasTransactionalRecords() {
            for (TopicProduceData topic : request.topicData()) {
                for (PartitionProduceData data : topic.partitionData()) {
                    if (data.records() instanceof BufferRecords records
                            && records.sizeInBytes() >= RecordBatch.HEADER_SIZE
                            && isTransactional(records)) {
                        return true;
                    }
                }
            }
            return false;
        }

        private boolean mayWrite(TopicProduceData topic) {
            if (context.apiVersion() < TOPIC_ID_VERSION) {
                return context.rights().allowTopic(AclOperation.WRITE, topic.name());
            }
            TopicImage known = partitions.image().topics().topic(topic.topicId());
            // An id that nobody knows is refused for that reason.
            return known == null || context.rights().allowTopic(AclOperation.WRITE, known.name());
        }

        private static ApiException refusal(boolean mayTransact) {
            return new ApiException(
                    mayTransact ? Errors.TOPIC_AUTHORIZATION_FAILED : Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        }

        private void produce(TopicProduceData topic, PartitionProduceData data, PartitionProduceResponse answer) {
            if (request.acks() < ACKS_ALL || request.acks() > ACKS_LEADER) {
                throw new ApiException(
                        Errors.INVALID_REQUIRED_ACKS, "acks is " + request.acks() + ", it can be -1, 0 or 1");
            }
            Partition partition = replicaFor(topic, data);
            String name = partition.topicPartition().topic();
            boolean internal = INTERNAL_TOPICS.contains(name);
            if (internal && !ADMIN_CLIENT_ID.equals(context.clientId())) {
                throw new ApiException(
                        Errors.INVALID_TOPIC_EXCEPTION, name + " is written by the broker itself, not by producers");
            }
            BufferRecords records = checked(data.records());
            ProducerSession session = context.producerSession();
            Verdict verdict = session.isIdle() && !internal
                    ? validation.quickly(session, partition.log(), records.buffer(), context.receivedNanos())
                    : null;
            open.incrementAndGet();
            unappended.incrementAndGet();
            if (verdict == null || verdict instanceof Verdict.Slow) {
                defer(session, partition, records, answer);
            } else {
                append(verdict, partition, records, answer);
            }
        }

        private void defer(
                ProducerSession session, Partition partition, BufferRecords records, PartitionProduceResponse answer) {
            if (retainedFrame == null) {
                // It is appended even if the client disconnects, which one with acks=0 may do at once.
                retainedFrame = context.retainFrame();
            }
            records.retain();
            session.defer(decompressors, () -> {
                try {
                    append(validateFully(session, partition, records), partition, records, answer);
                } finally {
                    records.release();
                }
            });
        }

        private Verdict validateFully(ProducerSession session, Partition partition, BufferRecords records) {
            try {
                Rejection undecodable =
                        InternalRecords.check(partition.topicPartition().topic(), records.buffer());
                return undecodable != null
                        ? new Verdict.Refused(undecodable)
                        : validation.fully(session, partition.log(), records.buffer());
            } catch (RuntimeException | LinkageError e) {
                // Such as a codec whose native library cannot be loaded. Nothing further up would send a response.
                LOG.error("Validating a batch failed partition={}", partition.topicPartition(), e);
                return new Verdict.Refused(new Rejection(
                        Errors.UNKNOWN_SERVER_ERROR,
                        "validating a batch for " + partition.topicPartition() + " failed: " + e));
            }
        }

        private void append(
                Verdict verdict, Partition partition, BufferRecords records, PartitionProduceResponse answer) {
            AppendCallback.WithEpoch then = responding(partition, answer);
            switch (verdict) {
                case Verdict.Valid _ -> append(partition, records, true, then);
                case Verdict.NoBatch _ -> append(partition, records, false, then);
                case Verdict.Recompressed(ByteBuffer batch, MemoryGate.Lease memory) ->
                    append(partition, HeapRecords.of(batch), true, (outcome, leaderEpoch) -> {
                        memory.close();
                        then.appended(outcome, leaderEpoch);
                    });
                case Verdict.Refused(Rejection rejection) -> then.appended(partition.refuse(records, rejection));
                case Verdict.Slow _ -> throw new IllegalStateException("The batch has not been validated");
            }
        }

        private void append(
                Partition partition, BufferRecords records, boolean validated, AppendCallback.WithEpoch then) {
            AppendTerms terms = AppendTerms.ofClient(request.acks() == ACKS_ALL, validated, sendsAhead);
            if (isTransactional(records)) {
                produceInTransaction(
                        partition, records, terms.with(verification.produceTerms(context.apiVersion())), then);
            } else {
                partition.appendAsLeader(records, terms, then);
            }
        }

        /// The frame need not stay reserved while the response waits for followers, who need memory to fetch.
        private void recordsDone() {
            if (unappended.decrementAndGet() > 0) {
                return;
            }
            if (retainedFrame != null) {
                retainedFrame.run();
            } else if (request.acks() != ACKS_NONE) {
                context.releaseFrame();
            }
        }

        private Partition replicaFor(TopicProduceData topic, PartitionProduceData data) {
            String name = null;
            try {
                name = context.apiVersion() >= TOPIC_ID_VERSION ? partitions.topicName(topic.topicId()) : topic.name();
                refuseIdOfRenamedTopic(topic);
                return partitions.online(new TopicPartition(name, data.index()));
            } catch (ApiException e) {
                if (data.records() instanceof BufferRecords records) {
                    partitions.refusedWithoutReplica(records.buffer(), name, topic.topicId(), data.index());
                }
                throw e;
            }
        }

        /// The producer may mean the former name. Its records would then reach the wrong topic, and its sequences
        /// would pass for those of the new name. With acks=0 it would not send them again.
        private void refuseIdOfRenamedTopic(TopicProduceData topic) {
            if (context.apiVersion() >= TOPIC_ID_VERSION
                    && request.acks() != ACKS_NONE
                    && RenamedTopics.include(topic.topicId(), partitions.image())) {
                String reason = "the topic was undeleted under another name, and takes Produce only up to version 12."
                        + " Restart the producer if it does not reconnect by itself";
                // One that has kept the versions of an earlier connection would gain nothing from another.
                if (context.wasOfferedTopicIds()) {
                    context.closeAfterResponse(reason);
                }
                throw new ApiException(Errors.UNKNOWN_TOPIC_ID, reason);
            }
        }

        /// The first batch of a transaction in the partition waits for the transaction coordinator.
        private void produceInTransaction(
                Partition partition, BufferRecords records, AppendTerms terms, AppendCallback.WithEpoch then) {
            partition.appendAsLeader(records, terms, (AppendCallback.WithEpoch) (outcome, leaderEpoch) -> {
                if (outcome instanceof AppendOutcome.Unverified) {
                    verification.append(
                            partition,
                            Objects.requireNonNull(request.transactionalId()),
                            context.apiVersion(),
                            records,
                            terms,
                            then);
                } else {
                    then.appended(outcome, leaderEpoch);
                }
            });
        }

        private static boolean isTransactional(BufferRecords records) {
            ByteBuffer buffer = records.buffer();
            return (buffer.getShort(buffer.position() + RecordBatch.ATTRIBUTES_OFFSET) & TRANSACTIONAL_BIT) != 0;
        }

        /// What depends on the version of the request rather than on the topic; the log checks the rest.
        private BufferRecords checked(@Nullable RecordBytes bytes) {
            if (!(bytes instanceof BufferRecords records) || records.sizeInBytes() == 0) {
                throw new ApiException(
                        Errors.INVALID_RECORD, "a produce request must have a record batch per partition");
            }
            if (records.sizeInBytes() < RecordBatch.HEADER_SIZE) {
                throw new ApiException(
                        Errors.CORRUPT_MESSAGE, records.sizeInBytes() + " bytes are too few for a record batch");
            }
            ByteBuffer buffer = records.buffer();
            int at = buffer.position();
            byte magic = buffer.get(at + RecordBatch.MAGIC_OFFSET);
            if (magic != RecordBatch.MAGIC_V2) {
                throw new ApiException(
                        Errors.INVALID_RECORD,
                        "record batches must have magic 2 in this version, this one has " + magic);
            }
            long size = RecordBatch.LOG_OVERHEAD + (long) buffer.getInt(at + RecordBatch.LENGTH_OFFSET);
            if (size > 0 && size < records.sizeInBytes()) {
                throw new ApiException(
                        Errors.INVALID_RECORD, "a produce request may have one record batch per partition, not more");
            }
            short attributes = buffer.getShort(at + RecordBatch.ATTRIBUTES_OFFSET);
            if (context.apiVersion() < ZSTD_VERSION && (attributes & COMPRESSION_BITS) == Compression.ZSTD.id()) {
                throw new ApiException(
                        Errors.UNSUPPORTED_COMPRESSION_TYPE,
                        "zstd needs Produce version " + ZSTD_VERSION + " or newer, this is " + context.apiVersion());
            }
            if ((attributes & TRANSACTIONAL_BIT) != 0) {
                checkProducer(buffer.getLong(at + RecordBatch.PRODUCER_ID_OFFSET));
            }
            return records;
        }

        /// One transactional producer speaks in one request.
        private void checkProducer(long producerId) {
            if (request.transactionalId() == null) {
                throw new ApiException(
                        Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                        "transactional records need the transactional id of their producer");
            }
            if (transactionalProducer != RecordBatch.NO_PRODUCER_ID && transactionalProducer != producerId) {
                throw new ApiException(
                        Errors.INVALID_PRODUCER_ID_MAPPING,
                        "transactional records of one request must have one producer id");
            }
            transactionalProducer = producerId;
        }

        private AppendCallback.WithEpoch responding(Partition partition, PartitionProduceResponse answer) {
            return (outcome, leaderEpoch) -> appended(partition, outcome, leaderEpoch, answer);
        }

        private void appended(
                Partition partition, AppendOutcome outcome, int leaderEpoch, PartitionProduceResponse answer) {
            recordsDone();
            switch (outcome) {
                case AppendOutcome.Appended it -> {
                    answer.setBaseOffset(it.baseOffset())
                            .setLogAppendTimeMs(it.logAppendTimeMs())
                            .setLogStartOffset(partition.logStartOffset());
                    acknowledge(partition, leaderEpoch, it.lastOffset(), answer);
                }
                case AppendOutcome.Duplicate it
                when FalseDuplicates.isOfFormerName(it, partition, partitions.image()) -> {
                    fail(answer, Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, FalseDuplicates.MESSAGE);
                    answer.setLogStartOffset(partition.logStartOffset());
                    decided();
                }
                case AppendOutcome.Duplicate it -> {
                    answer.setBaseOffset(it.baseOffset())
                            .setLogAppendTimeMs(it.logAppendTimeMs())
                            .setLogStartOffset(partition.logStartOffset());
                    acknowledge(partition, leaderEpoch, it.lastOffset(), answer);
                }
                case AppendOutcome.Unverified it -> {
                    fail(answer, Errors.INVALID_TXN_STATE, "the transaction was not verified with its coordinator");
                    decided();
                }
                case AppendOutcome.Rejected it -> {
                    for (AppendOutcome.RecordError record : withinLimit(it.recordErrors())) {
                        answer.recordErrors()
                                .add(new BatchIndexAndErrorMessage()
                                        .setBatchIndex(record.batchIndex())
                                        .setBatchIndexErrorMessage(record.message()));
                    }
                    // After UNKNOWN_PRODUCER_ID, a Java transaction reuses its sequences or never finishes its abort.
                    boolean javaGap = it.error() == Errors.UNKNOWN_PRODUCER_ID && sendsAhead;
                    fail(answer, javaGap ? Errors.OUT_OF_ORDER_SEQUENCE_NUMBER : it.error(), it.message());
                    if (TOLD_WITH_LOG_START.contains(it.error())) {
                        answer.setLogStartOffset(partition.logStartOffset());
                    }
                    decided();
                }
            }
        }

        private List<AppendOutcome.RecordError> withinLimit(List<AppendOutcome.RecordError> errors) {
            synchronized (waiting) {
                int named = Math.min(errors.size(), MOST_RECORD_ERRORS - recordErrors);
                recordErrors += named;
                return errors.subList(0, named);
            }
        }

        private void acknowledge(
                Partition partition, int leaderEpoch, long lastOffset, PartitionProduceResponse answer) {
            boolean all = request.acks() == ACKS_ALL;
            if (request.acks() == ACKS_NONE || (!all && !partition.awaitsFlush(lastOffset + 1))) {
                decided();
                return;
            }
            if (all && partition.highWatermarkIn(leaderEpoch) > lastOffset) {
                committed(partition, answer);
                decided();
                return;
            }
            // Under the lock, so that the wait is in the list before it can be looked for there.
            synchronized (waiting) {
                if (ended != null) {
                    fail(answer, Errors.REQUEST_TIMED_OUT, ended);
                    decided();
                    return;
                }
                WatermarkWait.Listener listener = outcome -> {
                    if (outcome != Errors.NONE) {
                        fail(
                                answer,
                                outcome,
                                all
                                        ? "leadership ended before all in-sync replicas had the records"
                                        : "the records are in the log, but could not be fsynced for flush.messages");
                    } else if (all) {
                        committed(partition, answer);
                    }
                    decided();
                };
                WatermarkWait wait = all
                        ? partition.whenHighWatermarkReaches(leaderEpoch, lastOffset + 1, listener)
                        : partition.whenFlushed(leaderEpoch, lastOffset + 1, listener);
                waiting.add(new Waiting(wait, answer));
            }
        }

        /// All in-sync replicas have the records; those may be too few by now.
        private void committed(Partition partition, PartitionProduceResponse answer) {
            if (partition.isLeader() && !partition.hasEnoughInSync()) {
                fail(
                        answer,
                        Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
                        "the records are in the log, but fewer replicas are in sync than min.insync.replicas");
            }
        }

        /// The time the client gave is over: what is not acknowledged is answered so.
        private void expire() {
            endWaits((request.acks() == ACKS_ALL
                            ? "not all in-sync replicas had the records"
                            : "the records were not fsynced")
                    + " within " + request.timeoutMs() + " ms");
        }

        private void giveUp() {
            endWaits("the connection is closing");
        }

        private void endWaits(String reason) {
            List<Waiting> left;
            synchronized (waiting) {
                ended = reason;
                left = List.copyOf(waiting);
                waiting.clear();
            }
            for (Waiting it : left) {
                if (it.ack().cancel()) {
                    fail(it.answer(), Errors.REQUEST_TIMED_OUT, reason);
                    decided();
                }
            }
        }

        private void fail(PartitionProduceResponse answer, Errors error, @Nullable String message) {
            answer.setErrorCode(error.code()).setErrorMessage(message).setBaseOffset(-1L);
        }

        private void decided() {
            if (open.decrementAndGet() > 0) {
                return;
            }
            if (deadline != null && !context.inExecutor()) {
                context.executor().execute(this::answer);
            } else {
                answer();
            }
        }

        private void answer() {
            if (deadline != null) {
                deadline.cancel();
            }
            if (request.acks() == ACKS_NONE) {
                answerNothing();
                return;
            }
            partitions.produceLatency().responded(context.receivedNanos());
            if (context.apiVersion() >= LEADER_HINT_VERSION) {
                addLeaderHints();
            }
            context.respond(response);
        }

        /// With acks=0 a closed connection is the only way to say that something went wrong: the client then asks
        /// for new metadata.
        private void answerNothing() {
            for (TopicProduceResponse topic : response.responses()) {
                for (PartitionProduceResponse it : topic.partitionResponses()) {
                    if (it.errorCode() != Errors.NONE.code()) {
                        context.disconnect("Produce with acks=0 failed with " + Errors.forCode(it.errorCode()) + ": "
                                + it.errorMessage());
                        return;
                    }
                }
            }
            context.respondNothing();
        }

        private void addLeaderHints() {
            LeaderHints hints = null;
            for (TopicProduceResponse topic : response.responses()) {
                for (PartitionProduceResponse it : topic.partitionResponses()) {
                    if (it.errorCode() != Errors.NOT_LEADER_OR_FOLLOWER.code()) {
                        continue;
                    }
                    PartitionRegistration registration = context.apiVersion() >= TOPIC_ID_VERSION
                            ? partitions.image().topics().partition(topic.topicId(), it.index())
                            : partitions.registration(new TopicPartition(topic.name(), it.index()));
                    if (registration == null) {
                        continue;
                    }
                    it.setCurrentLeader(new LeaderIdAndEpoch()
                            .setLeaderId(registration.leader())
                            .setLeaderEpoch(registration.leaderEpoch()));
                    if (hints == null) {
                        hints = new LeaderHints(partitions.image(), context.listenerName());
                    }
                    hints.add(registration.leader());
                }
            }
            if (hints != null) {
                for (LeaderHints.Node node : hints.nodes()) {
                    response.nodeEndpoints()
                            .add(new NodeEndpoint()
                                    .setNodeId(node.id())
                                    .setHost(node.host())
                                    .setPort(node.port())
                                    .setRack(node.rack()));
                }
            }
        }
    }
}
