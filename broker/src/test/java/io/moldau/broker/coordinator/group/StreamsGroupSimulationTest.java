package io.moldau.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.streams.TaskId;
import io.moldau.broker.coordinator.group.streams.TaskLists;
import io.moldau.common.Errors;
import io.moldau.testing.Seeds;
import io.moldau.wire.message.StreamsGroupHeartbeatRequestData;
import io.moldau.wire.message.StreamsGroupHeartbeatResponseData;
import io.moldau.wire.message.StreamsGroupHeartbeatResponseData.TaskIds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Members of a streams group that join, beat, leave, crash and come back by chance while its input grows, commits fail
/// and the shard moves: no task ever runs twice, and in the end every task runs and has its copy.
class StreamsGroupSimulationTest {

    /// A thread that follows the protocol, and says that it has given a task up only once it has.
    private static final class Client {
        private final String processId;
        private final @Nullable String instanceId;
        private final int number;
        private boolean running;
        private int lives;
        private int epoch;
        private Set<TaskId> active = new TreeSet<>();
        private Set<TaskId> standby = new TreeSet<>();
        private @Nullable Answer<StreamsHeartbeat> beating;

        Client(int number, boolean isStatic) {
            this.number = number;
            this.processId = "process" + number / 2;
            this.instanceId = isStatic ? "instance" + number : null;
        }

        String id() {
            return "client" + number + "-" + lives;
        }

        void start() {
            running = true;
            lives++;
            giveUp();
        }

        /// Has nothing, and joins.
        void giveUp() {
            epoch = 0;
            active = new TreeSet<>();
            standby = new TreeSet<>();
            beating = null;
        }

        void stop() {
            running = false;
            giveUp();
        }
    }

    @Seeds(count = 100)
    void streams(long seed) {
        var random = new SplittableRandom(seed);
        var it = new GroupHarness(GroupCoordinatorConfig.DEFAULTS, seed, random.nextInt(2) * 1_000);
        it.streams(
                new StreamsGroupSettings(Integer.MAX_VALUE, random.nextInt(2) * 3_000, 1, 60_000, 10_000L, List.of()));
        int partitions = 1 + random.nextInt(6);
        it.topic("in", partitions);
        it.topic("log", partitions);
        var clients = new ArrayList<Client>();
        for (int i = 0; i < 5; i++) {
            clients.add(new Client(i, random.nextInt(3) == 0));
        }
        for (int step = 0; step < 300; step++) {
            partitions = chance(random, it, clients, partitions);
            for (var client : clients) {
                if (client.running) {
                    act(it, client);
                    requireNoTaskTwice(it, clients);
                }
            }
            it.advance(random.nextInt(4_000));
        }
        settle(it, clients, partitions);
    }

    private static int chance(SplittableRandom random, GroupHarness it, List<Client> clients, int partitions) {
        var client = clients.get(random.nextInt(clients.size()));
        switch (random.nextInt(26)) {
            case 0, 1, 2, 3 -> {
                if (!client.running) {
                    client.start();
                }
            }
            case 4 -> client.stop();
            case 5 -> {
                if (client.running && client.epoch > 0) {
                    leave(it, client);
                }
            }
            case 6 -> {
                if (partitions < 9) {
                    it.topic("in", partitions + 1);
                    it.topic("log", partitions + 1);
                    return partitions + 1;
                }
            }
            case 7 -> it.refuseNextWrite(Errors.NOT_ENOUGH_REPLICAS);
            case 8 -> {
                it.commitAll();
                it.restart();
            }
            case 9 -> it.holdCommits();
            case 10, 11 -> it.commitAll();
            case 12 -> client.beating = null; // An answer is lost on its way.
            default -> {}
        }
        return partitions;
    }

    private static void leave(GroupHarness it, Client client) {
        int epoch = client.instanceId == null ? -1 : -2;
        it.heartbeat(StreamsGroupsTest.beat(client.id(), epoch).setInstanceId(client.instanceId), 1);
        client.stop();
    }

