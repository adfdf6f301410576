package io.moldau.metadata.balance;

import io.moldau.metadata.balance.PartitionModel.Freedom;
import io.moldau.metadata.balance.PartitionModel.Why;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataWeight;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.partition.Placed;
import io.moldau.metadata.record.PlacedRecord.Cause;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The cluster as it is when all running reassignments have ended. Goals change it, and the difference from the
/// image is the plan. Owned by the thread that plans.
final class ClusterModel {

    final PlanInput input;

    /// By id. Includes brokers that have replicas and are not registered.
    final List<BrokerModel> brokers = new ArrayList<>();

    final List<PartitionModel> partitions = new ArrayList<>();
    final List<Blocker> blockers = new ArrayList<>();

    private final Map<Integer, BrokerModel> byId = new HashMap<>();
    private final List<Change> journal = new ArrayList<>();

    @SuppressWarnings("ArrayRecordComponent") // Private, and never compared.
    private record Change(
            PartitionModel partition,
            BrokerModel[] before,
            @Nullable Why why) {}

    ClusterModel(PlanInput input) {
        this.input = input;
        MetadataImage image = input.image();
        MetadataWeight weight = MetadataWeight.of(image);
        var ids = new TreeSet<>(image.cluster().brokerMap().keySet());
        ids.addAll(weight.replicas().keySet());
        // With one rack there is nothing to spread over, and its replicas could not move to brokers without a rack.
        boolean hasRacks = image.cluster().brokers().stream()
                        .map(BrokerRegistration::rack)
                        .filter(Objects::nonNull)
                        .distinct()
                        .count()
                > 1;
        for (int id : ids) {
            var broker =
                    new BrokerModel(id, brokers.size(), input, weight.topicBytes() + weight.otherBytes(), hasRacks);
            brokers.add(broker);
            byId.put(id, broker);
        }
        var loads = new PartitionLoads(image, input.reports().values());
        for (TopicImage topic : image.topics().topics()) {
            var model = new TopicModel(topic, brokers.size());
            topic.partitions().forEach((number, registration) -> add(model, number, registration, loads));
        }
    }

    private void add(TopicModel topic, int number, PartitionRegistration registration, PartitionLoads loads) {
        BrokerModel[] replicas =
                registration.targetReplicas().stream().map(this::broker).toArray(BrokerModel[]::new);
        var partition =
                new PartitionModel(topic, number, registration, replicas, loads, freedom(registration, replicas));
        partitions.add(partition);
        topic.partitions.add(partition);
        count(partition, 1);
        for (BrokerModel replica : replicas) {
            replica.seen.add(partition);
            // The reported free space already lacks the replicas that exist.
            replica.freeBytes += registration.addingReplicas().contains(replica.id) ? 0 : partition.bytes;
        }
        registration.removingReplicas().forEach(id -> broker(id).freeBytes += partition.bytes);
    }

    private Freedom freedom(PartitionRegistration registration, BrokerModel[] replicas) {
        if (registration.isReassigning()
                || registration.isr().size() < replicas.length
                || !registration.hasLeader()
                || registration.placed().isHeld(input.nowMs(), input.settings().manualHoldMs())) {
            return Freedom.NONE;
        }
        for (BrokerModel replica : replicas) {
            if (!replica.up) {
                return Freedom.NONE;
            }
        }
        if (replicas.length == 1 && replicas[0].lostDirectory) {
            return Freedom.REPAIR;
        }
        Placed placed = registration.placed();
        if (!placed.byBalancer()
                || placed.cause() == Cause.DRAIN
                || input.nowMs() - placed.timeMs() >= input.settings().cooldownMs()) {
            return Freedom.ALL;
        }
        return placed.cause() == Cause.THROUGHPUT ? Freedom.REPAIR : Freedom.LEADER;
    }

    private BrokerModel broker(int id) {
        return Objects.requireNonNull(byId.get(id));
    }

    List<BrokerModel> brokers(Predicate<BrokerModel> wanted) {
        return brokers.stream().filter(wanted).toList();
    }

