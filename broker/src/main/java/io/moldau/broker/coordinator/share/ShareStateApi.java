package io.moldau.broker.coordinator.share;

import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import io.moldau.broker.coordinator.runtime.Reply;
import io.moldau.common.ApiError;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.wire.message.DeleteShareGroupStateRequestData;
import io.moldau.wire.message.DeleteShareGroupStateResponseData;
import io.moldau.wire.message.InitializeShareGroupStateRequestData;
import io.moldau.wire.message.InitializeShareGroupStateResponseData;
import io.moldau.wire.message.ReadShareGroupStateRequestData;
import io.moldau.wire.message.ReadShareGroupStateResponseData;
import io.moldau.wire.message.ReadShareGroupStateSummaryRequestData;
import io.moldau.wire.message.ReadShareGroupStateSummaryResponseData;
import io.moldau.wire.message.WriteShareGroupStateRequestData;
import io.moldau.wire.message.WriteShareGroupStateResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.Message;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/// The requests that share coordinators serve. Each names a group and partitions by their topics, and is
/// answered for each partition on its own; so here a request is a list of rows, and an answer too.
///
/// Immutable.
///
/// @param <Q> the request
/// @param <P> what it says of a partition
/// @param <R> the response
/// @param <A> what that says of a partition
public final class ShareStateApi<Q extends Message, P, R extends Message, A> {

    /// What is said of one partition.
    record Row<T>(Uuid topicId, int partition, T data) {}

    /// How the shard decides about one partition.
    @FunctionalInterface
    interface Operation<P, A> {
        CoordinatorResult run(ShareStateShard shard, SharePartitionKey key, P question, Reply<A> reply, long nowMs);
    }

    public static final ShareStateApi<
                    InitializeShareGroupStateRequestData,
                    InitializeShareGroupStateRequestData.PartitionData,
                    InitializeShareGroupStateResponseData,
                    InitializeShareGroupStateResponseData.PartitionResult>
            INITIALIZE = new ShareStateApi<>(
                    ApiKey.INITIALIZE_SHARE_GROUP_STATE,
                    InitializeShareGroupStateRequestData.class,
                    InitializeShareGroupStateResponseData.class,
                    InitializeShareGroupStateRequestData::groupId,
                    request -> rows(
                            request.topics(),
                            InitializeShareGroupStateRequestData.InitializeStateData::topicId,
                            InitializeShareGroupStateRequestData.InitializeStateData::partitions,
                            InitializeShareGroupStateRequestData.PartitionData::partition),
                    (group, rows) -> new InitializeShareGroupStateRequestData()
                            .setGroupId(group)
                            .setTopics(topics(
                                    rows,
                                    (id, partitions) -> new InitializeShareGroupStateRequestData.InitializeStateData()
                                            .setTopicId(id)
                                            .setPartitions(partitions))),
                    response -> rows(
                            response.results(),
                            InitializeShareGroupStateResponseData.InitializeStateResult::topicId,
                            InitializeShareGroupStateResponseData.InitializeStateResult::partitions,
                            InitializeShareGroupStateResponseData.PartitionResult::partition),
                    rows -> new InitializeShareGroupStateResponseData()
                            .setResults(topics(
                                    rows,
                                    (id, partitions) ->
                                            new InitializeShareGroupStateResponseData.InitializeStateResult()
                                                    .setTopicId(id)
                                                    .setPartitions(partitions))),
                    InitializeShareGroupStateResponseData.PartitionResult::errorCode,
                    (partition, error) -> new InitializeShareGroupStateResponseData.PartitionResult()
                            .setPartition(partition)
                            .setErrorCode(error.code())
                            .setErrorMessage(error.message()),
                    ShareStateShard::initialize);

    public static final ShareStateApi<
                    ReadShareGroupStateRequestData,
                    ReadShareGroupStateRequestData.PartitionData,
                    ReadShareGroupStateResponseData,
                    ReadShareGroupStateResponseData.PartitionResult>
            READ = new ShareStateApi<>(
                    ApiKey.READ_SHARE_GROUP_STATE,
                    ReadShareGroupStateRequestData.class,
                    ReadShareGroupStateResponseData.class,
                    ReadShareGroupStateRequestData::groupId,
                    request -> rows(
                            request.topics(),
                            ReadShareGroupStateRequestData.ReadStateData::topicId,
                            ReadShareGroupStateRequestData.ReadStateData::partitions,
                            ReadShareGroupStateRequestData.PartitionData::partition),
                    (group, rows) -> new ReadShareGroupStateRequestData()
                            .setGroupId(group)
                            .setTopics(topics(
                                    rows,
                                    (id, partitions) -> new ReadShareGroupStateRequestData.ReadStateData()
                                            .setTopicId(id)
                                            .setPartitions(partitions))),
                    response -> rows(
                            response.results(),
                            ReadShareGroupStateResponseData.ReadStateResult::topicId,
                            ReadShareGroupStateResponseData.ReadStateResult::partitions,
                            ReadShareGroupStateResponseData.PartitionResult::partition),
                    rows -> new ReadShareGroupStateResponseData()
                            .setResults(topics(
                                    rows,
                                    (id, partitions) -> new ReadShareGroupStateResponseData.ReadStateResult()
                                            .setTopicId(id)
                                            .setPartitions(partitions))),
                    ReadShareGroupStateResponseData.PartitionResult::errorCode,
                    (partition, error) -> new ReadShareGroupStateResponseData.PartitionResult()
                            .setPartition(partition)
                            .setErrorCode(error.code())
                            .setErrorMessage(error.message()),
                    ShareStateShard::read);

