package io.moldau.ops.safety;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.Volumes;
import io.moldau.ops.node.NodeProcess;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A running broker keeps its id and its partitions.
@Timeout(600)
@RunsIn(Part.SAFETY)
class LivingBrokersIT {

    @TempDir
    private Path folder;

    @Test
    void aCopyOfItsDirectoryDoesNotTakeItsId() throws Exception {
        try (var drill = Drill.start(Drill.unreplicated(folder).controllers(9).brokers(1));
                var elsewhere = Drill.prepare(
                        Drill.unreplicated(folder.resolve("clone")).brokers(1))) {
            drill.write("orders", 1);
            var original = drill.node(1);
            var clone = elsewhere.node(1);
            original.pause();
            Volumes.copy(original.plan().data(), clone.plan().data());
            original.resume();
            clone.reconfigure(settings -> settings.put(
                    "controller.quorum.voters", "9@" + drill.cluster().controllerBootstrap()));

            clone.start();
            var ports = new TreeSet<Integer>();
            drill.await("the clone to end or to take the id", () -> {
                var brokers =
                        drill.cluster().view().admin().describeCluster().nodes().get();
                brokers.forEach(broker -> ports.add(broker.port()));
                return !clone.alive() || ports.contains(clone.plan().clientPort());
            });

            assertThat(ports)
                    .as("the ports of broker 1")
                    .containsExactly(original.plan().clientPort());
            drill.assertKept("orders");
            assertThat(clone.exitStatus().orElseThrow()).isNotZero();
            assertThat(clone.output()).contains("Two processes run as broker 1");
            assertThat(drill.doctor(9).output()).contains("duplicate_broker");
        }
    }

    @Test
    void aNewControllerDoesNotFenceItForAnOutsideListener() throws Exception {
        var plan = Drill.unreplicated(folder)
                .controllers(9)
                .brokers(1, 2)
                .with("broker.session.timeout.ms", "120000")
                .with("auto.leader.rebalance.enable", "false");
        try (var drill = Drill.prepare(plan)) {
            String inside = "PLAINTEXT://127.0.0.1:" + drill.node(1).plan().clientPort();
            drill.node(1)
                    .reconfigure(settings -> settings.putAll(Map.of(
                            "listeners",
                            "OUTSIDE://127.0.0.1:" + NodeProcess.freePort() + "," + inside,
                            "advertised.listeners",
                            "OUTSIDE://127.0.0.1:" + NodeProcess.freePort() + "," + inside,
                            "listener.security.protocol.map",
                            "OUTSIDE:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
                            "inter.broker.listener.name",
                            "PLAINTEXT")));
            drill.launch(9, 1, 2);
            drill.awaitReady(1, 2);
            drill.write("orders", 1, 2);
            assertThat(drill.partition("orders").leader().id()).isEqualTo(1);

            // The pause lets the controller's probe come before the broker's heartbeat.
            drill.node(9).stop();
            drill.node(1).pause();
            drill.launch(9);
            drill.awaitActiveController();
            Await.pass(Duration.ofSeconds(3));
            drill.node(1).resume();
            drill.write("later", 1, 2);

            assertThat(drill.partition("orders").leader().id()).as("the leader").isEqualTo(1);
            assertThat(drill.node(9).output()).doesNotContain("its process is gone");
        }
    }
}
