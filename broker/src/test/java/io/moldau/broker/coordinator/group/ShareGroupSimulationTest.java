package io.moldau.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.testing.Seeds;
import io.moldau.wire.message.ShareGroupHeartbeatResponseData;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Members of a share group that join, beat, leave and crash by chance while topics grow, share coordinators refuse,
/// commits fail and the shard moves: nobody gets a partition without state, and in the end every partition is read.
class ShareGroupSimulationTest {

    private static final class Client {
        private final int number;
        private boolean running;
        private String id = "";
        private int lives;
        private int epoch;
        private Map<Uuid, Set<Integer>> has = new TreeMap<>();
        private @Nullable Answer<ShareGroupHeartbeatResponseData> beating;

        Client(int number) {
            this.number = number;
        }

        void start() {
            running = true;
            id = "client" + number + "-" + ++lives;
            rejoin();
        }

        void rejoin() {
            epoch = 0;
            has = new TreeMap<>();
            beating = null;
        }
    }

    /// Partitions whose state was founded at some time.
    private final Map<Uuid, Set<Integer>> founded = new HashMap<>();

    @Seeds(count = 80)
    void members(long seed) {
        var random = new SplittableRandom(seed);
        var it = new ShareHarness(GroupCoordinatorConfig.DEFAULTS, seed, random.nextInt(2) * 1_000);
        founded.clear();
        it.base().topic("t", 1 + random.nextInt(6));
        var clients = new ArrayList<Client>();
        for (int i = 0; i < 5; i++) {
            clients.add(new Client(i));
        }
        for (int step = 0; step < 300; step++) {
            chance(random, it, clients);
            clients.stream().filter(client -> client.running).forEach(client -> beat(it, client));
            it.base().advance(random.nextInt(4_000));
        }
        settle(it, clients);
    }

    private void chance(SplittableRandom random, ShareHarness it, List<Client> clients) {
        var client = clients.get(random.nextInt(clients.size()));
        switch (random.nextInt(24)) {
            case 0, 1, 2 -> {
                if (!client.running) {
                    client.start();
                }
            }
            case 3 -> {
                if (client.running && client.epoch > 0) {
                    it.send(it.beat(client.id, -1));
                    client.running = false;
                }
            }
            case 4 -> client.running = false; // crashes: its session runs out
            case 5 -> it.base().refuseNextWrite(Errors.NOT_ENOUGH_REPLICAS);
            case 6 -> it.base().holdCommits();
            case 7, 8, 9 -> it.base().commitAll();
            case 10 -> {
                it.base().commitAll();
                it.base().restart();
            }
            case 11 -> {
                var name = random.nextBoolean() ? "t" : "u";
                var topic = it.base().image().topics().topic(name);
                it.base()
                        .topic(
                                name,
                                topic == null
                                        ? 1
                                        : Math.min(9, topic.partitions().size() + random.nextInt(2)));
            }
            case 12 -> found(it, Set.of(random.nextInt(4)));
            case 13 -> it.questions().clear(); // no answer ever comes
            default -> found(it, Set.of());
        }
    }

    private void found(ShareHarness it, Set<Integer> refused) {
        it.questions()
                .forEach(question -> question.topics()
                        .forEach(topic -> topic.partitions().stream()
                                .filter(partition -> !refused.contains(partition.partition()))
                                .forEach(partition -> founded.computeIfAbsent(topic.topicId(), id -> new HashSet<>())
                                        .add(partition.partition()))));
        it.found(refused);
    }

    private void beat(ShareHarness it, Client client) {
        if (client.beating == null) {
            client.beating =
                    it.send(client.epoch == 0 ? it.joining(client.id, "t", "u") : it.beat(client.id, client.epoch));
        }
        var beating = client.beating;
        if (!beating.isThere()) {
            return;
        }
        client.beating = null;
        var response = beating.get();
        switch (Errors.forCode(response.errorCode())) {
            case NONE -> {
                client.epoch = response.memberEpoch();
                if (response.assignment() != null) {
                    client.has = ShareHarness.assigned(response);
                }
                client.has.forEach((topic, partitions) -> assertThat(founded.getOrDefault(topic, Set.of()))
                        .as("what has state")
                        .containsAll(partitions));
            }
            case FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID, GROUP_ID_NOT_FOUND -> client.rejoin();
            case COORDINATOR_NOT_AVAILABLE -> {}
            default -> throw new AssertionError("a heartbeat was answered with " + response);
        }
    }

    /// When nothing happens any more, all is read by those who are there, and the members have what the group thinks.
    private void settle(ShareHarness it, List<Client> clients) {
        it.base().commitAll();
        if (clients.stream().noneMatch(client -> client.running)) {
            clients.getFirst().start();
        }
        for (int round = 0; round < 20; round++) {
            found(it, Set.of());
            it.base().advance(GroupHarness.CONSUMER_HEARTBEAT_MS);
            clients.stream().filter(client -> client.running).forEach(client -> beat(it, client));
        }
        var read = new HashMap<Uuid, Set<Integer>>();
        for (var client : clients) {
            if (client.running) {
                assertThat(client.has)
                        .isEqualTo(it.group().member(client.id).assignment().partitions());
                client.has.forEach((topic, partitions) ->
                        read.computeIfAbsent(topic, id -> new HashSet<>()).addAll(partitions));
            }
        }
        var all = new HashMap<Uuid, Set<Integer>>();
        for (var name : List.of("t", "u")) {
            var topic = it.base().image().topics().topic(name);
            if (topic != null) {
                all.put(topic.id(), new HashSet<>(topic.partitions().keySet()));
            }
        }
        assertThat(read).isEqualTo(all);
        int epoch = it.group().epoch();
        clients.stream().filter(client -> client.running).forEach(client -> beat(it, client));
        assertThat(it.group().epoch()).as("all is quiet").isEqualTo(epoch);
    }
}