    private static void act(GroupHarness it, Client client) {
        if (client.beating == null) {
            client.beating = it.heartbeat(request(client), 1);
        }
        if (client.beating.isThere()) {
            var response = client.beating.get().response();
            client.beating = null;
            hear(client, response);
        }
    }

    private static StreamsGroupHeartbeatRequestData request(Client client) {
        if (client.epoch == 0) {
            return StreamsGroupsTest.joining(client.id(), client.processId).setInstanceId(client.instanceId);
        }
        return StreamsGroupsTest.beat(client.id(), client.epoch)
                .setInstanceId(client.instanceId)
                .setActiveTasks(said(client.active))
                .setStandbyTasks(said(client.standby))
                .setWarmupTasks(List.of());
    }

    private static List<StreamsGroupHeartbeatRequestData.TaskIds> said(Collection<TaskId> tasks) {
        return TaskLists.toList(
                tasks,
                (part, partitions) -> new StreamsGroupHeartbeatRequestData.TaskIds()
                        .setSubtopologyId(part)
                        .setPartitions(partitions));
    }

    private static void hear(Client client, StreamsGroupHeartbeatResponseData response) {
        switch (Errors.forCode(response.errorCode())) {
            case NONE -> {
                client.epoch = response.memberEpoch();
                var active = response.activeTasks();
                var standby = response.standbyTasks();
                if (active != null && standby != null) {
                    client.active = heard(active);
                    client.standby = heard(standby);
                }
            }
            case FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID, GROUP_ID_NOT_FOUND -> client.giveUp();
            case FENCED_INSTANCE_ID -> client.stop();
            // The former life has not ended yet, or the log refused: it is said again.
            case UNRELEASED_INSTANCE_ID, COORDINATOR_NOT_AVAILABLE -> {}
            default -> throw new AssertionError("a heartbeat was answered with " + response);
        }
    }

    private static Set<TaskId> heard(List<TaskIds> tasks) {
        return TaskLists.toSet(tasks, TaskIds::subtopologyId, TaskIds::partitions);
    }

    /// Neither as the coordinator sees it, nor as the members do. Who is out of the group and has not heard of it does
    /// not count.
    private static void requireNoTaskTwice(GroupHarness it, List<Client> clients) {
        if (!(it.shard().find(GroupHarness.GROUP) instanceof StreamsGroup group)) {
            return;
        }
        var runBy = new HashMap<TaskId, String>();
        for (var member : group.members().values()) {
            member.current().assigned().active().keySet().forEach(task -> run(runBy, task, member.id()));
            member.current().pendingRevocation().active().keySet().forEach(task -> run(runBy, task, member.id()));
        }
        for (var client : clients) {
            if (group.members().containsKey(client.id())) {
                client.active.forEach(task -> run(runBy, task, client.id()));
            }
        }
    }

    private static void run(Map<TaskId, String> runBy, TaskId task, String memberId) {
        var other = runBy.put(task, memberId);
        assertThat(other == null || other.equals(memberId))
                .as("%s and %s run %s", other, memberId, task)
                .isTrue();
    }

    private static void settle(GroupHarness it, List<Client> clients, int partitions) {
        it.commitAll();
        clients.forEach(client -> {
            if (!client.running) {
                client.start();
            }
        });
        for (int round = 0; round < 120; round++) {
            for (var client : clients) {
                act(it, client);
                requireNoTaskTwice(it, clients);
            }
            it.advance(2_000);
        }
        var running = new TreeSet<TaskId>();
        var copied = new TreeSet<TaskId>();
        for (var client : clients) {
            running.addAll(client.active);
            copied.addAll(client.standby);
        }
        assertThat(running).as("%s", it.streamsGroup()).hasSize(partitions);
        assertThat(copied).isEqualTo(running);
        assertThat(it.streamsGroup().stateName()).isEqualTo("Stable");
        assertThat(it.replayed().find(GroupHarness.GROUP)).isEqualTo(it.streamsGroup());
    }
}
