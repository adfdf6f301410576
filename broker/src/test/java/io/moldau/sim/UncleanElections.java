package io.moldau.sim;

import io.moldau.common.TopicPartition;
import io.moldau.metadata.image.ConfigResource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Seeds in which brokers run in turns, so that replicas which lack committed records are elected. Records are
/// deleted meanwhile, and logs become empty while the producers pause. The [AgreementChecker] judges them.
final class UncleanElections {

    static final long FIRST_SEED = 900_000;

    private static final String ENABLE = "remote.storage.enable";
    private static final String TOPIC = SimulatedCluster.topic(0);

    private final SimulatedCluster cluster;
    private final SplittableRandom random;
    private final AgreementChecker agreement;
    private final List<SimulatedNode> brokers;
    private boolean wasTiered;
    private boolean calm;

    UncleanElections(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.scheduler().split();
        this.agreement = new AgreementChecker(cluster);
        this.brokers = cluster.nodes().stream()
                .filter(node -> cluster.scenario().isBroker(node.id()))
                .toList();
    }

    static boolean isIn(long seed) {
        return SeedFamily.UNCLEAN_ELECTIONS.isIn(seed);
    }

    static boolean switchesTier(long seed) {
        return Tiering.isIn(seed) && seed % 5 < 2;
    }

    /// In addition to those of other families.
    static Map<String, String> topicSettings(long seed) {
        var settings = new TreeMap<>(Map.of("unclean.leader.election.enable", "true"));
        if (Tiering.isIn(seed)) {
            settings.put("remote.log.delete.on.disable", "true");
            settings.put("local.retention.ms", seed % 3 == 0 ? "-2" : "300");
        }
        return settings;
    }

    AgreementChecker agreement() {
        return agreement;
    }

    int rounds() {
        return 6 + random.nextInt(8);
    }

    /// Chooses the brokers that run next.
    ///
    /// @return for how many seconds
    int fault() {
        agreement.checkAcknowledged();
        int seconds = 2 + random.nextInt(5);
        int running = random.nextInt(3) == 0 ? -1 : 1 + random.nextInt((1 << brokers.size()) - 1);
        for (int i = 0; i < brokers.size(); i++) {
            SimulatedNode node = brokers.get(i);
            if ((running >> i & 1) == 0) {
                cluster.crash(
                        node, random.nextInt(4) > 0 ? SimulatedNode.End.KILLED : SimulatedNode.End.POWER_LOST_CLEAN);
            } else if (!node.isRunning()) {
                within(1, node::start);
            }
        }
        if (random.nextInt(3) == 0) {
            within(seconds, () -> cluster.clients().pauseProducers(1 + random.nextInt(10)));
        }
        if (random.nextInt(3) == 0) {
            within(seconds, () -> cluster.clients().pauseProducer(0, 1 + random.nextInt(20)));
        }
        if (random.nextInt(6) == 0) {
            within(seconds, this::reassign);
        }
        if (Tiering.isIn(cluster.seed())) {
            cluster.store(Tiering.URL).setDown(random.nextInt(6) == 0);
            if (switchesTier(cluster.seed()) && random.nextInt(3) == 0) {
                cluster.admin().setOfTopic(TOPIC, ENABLE, Boolean.toString(!isTiered()));
            }
        }
        return seconds;
    }

    private void reassign() {
        var replicas = new ArrayList<>(brokers.stream().map(SimulatedNode::id).toList());
        Collections.shuffle(replicas, random);
        cluster.admin()
                .reassign(
                        new TopicPartition(TOPIC, 0),
                        replicas.subList(0, cluster.redundancy().replicas()));
    }

    /// Reports to the checker when tiering is switched off.
    void watchSwitches() {
        if (wasTiered && !isTiered()) {
            cluster.log().note(null, "tier switched off", "");
            agreement.tierSwitchedOff();
        }
        wasTiered = isTiered();
        cluster.scheduler().after(TimeUnit.MILLISECONDS.toNanos(100), null, "watch the tier", this::watchSwitches);
    }

    private boolean isTiered() {
        var settings = cluster.checks().metadata().image().configs().overrides(ConfigResource.topic(TOPIC));
        return "true".equals(settings.get(ENABLE));
    }

    void calmDown() {
        calm = true;
        cluster.store(Tiering.URL).setDown(false);
        brokers.stream().filter(node -> !node.isRunning()).forEach(SimulatedNode::start);
    }

    private void within(int seconds, Runnable task) {
        cluster.scheduler().after(random.nextLong(TimeUnit.SECONDS.toNanos(seconds)), null, "turn", () -> {
            if (!calm) {
                task.run();
            }
        });
    }
}