    public static final ShareStateApi<
                    WriteShareGroupStateRequestData,
                    WriteShareGroupStateRequestData.PartitionData,
                    WriteShareGroupStateResponseData,
                    WriteShareGroupStateResponseData.PartitionResult>
            WRITE = new ShareStateApi<>(
                    ApiKey.WRITE_SHARE_GROUP_STATE,
                    WriteShareGroupStateRequestData.class,
                    WriteShareGroupStateResponseData.class,
                    WriteShareGroupStateRequestData::groupId,
                    request -> rows(
                            request.topics(),
                            WriteShareGroupStateRequestData.WriteStateData::topicId,
                            WriteShareGroupStateRequestData.WriteStateData::partitions,
                            WriteShareGroupStateRequestData.PartitionData::partition),
                    (group, rows) -> new WriteShareGroupStateRequestData()
                            .setGroupId(group)
                            .setTopics(topics(
                                    rows,
                                    (id, partitions) -> new WriteShareGroupStateRequestData.WriteStateData()
                                            .setTopicId(id)
                                            .setPartitions(partitions))),
                    response -> rows(
                            response.results(),
                            WriteShareGroupStateResponseData.WriteStateResult::topicId,
                            WriteShareGroupStateResponseData.WriteStateResult::partitions,
                            WriteShareGroupStateResponseData.PartitionResult::partition),
                    rows -> new WriteShareGroupStateResponseData()
                            .setResults(topics(
                                    rows,
                                    (id, partitions) -> new WriteShareGroupStateResponseData.WriteStateResult()
                                            .setTopicId(id)
                                            .setPartitions(partitions))),
                    WriteShareGroupStateResponseData.PartitionResult::errorCode,
                    (partition, error) -> new WriteShareGroupStateResponseData.PartitionResult()
                            .setPartition(partition)
                            .setErrorCode(error.code())
                            .setErrorMessage(error.message()),
                    ShareStateShard::write);

    public static final ShareStateApi<
                    DeleteShareGroupStateRequestData,
                    DeleteShareGroupStateRequestData.PartitionData,
                    DeleteShareGroupStateResponseData,
                    DeleteShareGroupStateResponseData.PartitionResult>
            DELETE = new ShareStateApi<>(
                    ApiKey.DELETE_SHARE_GROUP_STATE,
                    DeleteShareGroupStateRequestData.class,
                    DeleteShareGroupStateResponseData.class,
                    DeleteShareGroupStateRequestData::groupId,
                    request -> rows(
                            request.topics(),
                            DeleteShareGroupStateRequestData.DeleteStateData::topicId,
                            DeleteShareGroupStateRequestData.DeleteStateData::partitions,
                            DeleteShareGroupStateRequestData.PartitionData::partition),
                    (group, rows) -> new DeleteShareGroupStateRequestData()
                            .setGroupId(group)
                            .setTopics(topics(
                                    rows,
                                    (id, partitions) -> new DeleteShareGroupStateRequestData.DeleteStateData()
                                            .setTopicId(id)
                                            .setPartitions(partitions))),
                    response -> rows(
                            response.results(),
                            DeleteShareGroupStateResponseData.DeleteStateResult::topicId,
                            DeleteShareGroupStateResponseData.DeleteStateResult::partitions,
                            DeleteShareGroupStateResponseData.PartitionResult::partition),
                    rows -> new DeleteShareGroupStateResponseData()
                            .setResults(topics(
                                    rows,
                                    (id, partitions) -> new DeleteShareGroupStateResponseData.DeleteStateResult()
                                            .setTopicId(id)
                                            .setPartitions(partitions))),
                    DeleteShareGroupStateResponseData.PartitionResult::errorCode,
                    (partition, error) -> new DeleteShareGroupStateResponseData.PartitionResult()
                            .setPartition(partition)
                            .setErrorCode(error.code())
                            .setErrorMessage(error.message()),
                    ShareStateShard::delete);

