package io.moldau.sim;

import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.metadata.controller.OperatorCalls;
import io.moldau.metadata.controller.op.PermitStop;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.message.OperateRequest;
import io.moldau.metadata.message.PermitStopRequest;
import io.moldau.metadata.message.PermitStopResponse;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Two operators request permission to stop two brokers at the same moment, and stop those that get it. Both may
/// get it only if no partition needs one of them.
final class SafeStops extends SimulatedClient {

    private final long endNanos;

    SafeStops(SimulatedCluster cluster) {
        super(cluster, "safe stops", 450);
        this.endNanos = scheduler().now() + TimeUnit.SECONDS.toNanos(cluster.faultSeconds());
    }

    @Override
    void start() {
        later(random().nextInt(4_000, 12_000), "safe stops", this::requestTwo);
    }

    private void requestTwo() {
        if (scheduler().now() >= endNanos) {
            return;
        }
        int controller = cluster().quorum().leader();
        List<Integer> two = List.of(cluster().randomBroker(random()), cluster().randomBroker(random()));
        MetadataImage before = cluster().checks().metadata().image();
        if (controller >= 0 && !two.getFirst().equals(two.getLast())) {
            var _ = request(controller, two.getFirst())
                    .thenAcceptBoth(request(controller, two.getLast()), (first, second) -> {
                        if (first && second) {
                            check(before, cluster().checks().metadata().image(), two);
                        }
                        stopIf(first, two.getFirst());
                        stopIf(second, two.getLast());
                    });
        }
        start();
    }

    private CompletableFuture<Boolean> request(int controller, int broker) {
        OperateRequest request = OperateRequest.newBuilder()
                .setCall(PermitStop.CALL.key())
                .setBody(
                        PermitStopRequest.newBuilder().setNodeId(broker).build().toByteString())
                .build();
        return ask(
                        controller,
                        "permit stop",
                        process -> Objects.requireNonNull(process.localController())
                                .call(OperatorCalls.OPERATE, request))
                .handle((response, _) -> {
                    try {
                        return response != null
                                && PermitStopResponse.parseFrom(response.getBody())
                                                .getReasonsCount()
                                        == 0;
                    } catch (InvalidProtocolBufferException e) {
                        cluster().fail("a response to a stop request cannot be read", e);
                        return false;
                    }
                });
    }

    private void stopIf(boolean granted, int broker) {
        SimulatedNode node = cluster().node(broker);
        cluster().log().note(node, granted ? "stop granted" : "stop refused", "");
        if (granted && node.isRunning() && !node.isPaused() && scheduler().now() < endNanos) {
            node.stop();
        }
    }

    private void check(MetadataImage before, MetadataImage after, List<Integer> two) {
        if (!two.stream().allMatch(id -> after.cluster().mode(id).inMaintenance())) {
            return;
        }
        for (TopicImage topic : before.topics().topics()) {
            topic.partitions().forEach((number, earlier) -> {
                PartitionRegistration later = after.topics().partition(topic.id(), number);
                if (later != null && needsOne(earlier, two) && needsOne(later, two)) {
                    cluster()
                            .fail(
                                    "brokers " + two + " may both stop, although " + topic.name() + "-" + number
                                            + " needs one",
                                    null);
                }
            });
        }
    }

    private boolean needsOne(PartitionRegistration partition, List<Integer> two) {
        return partition.replicas().size() - two.size() < cluster().redundancy().minInSync()
                && partition.isr().containsAll(two);
    }
}
