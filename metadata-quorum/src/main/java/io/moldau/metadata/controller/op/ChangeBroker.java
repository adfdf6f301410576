package io.moldau.metadata.controller.op;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.controller.OperatorCalls;
import io.moldau.metadata.image.BrokerMode;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.message.ChangeBrokerRequest;
import io.moldau.metadata.message.ChangeBrokerResponse;
import io.moldau.metadata.message.DescribeModesRequest;
import io.moldau.metadata.message.DescribeModesResponse;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.UnregisterBrokerRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Drains, undrains and removes brokers. The balancer moves the replicas of a draining one.
public final class ChangeBroker {

    public static final NodeCall<ChangeBrokerRequest, ChangeBrokerResponse> CALL = OperatorCalls.call(
            "changeBroker",
            20_012,
            ChangeBrokerRequest.getDefaultInstance(),
            ChangeBrokerResponse.getDefaultInstance());

    public static final NodeCall<DescribeModesRequest, DescribeModesResponse> DESCRIBE = OperatorCalls.call(
            "describeModes",
            20_013,
            DescribeModesRequest.getDefaultInstance(),
            DescribeModesResponse.getDefaultInstance());

    private ChangeBroker() {}

    public static DescribeModesResponse describe(MetadataImage image) {
        var response = DescribeModesResponse.newBuilder();
        image.cluster()
                .modeMap()
                .forEach((id, mode) -> response.addModes(mode.toRecord(id).getBrokerMode()));
        return response.build();
    }

    public static ControllerResult<ChangeBrokerResponse> plan(
            MetadataImage image, ChangeBrokerRequest request, List<Integer> voters) {
        int id = request.getBrokerId();
        BrokerMode mode = image.cluster().mode(id);
        BrokerRegistration broker = image.cluster().broker(id);
        boolean removed = mode.state() == BrokerMode.State.REMOVED;
        if (broker == null
                && mode.state() == BrokerMode.State.ACTIVE
                && replicasOn(image, id).isEmpty()) {
            throw new ApiException(
                    Errors.BROKER_ID_NOT_REGISTERED,
                    "Broker " + id + " is not registered. The brokers are "
                            + image.cluster().brokerMap().keySet() + ".");
        }
        List<MetadataRecord> records = switch (request.getAction()) {
            case DRAIN -> removed ? List.of() : become(id, mode, mode.withState(BrokerMode.State.DRAINING));
            case UNDRAIN ->
                become(
                        id,
                        mode,
                        mode.withState(BrokerMode.State.ACTIVE)
                                .withLostDirectory(0)
                                .withUnreachable(false));
            case REMOVE -> {
                requireEmpty(image, id);
                // The process of a removed broker ends, and its vote with it.
                if (broker != null && !broker.fenced() && voters.contains(id)) {
                    throw new ApiException(
                            Errors.INVALID_REQUEST,
                            "Node " + id + " is also a voter. Run 'moldau quorum remove " + id + "' first.");
                }
                if (removed) {
                    yield List.of();
                }
                // Without a registration its directories are unknown, and there is nothing to refuse.
                yield broker == null ? List.of(BrokerMode.removed(List.of()).toRecord(id)) : remove(broker);
            }
            default -> throw new ApiException(Errors.INVALID_REQUEST, "The request names no known action.");
        };
        return ControllerResult.atomic(
                records,
                ChangeBrokerResponse.newBuilder().setChanged(!records.isEmpty()).build());
    }

    private static List<MetadataRecord> become(int id, BrokerMode mode, BrokerMode next) {
        return mode.equals(next) ? List.of() : List.of(next.toRecord(id));
    }

    private static void requireEmpty(MetadataImage image, int id) {
        List<String> replicas = replicasOn(image, id);
        if (!replicas.isEmpty()) {
            throw new ApiException(
                    Errors.INVALID_REPLICA_ASSIGNMENT,
                    "Broker " + id + " still has " + replicas.size() + " replicas, such as " + replicas.getFirst()
                            + ". Run 'moldau brokers drain " + id + "' first.");
        }
    }

    private static List<String> replicasOn(MetadataImage image, int id) {
        var names = new ArrayList<String>();
        for (TopicImage topic : image.topics().topics()) {
            topic.partitions().forEach((number, partition) -> {
                if (partition.replicas().contains(id)) {
                    names.add(topic.name() + "-" + number);
                }
            });
        }
        return names;
    }

    private static List<MetadataRecord> remove(BrokerRegistration broker) {
        return List.of(
                BrokerMode.removed(broker.logDirs()).toRecord(broker.id()),
                MetadataRecords.of(UnregisterBrokerRecord.newBuilder()
                        .setBrokerId(broker.id())
                        .setBrokerEpoch(broker.epoch())
                        .build()));
    }

    /// The records that let a process register under this id: a new broker may take the id of a removed one.
    ///
    /// @throws ApiException if it is the removed broker itself
    static List<MetadataRecord> admit(MetadataImage image, int id, List<Uuid> directories) {
        BrokerMode mode = image.cluster().mode(id);
        if (mode.state() != BrokerMode.State.REMOVED) {
            return List.of();
        }
        if (!Collections.disjoint(mode.removedDirectories(), directories)) {
            throw new ApiException(
                    Errors.INVALID_REGISTRATION,
                    "Broker " + id + " was removed from the cluster and has no replicas. To let it join again, run"
                            + " 'moldau brokers undrain " + id + "', or start it with empty directories.");
        }
        return List.of(BrokerMode.DEFAULT.toRecord(id));
    }
}
