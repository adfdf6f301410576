package io.moldau.sim;

import io.moldau.broker.coordinator.group.OffsetsTopic;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The applications that use a simulated cluster, and what each still has to do.
final class Clients {

    private final SimulatedCluster cluster;
    private final Scenario scenario;
    private final SplittableRandom random;
    private final List<SimulatedProducer> producers = new ArrayList<>();
    private final List<SimulatedConsumer> consumers = new ArrayList<>();
    private final List<SimulatedCommitter> committers = new ArrayList<>();
    private final List<SimulatedMember> members = new ArrayList<>();
    private final List<SimulatedTransactor> transactors = new ArrayList<>();
    private final List<SimulatedShareConsumer> shareConsumers = new ArrayList<>();
    private final List<SimulatedDeleter> deleters = new ArrayList<>();
    private long committedBefore = -1;
    private int membersCommittedBefore = -1;

    Clients(SimulatedCluster cluster, SplittableRandom random) {
        this.cluster = cluster;
        this.scenario = cluster.scenario();
        this.random = random;
    }

    /// As soon as all topics exist.
    void start() {
        cluster.scheduler().after(200_000_000, cluster.admin(), "start clients", () -> {
            MetadataImage image = cluster.checks().metadata().image();
            List<TopicIdPartition> partitions = partitions(image);
            if (partitions.size() < scenario.topics() * scenario.partitions()
                    || image.topics().topic(OffsetsTopic.NAME) == null) {
                start();
                return;
            }
            for (int i = 0; i < 2; i++) {
                var producer = new SimulatedProducer(cluster, i);
                partitions.forEach(producer::use);
                start(producers, producer);
            }
            if (!scenario.losesRecords()) {
                startOthers(partitions);
            } else if (cluster.agreement() != null) {
                start(deleters, new SimulatedDeleter(cluster, partitions));
            }
        });
    }

    private void startOthers(List<TopicIdPartition> partitions) {
        int number = 0;
        for (TopicIdPartition partition : partitions) {
            start(consumers, new SimulatedConsumer(cluster, number, partition, false));
            if (number < 2) {
                start(committers, new SimulatedCommitter(cluster, number, partition));
            }
            number++;
        }
        for (int i = 0; i < scenario.transactors(); i++) {
            for (int of = 0; of < 2; of++) {
                start(transactors, new SimulatedTransactor(cluster, i, of == 0, partitions));
            }
        }
        for (TopicIdPartition partition : scenario.transactors() > 0 ? partitions : List.<TopicIdPartition>of()) {
            start(consumers, new SimulatedConsumer(cluster, 10 + number++, partition, true));
        }
        for (int i = 0; i < scenario.shareConsumers(); i++) {
            start(shareConsumers, new SimulatedShareConsumer(cluster, i, partitions));
        }
        // The GroupChecker does not know the generations and commits that a backup holds.
        String team = cluster.restore() == null ? "team-0" : "team-1";
        for (int i = 0; i < scenario.members(); i++) {
            start(members, new SimulatedMember(cluster, team, i, random.nextInt(3) == 0, partitions));
        }
        if (Deletions.isIn(cluster.seed())) {
            start(deleters, new SimulatedDeleter(cluster, partitions));
        }
        if (cluster.lastingFaults() instanceof LastingFaults faults) {
            watch(new ServiceChecker(cluster, faults), partitions);
        }
    }

    private static <C extends SimulatedClient> void start(List<C> running, C client) {
        running.add(client);
        client.start();
    }

    private void watch(ServiceChecker service, List<TopicIdPartition> partitions) {
        for (SimulatedProducer producer : producers) {
            partitions.forEach(it -> service.watch(producer.name(), it, () -> producer.acknowledged(it)));
        }
        for (SimulatedConsumer consumer : consumers) {
            if (consumer.isCommittedOnly()) {
                service.watch(consumer.name(), consumer::position);
            } else {
                service.watch(consumer.name(), consumer.partition(), consumer::position);
            }
        }
        committers.forEach(committer -> service.watch(committer.name(), committer::progress));
        if (!members.isEmpty()) {
            service.watch(
                    "the group",
                    () -> members.stream().mapToInt(SimulatedMember::commits).sum());
        }
        if (!transactors.isEmpty()) {
            service.watch("the transactional producers", cluster.checks().transactions()::reportedEnds);
        }
        if (!shareConsumers.isEmpty()) {
            partitions.forEach(it -> service.watch(
                    "the share group in " + it.topicPartition(),
                    () -> cluster.checks().shares().confirmedCount(it)));
        }
    }

