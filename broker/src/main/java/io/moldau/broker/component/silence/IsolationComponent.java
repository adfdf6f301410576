package io.moldau.broker.component.silence;

import io.moldau.broker.component.Component;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.config.ClusterKeys;
import io.moldau.broker.config.ReplicationKeys;
import io.moldau.broker.lifecycle.BrokerRegistrar;
import io.moldau.broker.peer.Reachability;
import io.moldau.broker.replica.PeerActivity;
import io.moldau.broker.request.ClientRedirects;
import io.moldau.broker.request.RequestRouter;
import io.moldau.common.Endpoint;
import io.moldau.common.hazard.Hazard;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.message.EndTxnRequestData;
import io.moldau.wire.message.OffsetCommitRequestData;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.TxnOffsetCommitRequestData;
import io.moldau.wire.protocol.Message;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// A leader that was replaced without its knowledge responds to fetches without records and accepts `acks=1`, so its
/// clients see no error. When [Isolation] suspects that, this raises a hazard and redirects the clients.
/// A broker whose quorum was replaced can lose `acks=all` records too, so it rejects records and commits.
public final class IsolationComponent implements Component {

    private static final long INTERVAL_MS = 1_000;

    private final NodeContext node;
    private final BrokerRegistrar registrar;
    private final PeerActivity activity;
    private final Supplier<OptionalLong> supersededNanos;
    private final Isolation isolation;
    private final ClientRedirects redirects = new ClientRedirects();
    /// Followers whose port refused the last probe.
    private final Set<Integer> stopped = ConcurrentHashMap.newKeySet();

    /// @param supersededNanos when a fenced voter last responded that a recovery has replaced this broker's quorum
    public IsolationComponent(
            NodeContext node,
            BrokerRegistrar registrar,
            PeerActivity activity,
            Supplier<OptionalLong> supersededNanos) {
        this.node = node;
        this.registrar = registrar;
        this.activity = activity;
        this.supersededNanos = supersededNanos;
        this.isolation = new Isolation(
                TimeUnit.MILLISECONDS.toNanos(node.config().get(ClusterKeys.BROKER_SESSION_TIMEOUT_MS)),
                TimeUnit.MILLISECONDS.toNanos(node.config().get(ReplicationKeys.REPLICA_FETCH_WAIT_MAX_MS)));
    }

    @Override
    public void addRoutes(RequestRouter.Builder routes) {
        routes.redirects(redirects);
    }

    @Override
    public void start() {
        node.tasks().every(INTERVAL_MS, "isolation check", this::check);
    }

    private synchronized void check() {
        long nowNanos = node.time().nanoseconds();
        long unconfirmedNanos = nowNanos - registrar.confirmedNanos();
        Set<Integer> followers = isolation.watchesFollowers(unconfirmedNanos) ? inSyncFollowers() : Set.of();
        activity.watchFetches(followers);
        stopped.retainAll(followers);
        Isolation.Verdict verdict = isolation.check(unconfirmedNanos, followers, this::cannotBeLeading, nowNanos);
        boolean superseded = isSuperseded();
        if (superseded) {
            // Asked again for each request, so that writes resume as soon as the recovered quorum confirms this broker.
            redirects.reject(request -> isWrite(request) && isSuperseded());
        } else if (verdict.silentFollowers().isEmpty()) {
            redirects.reject(null);
        } else if (verdict.redirect()) {
            var pause = new ProducePause(node.nodeId(), verdict.silentFollowers(), nowNanos);
            redirects.reject(request -> request instanceof ProduceRequestData produce
                    && pause.rejects(produce, node.image().topics(), node.time().nanoseconds()));
        }
        if (verdict.redirect()) {
            redirects.closeAll();
        }
        reportSuperseded(superseded);
        reportIsolated(verdict);
    }

    private boolean isSuperseded() {
        return isolation.isSuperseded(
                registrar.confirmedNanos(), supersededNanos.get(), node.time().nanoseconds());
    }

    private static boolean isWrite(Message request) {
        return request instanceof ProduceRequestData
                || request instanceof OffsetCommitRequestData
                || request instanceof TxnOffsetCommitRequestData
                || request instanceof EndTxnRequestData;
    }

    private void reportSuperseded(boolean superseded) {
        if (!superseded) {
            node.hazards().clear(Hazard.BROKER_SUPERSEDED, "");
            return;
        }
        node.hazards()
                .raise(
                        Hazard.BROKER_SUPERSEDED,
                        "",
                        "'moldau quorum recover' has replaced this broker's quorum, and the broker has not joined the"
                                + " recovered one. It rejects records and commits, because other brokers may lead its"
                                + " partitions there. If that recovery was a drill, do not join it: see 'Rehearsing a"
                                + " recovery' in the manual. Otherwise start the recovered controller. If this broker's"
                                + " settings do not name it, add it to controller.quorum.bootstrap.servers, remove"
                                + " controller.quorum.voters, and restart the broker.");
    }

    private void reportIsolated(Isolation.Verdict verdict) {
        if (verdict.silentFollowers().isEmpty()) {
            node.hazards().clear(Hazard.BROKER_ISOLATED, "");
            return;
        }
        node.hazards()
                .raise(
                        Hazard.BROKER_ISOLATED,
                        "",
                        "No controller has confirmed this broker for broker.session.timeout.ms, and its in-sync"
                                + " followers " + verdict.silentFollowers() + " do not fetch. Other brokers may lead"
                                + " its partitions, and records that it accepts with acks=1 are then lost. It closes"
                                + " client connections at intervals, so that clients find the current leaders."
                                + " Restore its network to the controllers, or start a majority of them.");
    }

    /// A follower whose process has ended has replaced nobody, and some clients exit when their last connection closes.
    private boolean cannotBeLeading(int follower) {
        if (activity.takeFetch(follower)) {
            return true;
        }
        if (node.image().cluster().broker(follower) instanceof BrokerRegistration broker
                && broker.listener(node.interBrokerListener()) instanceof Endpoint listener) {
            var _ = node.platform()
                    .brokers()
                    .probe(listener.host(), listener.port(), INTERVAL_MS)
                    .whenComplete((seen, _) -> {
                        if (seen == Reachability.REFUSED) {
                            stopped.add(follower);
                        } else {
                            stopped.remove(follower);
                        }
                    });
        }
        return stopped.contains(follower);
    }

    /// None for a broker that has never served: its metadata can be from its previous run.
    private Set<Integer> inSyncFollowers() {
        Set<Integer> followers = new TreeSet<>();
        if (registrar.ready().isDone()) {
            for (TopicImage topic : node.image().topics().topics()) {
                for (PartitionRegistration partition : topic.partitions().values()) {
                    if (partition.leader() == node.nodeId()) {
                        followers.addAll(partition.isr());
                    }
                }
            }
            followers.remove(node.nodeId());
        }
        return followers;
    }
}
