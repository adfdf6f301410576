package io.moldau.metadata.controller;

import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.TopicsImage;
import io.moldau.metadata.message.ReportSilenceRequest;
import io.moldau.metadata.message.ReportSilenceRequest.SilentBroker;
import io.moldau.metadata.message.ReportSilenceResponse;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Decides from brokers' reports that one of them hangs, before its session ends.
///
/// A broker's witnesses are the in-sync followers of its partitions and the leaders that have it in their ISR. All
/// of them must report it. A single witness may itself be the faulty one, and leaders that miss all their peers
/// show a fault of the network, so then a heartbeat must be overdue as well.
/// Each time that a broker is fenced this way, the next time takes twice the silence, which ends flapping.
///
/// Pure: the time comes with each call. Owned by the controller's thread. It holds one report for each broker.
public final class SilenceReports {

    public static final NodeCall<ReportSilenceRequest, ReportSilenceResponse> CALL = new NodeCall<>(
            "reportSilence",
            20_015,
            NodeCall.Lane.HEARTBEATS,
            ReportSilenceRequest.getDefaultInstance(),
            ReportSilenceResponse.getDefaultInstance(),
            ReportSilenceRequest::getSeen,
            (request, seen) -> request.toBuilder().setSeen(seen).build());

    /// Witnesses repeat their reports four times a second.
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long HEARTBEAT_GRACE_MS = 500;
    private static final long REMEMBERED_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final int MAX_DOUBLINGS = 8;

    record Hung(int brokerId, long brokerEpoch, Set<Integer> witnesses) {}

    private record Report(ReportSilenceRequest request, long nanos) {}

    /// @param leads whether one of them follows this broker
    private record Peers(Set<Integer> ids, boolean leads) {}

    private record Fencings(int count, long lastNanos) {}

    private final Map<Integer, Report> reports = new HashMap<>();
    private final Map<Integer, Fencings> fencings = new HashMap<>();

    /// When each broker last missed all its peers. Links return one by one, so the last peer to respond looks hung.
    private final Map<Integer, Long> isolatedNanos = new HashMap<>();

    /// Finding them scans all partitions, and reports repeat.
    private final Map<Integer, Peers> peers = new HashMap<>();

    private @Nullable TopicsImage peersOf;

    /// Returns the brokers to fence now.
    ///
    /// @param heartbeatAgeMs the time since a broker's last heartbeat
    /// @param needsFollowers whether a broker's partitions take no writes without its followers
    List<Hung> add(
            MetadataImage image,
            ReportSilenceRequest request,
            IntToLongFunction heartbeatAgeMs,
            IntPredicate needsFollowers,
            long nowNanos) {
        reports.values().removeIf(report -> nowNanos - report.nanos() > FRESH_NANOS);
        fencings.values().removeIf(earlier -> nowNanos - earlier.lastNanos() > REMEMBERED_NANOS);
        reports.put(request.getBrokerId(), new Report(request, nowNanos));
        isolatedNanos.values().removeIf(nanos -> nowNanos - nanos > LinkReports.LASTING_NANOS);
        if (missesAllPeers(request, image)) {
            isolatedNanos.put(request.getBrokerId(), nowNanos);
        }
        var hung = new ArrayList<Hung>();
        for (SilentBroker silent : request.getSilentList()) {
            BrokerRegistration broker = image.cluster().broker(silent.getBrokerId());
            if (broker == null || !broker.isActive()) {
                continue;
            }
            Set<Integer> witnesses =
                    new TreeSet<>(peers(image.topics(), broker.id()).ids());
            witnesses.removeIf(id -> !image.cluster().isActive(id));
            int count = fencings.getOrDefault(broker.id(), new Fencings(0, 0)).count();
            boolean overdue =
                    heartbeatAgeMs.applyAsLong(broker.id()) > request.getHeartbeatIntervalMs() + HEARTBEAT_GRACE_MS;
            boolean enough = overdue
                    ? !witnesses.isEmpty()
                    : witnesses.size() > 1
                            && witnesses.stream()
                                    .allMatch(id -> isCredible(id, image, () -> needsFollowers.test(broker.id())));
            if (enough && witnesses.stream().allMatch(id -> names(reports.get(id), broker, count))) {
                hung.add(new Hung(broker.id(), broker.epoch(), witnesses));
                fencings.put(broker.id(), new Fencings(Math.min(count + 1, MAX_DOUBLINGS), nowNanos));
                // This fencing changes the witnesses of the others, and uses up the evidence.
                reports.clear();
                break;
            }
        }
        return hung;
    }

    /// False if the witness has just missed all its peers. One that only follows has no other peers than the leaders,
    /// which may all be in one rack. It may as well be the one that is cut off, so it counts only against a leader
    /// that cannot serve without followers.
    private boolean isCredible(int witness, MetadataImage image, BooleanSupplier harmless) {
        return !isolatedNanos.containsKey(witness)
                || (!peers(image.topics(), witness).leads() && harmless.getAsBoolean());
    }

    /// Whether the sender misses several brokers, and hears none of those that it replicates with.
    private boolean missesAllPeers(ReportSilenceRequest request, MetadataImage image) {
        Set<Integer> missed = request.getSilentList().stream()
                .map(SilentBroker::getBrokerId)
                .filter(image.cluster()::isActive)
                .collect(Collectors.toSet());
        return missed.size() > 1
                && peers(image.topics(), request.getBrokerId()).ids().stream()
                        .noneMatch(id -> image.cluster().isActive(id) && !missed.contains(id));
    }

    private static boolean names(@Nullable Report report, BrokerRegistration broker, int doublings) {
        return report != null
                && report.request().getSilentList().stream()
                        .anyMatch(silent -> silent.getBrokerId() == broker.id()
                                && silent.getBrokerEpoch() == broker.epoch()
                                && silent.getSilentMs() >> doublings
                                        >= report.request().getTimeoutMs());
    }

    @SuppressWarnings("ReferenceEquality") // An unchanged image is the same object, and equals is slow.
    private Peers peers(TopicsImage topics, int brokerId) {
        if (peersOf != topics) {
            peersOf = topics;
            peers.clear();
        }
        return peers.computeIfAbsent(brokerId, _ -> {
            Set<Integer> found = new TreeSet<>();
            boolean leads = false;
            for (TopicImage topic : topics.topics()) {
                for (PartitionRegistration partition : topic.partitions().values()) {
                    if (partition.leader() == brokerId) {
                        found.addAll(partition.isr());
                        leads |= partition.isr().size() > 1;
                    } else if (partition.hasLeader() && partition.isr().contains(brokerId)) {
                        found.add(partition.leader());
                    }
                }
            }
            found.remove(brokerId);
            return new Peers(found, leads);
        });
    }

    void clear() {
        reports.clear();
        fencings.clear();
        isolatedNanos.clear();
        peers.clear();
        peersOf = null;
    }
}