    /// New consumers read each partition from its beginning, at both isolation levels.
    void readAgain() {
        int number = 30;
        for (TopicIdPartition partition : partitions(cluster.checks().metadata().image())) {
            for (boolean committedOnly : scenario.transactors() > 0 ? List.of(false, true) : List.of(false)) {
                start(consumers, new SimulatedConsumer(cluster, number++, partition, committedOnly));
            }
        }
    }

    static List<TopicIdPartition> partitions(MetadataImage image) {
        List<TopicIdPartition> all = new ArrayList<>();
        for (int i = 0; ; i++) {
            TopicImage topic = image.topics().topic(SimulatedCluster.topic(i));
            if (topic == null) {
                return all;
            }
            topic.partitions()
                    .forEach((number, registration) ->
                            all.add(new TopicIdPartition(topic.id(), new TopicPartition(topic.name(), number))));
        }
    }

    boolean areStarted() {
        return !producers.isEmpty();
    }

    Optional<SimulatedCommitter> committerOf(TopicIdPartition partition) {
        return committers.stream()
                .filter(it -> it.partition().equals(partition))
                .findFirst();
    }

    void pauseProducers(int seconds) {
        producers.forEach(it -> it.pauseUntil(cluster.scheduler().now() + TimeUnit.SECONDS.toNanos(seconds)));
    }

    void pauseProducer(int number, int seconds) {
        producers.get(number).pauseUntil(cluster.scheduler().now() + TimeUnit.SECONDS.toNanos(seconds));
    }

    /// They begin nothing new and cause no faults of their own any more.
    void calmDown() {
        producers.forEach(SimulatedProducer::stopMakingRecords);
        members.forEach(SimulatedMember::calmDown);
        deleters.forEach(SimulatedDeleter::calmDown);
        shareConsumers.forEach(SimulatedShareConsumer::calmDown);
        for (int i = 0; i < transactors.size(); i++) {
            transactors.get(i).calmDown(i % 2 > 0);
        }
    }

    /// Groups must still work, not only have worked. The first call starts the count.
    boolean groupsProgress() {
        long now = committers.stream().mapToLong(SimulatedCommitter::progress).sum();
        if (committedBefore < 0) {
            committedBefore = now;
        }
        return committers.stream().allMatch(committer -> committer.progress() > 0)
                && now > committedBefore + 2L * committers.size()
                && areTogether();
    }

    /// Whether all members are in one generation and commit.
    private boolean areTogether() {
        if (members.isEmpty()) {
            return true;
        }
        int commits = members.stream().mapToInt(SimulatedMember::commits).sum();
        if (membersCommittedBefore < 0) {
            membersCommittedBefore = commits;
        }
        int generation = members.getFirst().generation();
        return generation >= 0
                && members.stream().allMatch(member -> member.generation() == generation)
                && commits > membersCommittedBefore + 2;
    }

    /// Null if every record is acknowledged.
    @Nullable
    String producerComplaint() {
        return producers.stream()
                .filter(it -> !it.isDone())
                .map(SimulatedProducer::waitsFor)
                .findFirst()
                .orElse(null);
    }

    /// Null if the share group has finished every record.
    @Nullable
    String shareComplaint() {
        return shareConsumers.isEmpty() ? null : shareConsumers.getFirst().complaint();
    }

    /// Null if consumers, transactional producers and the admin are done.
    @Nullable
    String complaint() {
        for (SimulatedConsumer consumer : consumers) {
            // Also of those who wait for transactions: none may hang.
            int committed =
                    cluster.checks().commits().history(consumer.partition()).size();
            if (consumer.position() < committed) {
                return consumer + " is at " + consumer.position() + " of " + committed;
            }
        }
        for (SimulatedTransactor transactor : transactors) {
            if (!transactor.isDone()) {
                return transactor + " is not done";
            }
        }
        return cluster.admin().isDone() ? null : "the admin has tasks left";
    }
}
