package io.moldau.log.store;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;

/// Named, immutable objects. Thread-safe. Every method blocks for a bounded time, so none may run on an event loop.
///
/// A key is a path of non-empty names, separated by `/` ([ObjectKeys]). An operation that fails may still take effect,
/// even later. A successful one is durable, and visible to all later reads and listings.
public interface ObjectStore extends AutoCloseable {

    /// The most keys in one request to S3. Every store can list as many at a time.
    int MAX_KEYS = 1000;

    /// One entry of a listing.
    record Entry(String key, long size, long modifiedMs) {}

    /// Stores the whole object or nothing, in place of one with that key.
    void put(String key, ObjectContent content) throws StoreException;

    /// Fills what remains of `target`, from `position` of the object on.
    ///
    /// @throws StoreException of kind CORRUPT if the object ends earlier
    void get(String key, long position, ByteBuffer target) throws StoreException;

    /// A whole object.
    ///
    /// @throws StoreException of kind CORRUPT if it is larger than `maxBytes`
    byte[] get(String key, int maxBytes) throws StoreException;

    /// The objects whose keys begin with `prefix` and sort after `after`, in order. Only the last page has fewer than
    /// `limit`.
    ///
    /// @param after empty for the first page, then the last key of the previous one
    /// @param limit at most [#pageSize]
    List<Entry> list(String prefix, String after, int limit) throws StoreException;

    /// The number of keys to request at a time in a long listing. At least [#MAX_KEYS].
    default int pageSize() {
        return MAX_KEYS;
    }

    /// Deletes any number of objects; a missing one is no error. After a failure any of them may be gone.
    void delete(List<String> keys) throws StoreException;

    /// Discards unfinished uploads, which take space and appear in no listing. A running upload of such a key fails.
    ///
    /// @return how many were discarded
    int abortUploads(String prefix, Predicate<String> keys) throws StoreException;

    /// The location, for messages. It has no credentials.
    String location();

    @Override
    void close();

    default void put(String key, byte[] content) throws StoreException {
        put(key, ObjectContent.of(content));
    }

    /// Receives the entries of a listing.
    @FunctionalInterface
    interface Visitor {
        void accept(Entry entry) throws StoreException;
    }

    /// Visits all objects under a prefix, with one page in memory at a time.
    default void forEach(String prefix, Visitor visitor) throws StoreException {
        String after = "";
        List<Entry> page;
        do {
            page = list(prefix, after, pageSize());
            for (Entry entry : page) {
                visitor.accept(entry);
                after = entry.key();
            }
        } while (page.size() == pageSize());
    }
}
