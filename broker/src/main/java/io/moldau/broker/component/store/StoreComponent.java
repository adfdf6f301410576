package io.moldau.broker.component.store;

import io.moldau.broker.component.Component;
import io.moldau.broker.component.MetricValues;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.config.ConfiguredStores;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The object stores of a broker. Thread-safe.
public final class StoreComponent implements Component {

    private final NodeContext node;
    private final List<MeteredStore> opened = new ArrayList<>();
    private final Optional<ObjectStore> tier;
    private final Optional<ObjectStore> backup;

    public StoreComponent(NodeContext node) {
        this.node = node;
        this.tier = ConfiguredStores.tier(node.config()).map(settings -> keep("tier", settings));
        this.backup = ConfiguredStores.backup(node.config()).map(settings -> keep("backup", settings));
    }

    private ObjectStore keep(String purpose, StoreSettings settings) {
        var store = new MeteredStore(purpose, node.platform().stores().open(settings), node.time());
        opened.add(store);
        return node.closings().opened(purpose + " store", store);
    }

    /// Starts last, so that the stores are closed first: a request to a store that hangs must not delay the stop of
    /// the worker that sent it.
    @Override
    public void start() {
        opened.forEach(store -> node.closings().opened("requests to " + store.location(), store));
    }

    @Override
    public void report(MetricValues metrics) {
        opened.forEach(store -> store.report(metrics));
    }

    /// Empty without `moldau.store.url`.
    public Optional<ObjectStore> tier() {
        return tier;
    }

    /// Empty without `moldau.backup.url`.
    public Optional<ObjectStore> backup() {
        return backup;
    }
}
