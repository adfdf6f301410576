package io.moldau.broker.component.silence;

import io.moldau.broker.component.Component;
import io.moldau.broker.component.MetricValues;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.component.Publishers;
import io.moldau.broker.config.ClusterKeys;
import io.moldau.broker.config.MoldauKeys;
import io.moldau.broker.peer.BrokerLinks;
import io.moldau.broker.peer.PeerVersions;
import io.moldau.broker.replica.PeerActivity;
import io.moldau.common.MoldauVersion;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.time.TimerTask;
import io.moldau.metadata.controller.SilenceReports;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import io.moldau.metadata.message.ReportSilenceRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Watches the brokers that this one replicates with, and reports silent ones to the controller
/// ([SilenceReports]), as well as those that send no responses ([ResponseWatch]). It ticks on the timer's thread,
/// because a hung disk can hold the background threads, and only while there are other brokers. Its monitor guards
/// the state and is not held while sending.
public final class SilenceComponent implements Component, MetadataPublisher, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SilenceComponent.class);

    private static final long DEFAULT_TIMEOUT_MS = 2_000;
    private static final long MIN_TIMEOUT_MS = 1_000;

    /// By then the controller has fenced a broker that hangs.
    private static final int TIMEOUTS_UNTIL_HAZARD = 5;

    private final NodeContext node;
    private final PeerActivity activity;
    private final LongSupplier brokerEpoch;
    private final BrokerLinks links;
    private final long timeoutMs;

    private final Map<Integer, PeerSilence> peers = new TreeMap<>();
    private final ResponseWatch responses;
    private final EligiblePeers eligiblePeers;
    private List<Integer> brokenLinks = List.of();

    private @Nullable TimerTask next;
    private long tickedNanos;
    private long plannedMs;
    private boolean reporting;
    private boolean reportedAny;
    private long probes;
    private boolean closed;

    public SilenceComponent(NodeContext node, PeerActivity activity, LongSupplier brokerEpoch) {
        this.node = node;
        this.activity = activity;
        this.brokerEpoch = brokerEpoch;
        this.responses = new ResponseWatch(activity);
        this.eligiblePeers = new EligiblePeers(node.nodeId());
        this.timeoutMs = timeoutMs(
                node.config().get(MoldauKeys.BROKER_SILENCE_TIMEOUT_MS),
                node.config().get(ClusterKeys.BROKER_SESSION_TIMEOUT_MS));
        String listener = node.interBrokerListener();
        this.links = new BrokerLinks(
                broker -> broker.listener(listener), "probe", node.platform().brokers(), node::image);
        node.closings().add("watch for silent brokers", this);
    }

    /// An operator who has raised the session timeout expects longer pauses, so the default follows it.
    static long timeoutMs(long configured, long sessionMs) {
        if (configured < 0) {
            return Math.max(DEFAULT_TIMEOUT_MS, sessionMs * 2 / 9);
        }
        return configured == 0 ? 0 : Math.max(MIN_TIMEOUT_MS, configured);
    }

    @Override
    public void addPublishers(Publishers publishers) {
        publishers.add(Publishers.Phase.REPLICAS, links, this);
    }

    @Override
    public String name() {
        return "silent brokers";
    }

    @Override
    public synchronized void onMetadataUpdate(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
        eligiblePeers.apply(delta.topicsDelta());
        if (closed || timeoutMs == 0 || !image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_2)) {
            return;
        }
        if (next != null && delta.clusterDelta().changedBrokers().isEmpty()) {
            return;
        }
        peers.entrySet().removeIf(peer -> {
            BrokerRegistration broker = image.cluster().broker(peer.getKey());
            return broker == null
                    || !broker.isActive()
                    || broker.epoch() != peer.getValue().brokerEpoch();
        });
        for (BrokerRegistration broker : image.cluster().brokers()) {
            if (broker.isActive() && broker.id() != node.nodeId()) {
                peers.computeIfAbsent(broker.id(), _ -> new PeerSilence(broker.epoch()));
            }
        }
        activity.watchOnly(peers.keySet());
        if (next == null) {
            schedule();
        }
    }

    private void schedule() {
        tickedNanos = node.time().nanoseconds();
        plannedMs = reportedAny ? PeerSilence.TICK_MS : Long.MAX_VALUE;
        for (PeerSilence peer : peers.values()) {
            plannedMs = Math.min(plannedMs, peer.nextTickMs());
        }
        plannedMs = Math.min(plannedMs, responses.nextTickMs());
        next = peers.isEmpty()
                ? null
                : node.timer().schedule(tickedNanos + TimeUnit.MILLISECONDS.toNanos(plannedMs), this::tick);
    }

    private void tick() {
        decide().forEach(Runnable::run);
    }

    private synchronized List<Runnable> decide() {
        if (closed) {
            return List.of();
        }
        long elapsedMs = TimeUnit.NANOSECONDS.toMillis(node.time().nanoseconds() - tickedNanos);
        List<Runnable> sends = new ArrayList<>();
        List<ReportSilenceRequest.SilentBroker> silent = new ArrayList<>();
        peers.forEach((id, peer) -> {
            if (peer.tick(elapsedMs, plannedMs, Math.floorDiv(activity.takeAgeNanos(id), 1_000_000))) {
                probes++;
                sends.add(() -> probe(id, peer::probed));
            }
            // Silences that began together reach the timeout at different ticks, and the controller must see them all.
            if (peer.isSuspect()) {
                silent.add(ReportSilenceRequest.SilentBroker.newBuilder()
                        .setBrokerId(id)
                        .setBrokerEpoch(peer.brokerEpoch())
                        .setSilentMs(peer.silentMs())
                        .build());
            }
        });
        if (silent.stream().allMatch(peer -> peer.getSilentMs() < timeoutMs)) {
            silent.clear();
        }
        MetadataImage image = node.image();
        Set<Integer> eligible =
                image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_16) ? eligiblePeers.brokers() : Set.of();
        List<Integer> unresponsive = tickResponses(image, eligible, elapsedMs, sends);
        boolean any = !silent.isEmpty() || !unresponsive.isEmpty();
        if (!reporting && (reportedAny || any)) {
            reporting = true;
            reportedAny = any;
            List<Integer> responsive = responses.responsive(eligible);
            sends.add(() -> send(silent, unresponsive, responsive));
        }
        schedule();
        return sends;
    }

    /// @return the brokers that have not responded for the timeout
    private List<Integer> tickResponses(
            MetadataImage image, Set<Integer> eligible, long elapsedMs, List<Runnable> sends) {
        responses.tick(image.cluster(), peers.keySet(), eligible, elapsedMs, plannedMs, id -> {
            probes++;
            sends.add(() -> probe(id, responded -> responses.probed(id, responded)));
        });
        updateHazards(responses.silentFor(TIMEOUTS_UNTIL_HAZARD * timeoutMs));
        return image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_13)
                ? responses.silentFor(timeoutMs)
                : List.of();
    }

    private void updateHazards(List<Integer> broken) {
        for (int id : brokenLinks) {
            if (!broken.contains(id)) {
                node.hazards().clear(Hazard.BROKER_LISTENER_UNREACHABLE, "link to broker " + id);
            }
        }
        for (int id : broken) {
            node.hazards()
                    .raise(
                            Hazard.BROKER_LISTENER_UNREACHABLE,
                            "link to broker " + id,
                            "Broker " + node.nodeId() + " gets no response from broker " + id + " on listener "
                                    + node.interBrokerListener() + ", although that is not fenced. Replication,"
                                    + " transactions and share groups that need this link wait. Check the network"
                                    + " between the two in both directions, and that broker's advertised.listeners.");
        }
        brokenLinks = broken;
    }

    /// @param done is called under the monitor, with whether the broker has responded
    private void probe(int brokerId, Consumer<Boolean> done) {
        var _ = links.send(brokerId, PeerVersions.REQUEST_VERSION, PeerVersions.request(), timeoutMs)
                .whenComplete((response, failure) -> {
                    if (response != null) {
                        response.close();
                    } else {
                        LOG.debug("probe failed broker={}", brokerId, failure);
                    }
                    synchronized (this) {
                        done.accept(response != null);
                    }
                });
    }

    private void send(
            List<ReportSilenceRequest.SilentBroker> silent, List<Integer> unresponsive, List<Integer> responsive) {
        ReportSilenceRequest request = ReportSilenceRequest.newBuilder()
                .setBrokerId(node.nodeId())
                .setBrokerEpoch(brokerEpoch.getAsLong())
                .addAllSilent(silent)
                .addAllUnresponsiveLeaders(unresponsive)
                .addAllResponsiveLeaders(responsive)
                .setTimeoutMs(timeoutMs)
                .setHeartbeatIntervalMs(node.config().get(ClusterKeys.BROKER_HEARTBEAT_INTERVAL_MS))
                .build();
        var _ = node.platform().controller().call(SilenceReports.CALL, request).whenComplete((_, failure) -> {
            if (failure != null) {
                LOG.debug("silent brokers were not reported; the next tick retries", failure);
            }
            synchronized (this) {
                reporting = false;
            }
        });
    }

    @Override
    public synchronized void report(MetricValues metrics) {
        metrics.add("moldau_replica_silent_peers", (double) peers.values().stream()
                .filter(peer -> peer.silentMs() >= timeoutMs)
                .count());
        metrics.add("moldau_replica_peer_probes_total", (double) probes);
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            if (next != null) {
                next.cancel();
            }
        }
        links.close();
    }
}
