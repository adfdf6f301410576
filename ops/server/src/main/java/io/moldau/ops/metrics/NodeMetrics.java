package io.moldau.ops.metrics;

import io.moldau.broker.NodeServices;
import io.moldau.broker.NodeView;
import io.moldau.broker.component.MetricValues;
import io.moldau.broker.config.MoldauKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.hazard.Hazards;
import io.moldau.ops.state.GroupLags;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The metrics of one node. Counts from before the node starts; can be scraped once it is there. Thread-safe.
public final class NodeMetrics implements AutoCloseable {

    private final NodeConfig config;
    private final String version;
    private final RequestRecorder requests = new RequestRecorder();
    private final TrafficRecorder traffic;
    private final LogRecorder logs = new LogRecorder();
    private final QuorumRecorder quorum;
    private final CoordinatorRecorder coordinators = new CoordinatorRecorder();
    private final TransactionRecorder transactions = new TransactionRecorder();
    private final LoginRecorder logins = new LoginRecorder();
    private final ClientRecorder clients;
    private final PartitionRecorder partitions;
    private final NodeServices services;
    private final LiveRates rates;
    private final AtomicReference<@Nullable NodeView> node = new AtomicReference<>();
    private final AtomicReference<Map<String, Boolean>> reached = new AtomicReference<>(Map.of());
    private @Nullable PrometheusEndpoint endpoint;
    private @Nullable GroupLags lags;
    private Consumer<MetricValues> components = _ -> {};

    /// @param services those the node would have without metrics
    /// @param version of this build
    public NodeMetrics(NodeConfig config, NodeServices services, String version) {
        this.config = config;
        this.version = version;
        this.traffic = new TrafficRecorder(config.get(MoldauKeys.METRICS_TOPICS), this::hasTopic);
        this.quorum = new QuorumRecorder();
        this.clients = new ClientRecorder(
                config.get(MoldauKeys.METRICS_CLIENTS), config.get(MoldauKeys.METRICS_CLIENT_SERIES), services.time());
        this.partitions = new PartitionRecorder(config.nodeId());
        this.rates = new LiveRates(
                () -> new LiveRates.Counters(traffic.counted(), requests.counted(), requests.connections()),
                services.time());
        this.services = services.sizedBy(config)
                .withMeters(
                        new NodeServices.Meters(
                                requests,
                                logs,
                                quorum,
                                quorum,
                                coordinators,
                                coordinators,
                                transactions,
                                traffic,
                                logins,
                                clients),
                        List.of(partitions));
    }

    /// What the node is to be started with.
    public NodeServices services() {
        return services;
    }

    /// The node is there: from now on there are scrapes.
    ///
    /// @param groupLags null if the node is no broker
    public synchronized void observe(NodeView view, @Nullable GroupLags groupLags) {
        lags = groupLags;
        node.set(view);
    }

    /// The same, with the metrics of the node's components.
    public synchronized void observe(
            NodeView view, @Nullable GroupLags groupLags, Consumer<MetricValues> ofComponents) {
        components = ofComponents;
        observe(view, groupLags);
    }

    /// Tells which of its advertised listeners the node reached, and found itself there.
    ///
    /// @param verdicts by listener, null where it did
    public void dialled(Map<String, ? extends @Nullable Object> verdicts) {
        Map<String, Boolean> now = new LinkedHashMap<>();
        verdicts.forEach((listener, problem) -> now.put(listener, problem == null));
        reached.set(now);
    }

    private boolean hasTopic(String name) {
        NodeView view = node.get();
        return view == null || view.image().get().topics().topic(name) != null;
    }

    /// All metrics as they are now.
    ///
    /// @throws IllegalStateException before there is a node
    public Exposition scrape() {
        return endpoint().scrape();
    }

    /// What can be said of a node that has not finished its start: it is not ready, and why.
    public Exposition scrapeWhileStarting() {
        var samples = new Samples();
        samples.add(NodeCatalog.NODE_READY, 0);
        new HazardSource(hazards()).collect(samples);
        return new Exposition(new ByteArrayOutputStream(), samples);
    }

    /// Those of the node, from the beginning of its start.
    public Hazards hazards() {
        return services.hazards();
    }

    /// What goes through the node now. Thread-safe.
    public LiveRates rates() {
        return rates;
    }

    private synchronized PrometheusEndpoint endpoint() {
        PrometheusEndpoint made = endpoint;
        if (made == null) {
            made = new PrometheusEndpoint(sources(), services.time());
            endpoint = made;
        }
        return made;
    }

    private List<MetricSource> sources() {
        NodeView view = node.get();
        if (view == null) {
            throw new IllegalStateException("the node is starting");
        }
        List<MetricSource> sources = new ArrayList<>(List.of(
                new ClusterSource(view, version, reached::get),
                new HazardSource(hazards()),
                new MemorySource(services.memory()),
                new ProcessSource(),
                new CertificateSource(view.certificates()),
                requests,
                logins,
                quorum));
        sources.add(new QuotaSource(view, config.get(MoldauKeys.METRICS_QUOTAS)));
        sources.add(new SpaceSource(view));
        NodeView.Broker broker = view.broker();
        if (broker != null) {
            sources.add(traffic);
            sources.add(logs);
            sources.add(partitions);
            sources.add(coordinators);
            sources.add(transactions);
            sources.add(clients);
            sources.add(new TransactionSource(broker.transactions()));
            sources.add(
                    new ShareDeliverySource(broker.shareSessions(), config.get(MoldauKeys.METRICS_GROUP_PARTITIONS)));
            sources.add(new QueueSource(
                    broker.shareSessions().partitions(), config.get(MoldauKeys.METRICS_GROUP_PARTITIONS)));
            sources.add(new StreamsSource(broker.groups()));
            sources.add(new ComponentSource(components));
            sources.add(new ReplicaSource(view, broker, config.get(MoldauKeys.METRICS_PARTITIONS)));
        }
        GroupLags of = lags;
        if (of != null) {
            sources.add(new GroupSource(of::report));
        }
        return sources;
    }

    @Override
    public synchronized void close() {
        if (endpoint != null) {
            endpoint.close();
        }
    }
}
