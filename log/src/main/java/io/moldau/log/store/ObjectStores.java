package io.moldau.log.store;

/// Opens stores: real ones, or the simulator's.
@FunctionalInterface
public interface ObjectStores {

    /// Neither blocks nor fails: the store connects at its first operation, which reports bad settings.
    ObjectStore open(StoreSettings settings);
}
