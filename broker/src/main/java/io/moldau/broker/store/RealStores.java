package io.moldau.broker.store;

import io.moldau.log.storage.LogStorage;
import io.moldau.log.store.DirectoryStore;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.ObjectStores;
import io.moldau.log.store.StoreSettings;
import io.moldau.log.store.StoreUrl;
import java.nio.file.Path;
import java.util.random.RandomGenerator;

/// Opens directories and buckets, for nodes and commands. Thread-safe if `random` is.
public record RealStores(LogStorage storage, RandomGenerator random) implements ObjectStores {

    @Override
    public ObjectStore open(StoreSettings settings) {
        return switch (StoreUrl.parse(settings.url())) {
            case StoreUrl.Directory directory -> new DirectoryStore(storage, Path.of(directory.path()), random);
            case StoreUrl.Bucket _ -> new LazyS3Store(settings);
        };
    }
}
