package io.moldau.ops.parity.clients;

import io.moldau.ops.reference.Tool;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeStreamsGroupsOptions;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;
import org.jspecify.annotations.Nullable;

/// Stands between the tools of a batch, in their process, and does what none of them can: it waits for the cluster,
/// and keeps a Streams application running. Owned by the batch's thread.
public final class ToolScene {

    private static @Nullable ToolScene current;

    private final String bootstrap;
    private final Barrier barrier;
    private @Nullable KafkaStreams streams;

    private ToolScene(String bootstrap) throws IOException {
        this.bootstrap = bootstrap;
        barrier = new Barrier(bootstrap);
    }

    /// @param args the brokers, a step and its arguments
    public static void main(String[] args) throws Exception {
        if (current == null) {
            current = new ToolScene(args[0]);
        }
        current.play(new Arguments(String.join(" ", args)));
    }

    private void play(Arguments it) throws Exception {
        String step = it.word();
        switch (step) {
            case "begin" -> barrier.awaitCoordinators();
            case "settle" -> barrier.awaitMetadata();
            case "awaitTransactions" -> barrier.awaitTransactions();
            case "awaitEmpty" -> barrier.awaitGroup(it.word(), GroupState.EMPTY);
            case "awaitMoves" ->
                Barrier.until(
                        "replicas to move",
                        () -> barrier.admin()
                                .listPartitionReassignments()
                                .reassignments()
                                .get()
                                .isEmpty());
            case "expireTokens" -> expireTokens(it.word());
            case "startStreams" -> startStreams(it.word(), it.word(), it.number(), it.word());
            case "stopStreams" ->
                Objects.requireNonNull(streams)
                        .close(CloseOptions.groupMembershipOperation(
                                CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
            case "runUntil" -> runUntil(it.word(), it.word(), it.rest());
            case "end" -> barrier.close();
            default -> throw new IllegalArgumentException("There is no step " + step + ".");
        }
    }

    /// Gives a process of its own to a tool that never ends, or that finishes its work in a shutdown hook.
    private static void runUntil(String last, String tool, List<String> arguments) throws Exception {
        System.out.print(Tool.named("org.apache.kafka.tools." + tool)
                .with(arguments.toArray(String[]::new))
                .printsUntil(last));
    }

    private static void expireTokens(String saslBootstrap) throws Exception {
        try (var admin = Admin.create(JavaDriver.login(saslBootstrap))) {
            for (var token : admin.describeDelegationToken().delegationTokens().get()) {
                admin.expireDelegationToken(token.hmac()).expiryTimestamp().get();
            }
        }
    }

    /// Returns once the application has committed all records of its input.
    private void startStreams(String group, String input, long records, String stateFolder) {
        var builder = new StreamsBuilder();
        builder.stream(input, Consumed.with(Serdes.String(), Serdes.String()))
                .groupByKey()
                .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")));
        var settings = Map.of(
                "application.id",
                group,
                "bootstrap.servers",
                bootstrap,
                "group.protocol",
                "streams",
                "commit.interval.ms",
                "100",
                "state.dir",
                stateFolder);
        streams = new KafkaStreams(builder.build(), new StreamsConfig(settings));
        streams.start();
        Barrier.until(
                group + " to commit",
                () ->
                        barrier
                                .admin()
                                .listConsumerGroupOffsets(group)
                                .partitionsToOffsetAndMetadata()
                                .get()
                                .values()
                                .stream()
                                .anyMatch(committed -> committed.offset() == records));
        barrier.awaitGroup(group, GroupState.STABLE);
        var withTopology = new DescribeStreamsGroupsOptions().includeTopologyDescription(true);
        Barrier.until(
                group + " to describe its topology",
                () -> barrier.admin().describeStreamsGroups(List.of(group), withTopology).all().get().values().stream()
                        .allMatch(it -> it.topologyDescription().isPresent()));
    }
}
