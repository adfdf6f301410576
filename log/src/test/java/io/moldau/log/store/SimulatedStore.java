package io.moldau.log.store;

import io.moldau.log.store.StoreException.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// A store in memory that can be down, fail at random, and apply a write after it has reported its failure.
/// Thread-safe.
public final class SimulatedStore implements ObjectStore {

    private record Stored(ByteBuffer bytes, long modifiedMs) {}

    private final String location;
    private final RandomGenerator random;
    private final LongSupplier nowMs;
    private final Consumer<Runnable> later;
    private final NavigableMap<String, Stored> objects = new TreeMap<>();
    private final TreeSet<String> uploads = new TreeSet<>();
    private final List<Consumer<String>> deletionWatchers = new ArrayList<>();
    private BiConsumer<String, ObjectContent> putWatcher = (_, _) -> {};
    private boolean down;
    private boolean refusesReplacements;
    private boolean refusesDeletions;
    private double failureRate;
    private long bytesPut;

    /// @param later runs the effect of a request that has timed out
    public SimulatedStore(String location, RandomGenerator random, LongSupplier nowMs, Consumer<Runnable> later) {
        this.location = location;
        this.random = random;
        this.nowMs = nowMs;
        this.later = later;
    }

    public synchronized void setDown(boolean isDown) {
        down = isDown;
    }

    /// As a bucket whose objects are immutable.
    public synchronized void refuseReplacements() {
        refusesReplacements = true;
    }

    public synchronized void setRefusesDeletions(boolean refuses) {
        refusesDeletions = refuses;
    }

    /// The share of requests that fail. A third of the failed writes take effect later, and a third of the failed puts
    /// leave an unfinished upload.
    public synchronized void setFailureRate(double rate) {
        failureRate = rate;
    }

    /// Reports each object just before it is deleted.
    public synchronized void onDeletion(Consumer<String> watcher) {
        deletionWatchers.add(watcher);
    }

    /// Reports each attempt to store an object.
    public synchronized void onPut(BiConsumer<String, ObjectContent> watcher) {
        putWatcher = watcher;
    }

    /// A copy that never fails, for checkers.
    public synchronized SimulatedStore snapshot() {
        var copy = new SimulatedStore(location, random, nowMs, Runnable::run);
        copy.objects.putAll(objects);
        return copy;
    }

    /// Adds the objects of another store, with their times.
    public synchronized void putAll(SimulatedStore other) {
        objects.putAll(other.snapshot().objects);
    }

    public synchronized List<String> keys() {
        return List.copyOf(objects.keySet());
    }

    public synchronized List<String> unfinishedUploads() {
        return List.copyOf(uploads);
    }

    public synchronized long bytesPut() {
        return bytesPut;
    }

    @Override
    public synchronized void put(String key, ObjectContent content) throws StoreException {
        ObjectKeys.check(key);
        putWatcher.accept(key, content);
        if (refusesReplacements && objects.containsKey(key)) {
            throw new StoreException(StoreException.Kind.DENIED, "'" + key + "' exists in " + location + ".");
        }
        ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(content.size()));
        try {
            content.read(0, bytes);
        } catch (IOException e) {
            throw new StoreException(Kind.SOURCE, "Cannot read the content of " + key + ": " + e, e);
        }
        write(() -> store(key, bytes.flip()), () -> uploads.add(key));
    }

    private synchronized void store(String key, ByteBuffer bytes) {
        objects.put(key, new Stored(bytes, nowMs.getAsLong()));
        bytesPut += bytes.limit();
    }

    @Override
    public synchronized void get(String key, long position, ByteBuffer target) throws StoreException {
        ByteBuffer bytes = find(key);
        if (position + target.remaining() > bytes.limit()) {
            throw StoreException.tooShort(this, key, position + target.remaining());
        }
        target.put(bytes.slice((int) position, target.remaining()));
    }

    @Override
    public synchronized byte[] get(String key, int maxBytes) throws StoreException {
        ByteBuffer bytes = find(key);
        if (bytes.limit() > maxBytes) {
            throw StoreException.tooLarge(this, key, bytes.limit(), maxBytes);
        }
        return bytes.array().clone();
    }

    private ByteBuffer find(String key) throws StoreException {
        ObjectKeys.check(key);
        read();
        Stored stored = objects.get(key);
        if (stored == null) {
            throw StoreException.notFound(this, key);
        }
        return stored.bytes();
    }

    @Override
    public synchronized List<Entry> list(String prefix, String after, int limit) throws StoreException {
        ObjectKeys.checkPrefix(prefix);
        read();
        return objects.tailMap(prefix, true).entrySet().stream()
                .takeWhile(it -> it.getKey().startsWith(prefix))
                .filter(it -> it.getKey().compareTo(after) > 0)
                .limit(limit)
                .map(it -> new Entry(
                        it.getKey(),
                        it.getValue().bytes().limit(),
                        it.getValue().modifiedMs()))
                .toList();
    }

    @Override
    public synchronized void delete(List<String> keys) throws StoreException {
        if (refusesDeletions) {
            throw new StoreException(StoreException.Kind.DENIED, location + " refuses deletions.");
        }
        List<String> copy = List.copyOf(keys);
        for (String key : copy) {
            ObjectKeys.check(key);
        }
        write(() -> remove(copy), () -> remove(copy.subList(0, copy.size() / 2)));
    }

    private synchronized void remove(List<String> keys) {
        for (String key : keys) {
            if (objects.containsKey(key)) {
                deletionWatchers.forEach(watcher -> watcher.accept(key));
                objects.remove(key);
            }
        }
    }

    @Override
    public synchronized int abortUploads(String prefix, Predicate<String> keys) throws StoreException {
        read();
        int before = uploads.size();
        uploads.removeIf(key -> key.startsWith(prefix) && keys.test(key));
        return before - uploads.size();
    }

    private void read() throws StoreException {
        if (down || fails()) {
            throw unavailable();
        }
    }

    private void write(Runnable effect, Runnable partialEffect) throws StoreException {
        if (down) {
            throw unavailable();
        }
        if (fails()) {
            switch (random.nextInt(3)) {
                case 0 -> later.accept(effect);
                case 1 -> partialEffect.run();
                default -> {}
            }
            throw unavailable();
        }
        effect.run();
    }

    private boolean fails() {
        return failureRate > 0 && random.nextDouble() < failureRate;
    }

    private StoreException unavailable() {
        return new StoreException(Kind.UNAVAILABLE, "The request to " + location + " timed out.");
    }

    @Override
    public String location() {
        return location;
    }

    @Override
    public void close() {
        // It outlives the nodes that use it.
    }
}