    public static final ShareStateApi<
                    ReadShareGroupStateSummaryRequestData,
                    ReadShareGroupStateSummaryRequestData.PartitionData,
                    ReadShareGroupStateSummaryResponseData,
                    ReadShareGroupStateSummaryResponseData.PartitionResult>
            SUMMARY = new ShareStateApi<>(
                    ApiKey.READ_SHARE_GROUP_STATE_SUMMARY,
                    ReadShareGroupStateSummaryRequestData.class,
                    ReadShareGroupStateSummaryResponseData.class,
                    ReadShareGroupStateSummaryRequestData::groupId,
                    request -> rows(
                            request.topics(),
                            ReadShareGroupStateSummaryRequestData.ReadStateSummaryData::topicId,
                            ReadShareGroupStateSummaryRequestData.ReadStateSummaryData::partitions,
                            ReadShareGroupStateSummaryRequestData.PartitionData::partition),
                    (group, rows) -> new ReadShareGroupStateSummaryRequestData()
                            .setGroupId(group)
                            .setTopics(topics(
                                    rows,
                                    (id, partitions) -> new ReadShareGroupStateSummaryRequestData.ReadStateSummaryData()
                                            .setTopicId(id)
                                            .setPartitions(partitions))),
                    response -> rows(
                            response.results(),
                            ReadShareGroupStateSummaryResponseData.ReadStateSummaryResult::topicId,
                            ReadShareGroupStateSummaryResponseData.ReadStateSummaryResult::partitions,
                            ReadShareGroupStateSummaryResponseData.PartitionResult::partition),
                    rows -> new ReadShareGroupStateSummaryResponseData()
                            .setResults(topics(
                                    rows,
                                    (id, partitions) ->
                                            new ReadShareGroupStateSummaryResponseData.ReadStateSummaryResult()
                                                    .setTopicId(id)
                                                    .setPartitions(partitions))),
                    ReadShareGroupStateSummaryResponseData.PartitionResult::errorCode,
                    (partition, error) -> new ReadShareGroupStateSummaryResponseData.PartitionResult()
                            .setPartition(partition)
                            .setErrorCode(error.code())
                            .setErrorMessage(error.message()),
                    ShareStateShard::summary);

    private final ApiKey key;
    private final Class<Q> request;
    private final Class<R> response;
    private final Function<Q, String> group;
    private final Function<Q, List<Row<P>>> questions;
    private final BiFunction<String, List<Row<P>>, Q> ask;
    private final Function<R, List<Row<A>>> answers;
    private final Function<List<Row<A>>, R> answer;
    private final ToIntFunction<A> errorCode;
    private final BiFunction<Integer, ApiError, A> result;
    private final Operation<P, A> operation;

    private ShareStateApi(
            ApiKey key,
            Class<Q> request,
            Class<R> response,
            Function<Q, String> group,
            Function<Q, List<Row<P>>> questions,
            BiFunction<String, List<Row<P>>, Q> ask,
            Function<R, List<Row<A>>> answers,
            Function<List<Row<A>>, R> answer,
            ToIntFunction<A> errorCode,
            BiFunction<Integer, ApiError, A> result,
            Operation<P, A> operation) {
        this.key = key;
        this.request = request;
        this.response = response;
        this.group = group;
        this.questions = questions;
        this.ask = ask;
        this.answers = answers;
        this.answer = answer;
        this.errorCode = errorCode;
        this.result = result;
        this.operation = operation;
    }

    private static <T, D> List<Row<D>> rows(
            List<T> topics, Function<T, Uuid> id, Function<T, List<D>> partitions, ToIntFunction<D> partition) {
        var rows = new ArrayList<Row<D>>();
        for (var topic : topics) {
            for (var data : partitions.apply(topic)) {
                rows.add(new Row<>(id.apply(topic), partition.applyAsInt(data), data));
            }
        }
        return rows;
    }

    private static <T, D> List<T> topics(List<Row<D>> rows, BiFunction<Uuid, List<D>, T> topic) {
        var byId = new LinkedHashMap<Uuid, List<D>>();
        rows.forEach(row ->
                byId.computeIfAbsent(row.topicId(), id -> new ArrayList<>()).add(row.data()));
        var topics = new ArrayList<T>(byId.size());
        byId.forEach((id, partitions) -> topics.add(topic.apply(id, partitions)));
        return topics;
    }

    public ApiKey key() {
        return key;
    }

    public Class<Q> request() {
        return request;
    }

    Class<R> response() {
        return response;
    }

    String group(Q from) {
        return group.apply(from);
    }

    List<Row<P>> questions(Q from) {
        return questions.apply(from);
    }

    Q ask(String groupId, List<Row<P>> rows) {
        return ask.apply(groupId, rows);
    }

    List<Row<A>> answers(R from) {
        return answers.apply(from);
    }

    R answer(List<Row<A>> rows) {
        return answer.apply(rows);
    }

    Errors error(A about) {
        return Errors.forCode((short) errorCode.applyAsInt(about));
    }

    /// An answer that tells an error, or that there is none, and nothing else.
    A result(int partition, ApiError error) {
        return result.apply(partition, error);
    }

    CoordinatorResult run(ShareStateShard shard, SharePartitionKey of, P question, Reply<A> reply, long nowMs) {
        return operation.run(shard, of, question, reply, nowMs);
    }

    /// The answer when nothing could be done for any partition.
    public R refused(Q from, ApiError error) {
        return answer(questions(from).stream()
                .map(row -> new Row<>(row.topicId(), row.partition(), result(row.partition(), error)))
                .toList());
    }
}
