package io.moldau.broker.store;

import io.moldau.log.store.ForwardingStore;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreException.Kind;
import io.moldau.log.store.StoreSettings;
import org.jspecify.annotations.Nullable;

/// Loads the AWS SDK at the first operation, on that operation's thread. Thread-safe.
final class LazyS3Store extends ForwardingStore {

    private final StoreSettings settings;
    private final Object loading = new Object();
    private volatile @Nullable ObjectStore loaded;
    private volatile boolean closed;

    LazyS3Store(StoreSettings settings) {
        this.settings = settings;
    }

    @Override
    protected <T> T call(Operation operation, long bytes, Request<T> request) throws StoreException {
        ObjectStore store = load();
        if (closed) {
            // It may have been loaded after close() looked.
            store.close();
            throw new StoreException(Kind.UNAVAILABLE, "The client of " + location() + " is closed.");
        }
        return request.on(store);
    }

    private ObjectStore load() throws StoreException {
        synchronized (loading) {
            ObjectStore store = loaded;
            if (store == null) {
                store = S3Module.open(settings);
                loaded = store;
            }
            return store;
        }
    }

    @Override
    public String location() {
        return settings.url();
    }

    @Override
    public void close() {
        closed = true;
        ObjectStore store = loaded;
        if (store != null) {
            store.close();
        }
    }
}