    /// Whether a goal other than a drain may move the replica, as far as its two brokers are concerned.
    boolean mayMove(PartitionModel partition, BrokerModel from, BrokerModel to) {
        if (!to.target || to.avoided || !to.hasMemory() || partition.has(to) || partition.rackGain(from, to) < 0) {
            return false;
        }
        if (partition.isLedBy(from) && !to.leads) {
            return false;
        }
        // The second case is for brokers that share one disk.
        return to.hasDiskSpace(partition.bytes)
                && (to.diskShare(partition.bytes) <= BrokerModel.DISK_TARGET
                        || (to.diskBytes == from.diskBytes
                                && Math.abs(to.diskShare(partition.bytes) - from.diskShare(0)) <= 0.01));
    }

    /// Whether moving this replica for balance would take leadership from a broker against the settings.
    boolean isPinnedLeader(PartitionModel partition, BrokerModel broker) {
        return !input.movesLeaders() && (partition.isLedBy(broker) || partition.registration.leader() == broker.id);
    }

    /// `to` takes the place of `from`, also as the preferred leader.
    void move(PartitionModel partition, BrokerModel from, BrokerModel to, Why why) {
        BrokerModel[] next = partition.replicas.clone();
        next[PartitionModel.indexOf(next, from)] = to;
        if (PartitionModel.indexOf(partition.listedOn, to) < 0) {
            partition.listedOn = Arrays.copyOf(partition.listedOn, partition.listedOn.length + 1);
            partition.listedOn[partition.listedOn.length - 1] = to;
            to.seen.add(partition);
        }
        // The first goal that needs a copy is the reason of the move.
        change(partition, next, partition.why != null && copies(partition) ? partition.why : why);
    }

    /// Makes one of the replicas the preferred leader.
    void lead(PartitionModel partition, BrokerModel to, Why why) {
        BrokerModel[] next = partition.replicas.clone();
        next[PartitionModel.indexOf(next, to)] = next[0];
        next[0] = to;
        change(partition, next, partition.why != null && copies(partition) ? partition.why : why);
    }

    private static boolean copies(PartitionModel partition) {
        return Arrays.stream(partition.replicas)
                .anyMatch(replica -> !partition.registration.targetReplicas().contains(replica.id));
    }

    private void change(PartitionModel partition, BrokerModel[] next, Why why) {
        journal.add(new Change(partition, partition.replicas, partition.why));
        set(partition, next, why);
    }

    /// The number of changes so far, to which [#undoTo] can go back.
    int changes() {
        return journal.size();
    }

    void undoTo(int changes) {
        while (journal.size() > changes) {
            Change last = journal.removeLast();
            set(last.partition(), last.before(), last.why());
        }
    }

    private static void set(PartitionModel partition, BrokerModel[] replicas, @Nullable Why why) {
        count(partition, -1);
        partition.replicas = replicas;
        partition.why = why;
        count(partition, 1);
    }

    private static void count(PartitionModel partition, int sign) {
        for (int i = 0; i < partition.replicas.length; i++) {
            BrokerModel broker = partition.replicas[i];
            broker.replicas += sign;
            broker.leaders += i == 0 ? sign : 0;
            broker.bytes += sign * partition.bytes;
            broker.freeBytes -= sign * partition.bytes;
            broker.traffic += sign * partition.traffic(i == 0);
            partition.topic.count(broker, i == 0, sign);
        }
    }

    /// What differs from the image, in the order in which the goals first changed it.
    BalancePlan plan() {
        var changed = new LinkedHashSet<PartitionModel>();
        journal.forEach(change -> changed.add(change.partition()));
        var moves = new ArrayList<Move>();
        for (PartitionModel partition : changed) {
            List<Integer> from = partition.registration.targetReplicas();
            List<Integer> to =
                    Arrays.stream(partition.replicas).map(broker -> broker.id).toList();
            Why why = partition.why;
            if (why != null && !(from.containsAll(to) && from.getFirst().equals(to.getFirst()))) {
                var key = new PartitionKey(partition.topic.id, partition.number);
                moves.add(new Move(key, partition.topic.name, from, to, partition.bytes, why.cause(), why.reason()));
            }
        }
        return new BalancePlan(List.copyOf(moves), List.copyOf(blockers));
    }
}
