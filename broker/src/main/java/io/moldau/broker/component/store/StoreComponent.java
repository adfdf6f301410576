package io.moldau.broker.component.store;

import io.moldau.broker.component.Component;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.config.ConfiguredStores;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreSettings;
import java.util.Optional;

/// The object stores of a broker. Thread-safe. They are closed after the components that use them.
public final class StoreComponent implements Component {

    private final NodeContext node;
    private final Optional<ObjectStore> tier;
    private final Optional<ObjectStore> backup;

    public StoreComponent(NodeContext node) {
        this.node = node;
        this.tier = ConfiguredStores.tier(node.config()).map(settings -> keep("tier", settings));
        this.backup = ConfiguredStores.backup(node.config()).map(settings -> keep("backup", settings));
    }

    private ObjectStore keep(String purpose, StoreSettings settings) {
        return node.closings()
                .opened(purpose + " store", node.platform().stores().open(settings));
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
