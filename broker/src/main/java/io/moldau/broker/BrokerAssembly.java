package io.moldau.broker;

import io.moldau.broker.api.controller.StoreCheck;
import io.moldau.broker.component.Component;
import io.moldau.broker.component.MetricValues;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.component.Publishers;
import io.moldau.broker.component.Publishers.Phase;
import io.moldau.broker.component.admin.AdminComponent;
import io.moldau.broker.component.backup.BackupComponent;
import io.moldau.broker.component.backup.CutService;
import io.moldau.broker.component.coordinators.CoordinatorBase;
import io.moldau.broker.component.coordinators.GroupComponent;
import io.moldau.broker.component.coordinators.ShareStateComponent;
import io.moldau.broker.component.coordinators.TransactionComponent;
import io.moldau.broker.component.data.DataComponent;
import io.moldau.broker.component.health.HealthComponent;
import io.moldau.broker.component.load.LoadComponent;
import io.moldau.broker.component.maintenance.MaintenanceComponent;
import io.moldau.broker.component.replicas.ReplicaComponent;
import io.moldau.broker.component.share.QueueHolds;
import io.moldau.broker.component.share.QueueStatusComponent;
import io.moldau.broker.component.share.QueueStatusService;
import io.moldau.broker.component.share.ShareDeliveryComponent;
import io.moldau.broker.component.share.ShareStartsService;
import io.moldau.broker.component.silence.IsolationComponent;
import io.moldau.broker.component.silence.SilenceComponent;
import io.moldau.broker.component.storage.StorageComponent;
import io.moldau.broker.component.store.StoreComponent;
import io.moldau.broker.component.telemetry.TelemetryComponent;
import io.moldau.broker.component.tier.TierComponent;
import io.moldau.broker.component.trash.TrashComponent;
import io.moldau.broker.config.MoldauKeys;
import io.moldau.broker.lifecycle.BrokerRegistrar;
import io.moldau.broker.lifecycle.DirectoryStamps;
import io.moldau.broker.lifecycle.MetadataCopy;
import io.moldau.broker.lifecycle.MetadataCopyFile;
import io.moldau.broker.lifecycle.NodeDirectories;
import io.moldau.broker.lifecycle.RecoveryReport;
import io.moldau.broker.lifecycle.RegistrationGate;
import io.moldau.broker.replica.NewReplicas;
import io.moldau.broker.replica.RecoveryGate;
import io.moldau.broker.request.RequestRouter;
import io.moldau.broker.share.ShareGroupState;
import io.moldau.common.Endpoint;
import io.moldau.common.MoldauVersion;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogRecovery;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The list of a broker's components, for a real node and a simulated one alike. The constructor opens what is on
/// disk; then the caller takes the [#router], calls [#follow], binds its listeners and calls [#start]. What is opened
/// ends with the node's closings.
///
/// Public for the simulator; no API.
public final class BrokerAssembly {
    private final NodeAssembly base;
    private final NodeContext node;
    private final NodeDirectories directories;
    private final StorageComponent storage;
    private final ReplicaComponent replicas;
    private final ShareStateComponent shareState;
    private final BackupComponent backup;
    private final QueueStatusComponent queues;
    private final QueueHolds holds;
    private final List<Component> components;
    private final NodeView.Broker view;
    private volatile @Nullable MetadataCopy metadataCopy;

