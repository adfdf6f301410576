package io.moldau.broker.api.metadata;

import io.moldau.broker.replica.ReplicaMoves;
import io.moldau.broker.request.LateAnswer;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.common.acl.AclOperation;
import io.moldau.log.storage.StorageException;
import io.moldau.wire.message.AlterReplicaLogDirsRequestData;
import io.moldau.wire.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import io.moldau.wire.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import io.moldau.wire.message.AlterReplicaLogDirsResponseData;
import io.moldau.wire.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirPartitionResult;
import io.moldau.wire.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirTopicResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// AlterReplicaLogDirs, versions 1 and 2: has replicas of this broker moved to other log
/// directories (KIP-113). The answer says whether a move has begun; DescribeLogDirs tells how far
/// it is. Waits for the disk, so it runs on a background thread.
public final class AlterReplicaLogDirsHandler implements RequestHandler<AlterReplicaLogDirsRequestData> {

    private static final Logger LOG = LoggerFactory.getLogger(AlterReplicaLogDirsHandler.class);

    private final ReplicaMoves moves;
    private final Runnable begun;
    private final Executor background;

    /// @param begun called after moves may have begun
    public AlterReplicaLogDirsHandler(ReplicaMoves moves, Runnable begun, Executor background) {
        this.moves = moves;
        this.begun = begun;
        this.background = background;
    }

    @Override
    public void handle(RequestContext context, AlterReplicaLogDirsRequestData request) {
        if (context.rights().allowCluster(AclOperation.ALTER)) {
            background.execute(() -> LateAnswer.give(context, () -> {
                AlterReplicaLogDirsResponseData answer = answer(request, this::move);
                begun.run();
                context.respond(answer);
            }));
        } else {
            context.respond(answer(request, (partition, directory) -> Errors.CLUSTER_AUTHORIZATION_FAILED));
        }
    }

    private static AlterReplicaLogDirsResponseData answer(
            AlterReplicaLogDirsRequestData request, BiFunction<TopicPartition, String, Errors> outcome) {
        // As in Kafka the last directory named for a partition counts, and each partition is
        // answered once.
        Map<TopicPartition, String> wanted = new LinkedHashMap<>();
        for (AlterReplicaLogDir directory : request.dirs()) {
            for (AlterReplicaLogDirTopic topic : directory.topics()) {
                topic.partitions()
                        .forEach(number -> wanted.put(new TopicPartition(topic.name(), number), directory.path()));
            }
        }
        Map<String, List<AlterReplicaLogDirPartitionResult>> byTopic = new LinkedHashMap<>();
        wanted.forEach((partition, directory) -> byTopic.computeIfAbsent(partition.topic(), name -> new ArrayList<>())
                .add(new AlterReplicaLogDirPartitionResult()
                        .setPartitionIndex(partition.partition())
                        .setErrorCode(outcome.apply(partition, directory).code())));
        List<AlterReplicaLogDirTopicResult> results = new ArrayList<>();
        byTopic.forEach((name, partitions) -> results.add(
                new AlterReplicaLogDirTopicResult().setTopicName(name).setPartitions(partitions)));
        return new AlterReplicaLogDirsResponseData().setResults(results);
    }

    private Errors move(TopicPartition partition, String directory) {
        try {
            moves.move(partition, directory);
            return Errors.NONE;
        } catch (ApiException e) {
            LOG.info("Replica not moved partition={} to={} reason={}", partition, directory, e.getMessage());
            return e.error();
        } catch (StorageException e) {
            LOG.info("Replica not moved partition={} to={} reason={}", partition, directory, e.getMessage());
            return Errors.KAFKA_STORAGE_ERROR;
        }
    }
}
