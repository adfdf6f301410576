package io.moldau.ops.parity.clients;

import io.moldau.ops.client.RawClient;
import io.moldau.testing.Await;
import io.moldau.testing.Condition;
import io.moldau.wire.message.DescribeConfigsRequestData;
import io.moldau.wire.message.DescribeConfigsResponseData;
import io.moldau.wire.protocol.ApiKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// Waits for what a cluster still does after it has answered, so that the next answer does not depend on timing.
/// Owned by one thread.
final class Barrier implements AutoCloseable {

    static final Duration PATIENCE = Duration.ofSeconds(90);

    private static final Duration PAUSE = Duration.ofMillis(10);
    private static final ConfigResource MARKED = new ConfigResource(ConfigResource.Type.GROUP, "barrier");
    private static final String MARK = "share.auto.offset.reset";

    private final Admin admin;
    private final List<RawClient> brokers = new ArrayList<>();
    private int marks;

    Barrier(String bootstrap) throws IOException {
        admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
        for (String broker : bootstrap.split(",", -1)) {
            URI address = URI.create("//" + broker);
            brokers.add(new RawClient(
                    new InetSocketAddress(InetAddress.ofLiteral(address.getHost()), address.getPort()), "barrier"));
        }
    }

    Admin admin() {
        return admin;
    }

    static void until(String what, Condition condition) {
        Await.until(what, PATIENCE, PAUSE, condition, () -> "");
    }

    /// Until the coordinators of groups and transactions serve. Not every library waits for them by itself.
    void awaitCoordinators() throws Exception {
        // One name for each partition of the coordinators' topics.
        for (String name : List.of("barrier-0", "barrier-1")) {
            admin.listConsumerGroupOffsets(name).all().get();
            admin.fenceProducers(List.of(name)).all().get();
        }
        awaitMetadata();
    }

    /// Until every broker has acted on all metadata so far. A broker may show a change before it acts on it, but has
    /// acted before it shows the next: hence two marks.
    void awaitMetadata() throws Exception {
        for (int i = 0; i < 2; i++) {
            marks++;
            String mark = "by_duration:PT" + marks + "S";
            alter(mark, AlterConfigOp.OpType.SET);
            for (RawClient broker : brokers) {
                until("the mark " + mark, () -> mark.equals(markAt(broker)));
            }
        }
    }

    /// Until the markers of all ended transactions are written.
    void awaitTransactions() {
        var ending = new ListTransactionsOptions()
                .filterStates(List.of(TransactionState.PREPARE_COMMIT, TransactionState.PREPARE_ABORT));
        until(
                "transactions to end",
                () -> admin.listTransactions(ending).all().get().isEmpty());
    }

    void awaitGroup(String group, GroupState state) {
        var inState = new ListGroupsOptions().inGroupStates(Set.of(state));
        until(
                group + " to be " + state,
                () -> admin.listGroups(inState).all().get().stream()
                        .anyMatch(it -> it.groupId().equals(group)));
    }

    private void alter(String mark, AlterConfigOp.OpType how) throws ExecutionException, InterruptedException {
        admin.incrementalAlterConfigs(Map.of(MARKED, List.of(new AlterConfigOp(new ConfigEntry(MARK, mark), how))))
                .all()
                .get();
    }

    private static @Nullable String markAt(RawClient broker) throws IOException {
        var resource = new DescribeConfigsRequestData.DescribeConfigsResource()
                .setResourceType(MARKED.type().id())
                .setResourceName(MARKED.name())
                .setConfigurationKeys(List.of(MARK));
        var request = new DescribeConfigsRequestData().setResources(List.of(resource));
        return broker.call(ApiKey.DESCRIBE_CONFIGS, request, DescribeConfigsResponseData.class)
                .results()
                .getFirst()
                .configs()
                .getFirst()
                .value();
    }

    @Override
    public void close() throws IOException, ExecutionException, InterruptedException {
        try (admin) {
            alter("", AlterConfigOp.OpType.DELETE);
            for (RawClient broker : brokers) {
                try (broker) {
                    until("the mark to go", () -> "latest".equals(markAt(broker)));
                }
            }
        }
    }
}