    /// @param listeners as they are bound, asked for when the broker registers
    /// @param certificates judges settings that name new key stores
    /// @param stopping whether the node was asked to stop
    public BrokerAssembly(
            NodeAssembly base,
            NodeDirectories directories,
            NodeServices.Meters meters,
            Supplier<List<Endpoint>> listeners,
            StoreCheck.Judge certificates,
            BooleanSupplier stopping)
            throws IOException {
        this.base = base;
        this.node = base.context();
        this.directories = directories;

        var stores = new StoreComponent(node);
        ScheduledExecutorService lifecycle = node.tasks().scheduler("lifecycle");
        this.storage =
                new StorageComponent(node, directories, base.spaces(), listeners, lifecycle, stopping, meters.logs());
        this.replicas = new ReplicaComponent(node, storage, base.seen(), meters.replicas());
        // Heartbeats report on the replicas, so they end first.
        node.closings().addExecutor("lifecycle", lifecycle);
        LogDirs logs = storage.logDirs();
        LongSupplier epoch = storage.registrar()::brokerEpoch;
        var coordinators = new CoordinatorBase(node, replicas.partitions(), meters.coordinators());
        this.shareState = new ShareStateComponent(node, coordinators);
        var groups = new GroupComponent(node, coordinators, shareState.state(), meters.groups());
        var transactions =
                new TransactionComponent(node, coordinators, groups.coordinator(), epoch, meters.transactions());
        var data = new DataComponent(node, replicas.partitions(), coordinators.verification());
        var shareDelivery = new ShareDeliveryComponent(node, data.services(), shareState.state());

        this.queues = new QueueStatusComponent(
                node, replicas.partitions(), shareDelivery.sessions().partitions(), shareState.coordinator());
        this.holds = new QueueHolds(
                node, logs, replicas.partitions(), shareDelivery.sessions().partitions(), shareState.coordinator());
        this.backup = new BackupComponent(
                node, stores.backup(), replicas.partitions(), logs.cleaner(), transactions.log(), epoch);
        this.components = List.of(
                storage,
                replicas,
                coordinators,
                shareState,
                groups,
                transactions,
                data,
                shareDelivery,
                queues,
                new AdminComponent(node, base.admin(), logs, coordinators.topics(), replicas.hungUp(), certificates),
                new TelemetryComponent(node, meters.clients()),
                new SilenceComponent(node, replicas.partitions().peerActivity(), epoch),
                new IsolationComponent(
                        node, storage.registrar(), replicas.partitions().peerActivity(), base::supersededNanos),
                new LoadComponent(node, logs, replicas.partitions(), epoch),
                new TierComponent(
                        node, stores.tier(), logs, replicas.partitions(), holds, epoch, base.seen()::position),
                backup,
                new TrashComponent(node, logs),
                new MaintenanceComponent(node, logs, holds),
                new HealthComponent(node, logs, replicas.partitions()),
                stores);

        this.view = new NodeView.Broker(
                logs,
                replicas.partitions(),
                groups.coordinator(),
                transactions.coordinator(),
                coordinators.verification(),
                shareState.coordinator(),
                shareState.state()::open,
                data.services().sessions(),
                shareDelivery.sessions(),
                new NodeView.Throttles(replicas.leaderThrottle(), replicas.followerThrottle()),
                replicas.moves(),
                groups.shareGroups(),
                groups.shareGroupLags(),
                epoch);
    }

    /// The routes of all components.
    ///
    /// @param routes those that the listeners have of their own
    public RequestRouter router(RequestRouter.Builder routes) {
        components.forEach(component -> component.addRoutes(routes));
        return base.admin().complete(routes);
    }

    /// Has all components follow the metadata.
    ///
    /// @param publishers those that the node has besides
    public void follow(Publishers publishers) {
        components.forEach(component -> component.addPublishers(publishers));
        LogRecovery recovery = storage.logDirs().recovery();
        DirectoryStamps stamps = base.openStamps(directories);
        List<MetadataPublisher> gated = new ArrayList<>();
        if (node.config().get(MoldauKeys.METADATA_COPY_ENABLE)) {
            MetadataCopy copy = node.closings().opened("metadata copy", metadataCopy(stamps));
            node.tasks().every(MetadataCopyFile.RETRY_MS, "retry of the metadata copy", copy::retry);
            gated.add(copy);
            metadataCopy = copy;
        }
        base.follow(directories, stamps, publishers, (loop, position) -> {
            node.closings().add("recovery of logs", recovery::stop);
            var recovered = new RecoveryGate(recovery, loop, publishers.of(Phase.REPLICAS, Phase.COORDINATORS));
            replicas.renewLogs(recovered);
            replicas.flushedTopics().applySettingsOn(loop);
            gated.addAll(List.of(new RecoveryReport(node.hazards()), recovered, position));
            return List.of(new RegistrationGate(node.nodeId(), storage.incarnation(), gated), registrar());
        });
    }

    private MetadataCopy metadataCopy(DirectoryStamps stamps) {
        var file = new MetadataCopyFile(
                node.nodeId(),
                storage.files(),
                List.copyOf(directories.ids().keySet()),
                directory -> stamps.await(directory).isAtLeast(MoldauVersion.LEVEL_2),
                node.time());
        var created = new NewReplicas(node.nodeId(), storage.logDirs(), replicas::topicSettings);
        return new MetadataCopy(
                file, created::urgency, node.background(), node.tasks().awaited());
    }

    /// Starts the background work of all components, and registers with the controller.
    public void start() {
        components.forEach(Component::start);
        registrar().start();
    }

    /// Serves the requests of the broker that takes a backup.
    public CutService cuts() {
        return backup.cuts();
    }

    public ShareStartsService shareStarts() {
        return holds.service();
    }

    public QueueStatusService queueStatus() {
        return queues.service();
    }

    public BrokerRegistrar registrar() {
        return storage.registrar();
    }

    public NodeView.Broker view() {
        return view;
    }

    /// The current values of all components' metrics.
    public void report(MetricValues metrics) {
        components.forEach(component -> component.report(metrics));
        MetadataCopy copy = metadataCopy;
        metrics.add("moldau_metadata_copy_outdated", copy != null && copy.isOutdated() ? 1 : 0);
    }

    ShareGroupState shareGroupState() {
        return shareState.state();
    }
}
