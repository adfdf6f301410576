package io.moldau.log.store;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;

/// A store that passes every operation to another one, through [#call].
public abstract class ForwardingStore implements ObjectStore {

    /// The kinds of requests.
    public enum Operation {
        PUT,
        GET,
        LIST,
        DELETE
    }

    /// One operation on a store.
    @FunctionalInterface
    public interface Request<T> {
        T on(ObjectStore store) throws StoreException;
    }

    /// @param bytes what the request uploads or downloads, if that is known before it
    protected abstract <T> T call(Operation operation, long bytes, Request<T> request) throws StoreException;

    @Override
    public void put(String key, ObjectContent content) throws StoreException {
        call(Operation.PUT, content.size(), store -> {
            store.put(key, content);
            return true;
        });
    }

    @Override
    public void get(String key, long position, ByteBuffer target) throws StoreException {
        call(Operation.GET, target.remaining(), store -> {
            store.get(key, position, target);
            return true;
        });
    }

    @Override
    public byte[] get(String key, int maxBytes) throws StoreException {
        return call(Operation.GET, 0, store -> store.get(key, maxBytes));
    }

    @Override
    public List<Entry> list(String prefix, String after, int limit) throws StoreException {
        return call(Operation.LIST, 0, store -> store.list(prefix, after, limit));
    }

    @Override
    public void delete(List<String> keys) throws StoreException {
        call(Operation.DELETE, 0, store -> {
            store.delete(keys);
            return true;
        });
    }

    @Override
    public int abortUploads(String prefix, Predicate<String> keys) throws StoreException {
        return call(Operation.DELETE, 0, store -> store.abortUploads(prefix, keys));
    }
}
