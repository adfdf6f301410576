package io.moldau.broker.api.data;

import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The sessions of all clients, at most so many (`max.incremental.fetch.session.cache.slots`).
///
/// When all slots or their memory are taken a new session gets one only from a session that has not been used for two
/// minutes, or
/// has existed for as long and is worth less: a client's beside a follower's, a small one beside a larger one. Else
/// the client goes on without a session. Guarded by its own monitor, which is taken before a session's.
public final class FetchSessions {

    private static final long EVICTABLE_AFTER_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final int slots;
    private final MemoryShare memory;
    private final RandomGenerator random;
    private final Map<Integer, FetchSession> sessions = new HashMap<>();
    private long evictions;

    public FetchSessions(int slots, RandomGenerator random) {
        this(slots, random, MemoryShare.unlimited(MemoryUse.SESSIONS));
    }

    public FetchSessions(int slots, RandomGenerator random, MemoryShare memory) {
        this.memory = memory;
        this.slots = slots;
        this.random = random;
    }

    synchronized @Nullable FetchSession get(int id) {
        return sessions.get(id);
    }

    /// Gives the session an id if there is room for it.
    boolean admit(FetchSession session, long nowNanos) {
        FetchSession evicted = null;
        long bytes = session.bytes();
        synchronized (this) {
            boolean lacksMemory = !fits(session, bytes);
            if (lacksMemory || sessions.size() >= slots) {
                evicted = evictable(session, nowNanos);
                if (evicted == null || !fits(session, bytes - evicted.countedBytes)) {
                    if (lacksMemory) {
                        memory.countRefusal();
                    }
                    return false;
                }
                sessions.remove(evicted.id());
                count(evicted, 0);
                evictions++;
                memory.countEvictions(lacksMemory ? 1 : 0);
            }
            count(session, bytes);
            int id;
            do {
                id = random.nextInt(1, Integer.MAX_VALUE);
            } while (sessions.containsKey(id));
            session.admit(id);
            session.used(nowNanos);
            sessions.put(id, session);
        }
        if (evicted != null) {
            evicted.close();
        }
        return true;
    }

    /// Followers may have as much again, so that consumers cannot take their sessions away.
    private boolean fits(FetchSession session, long more) {
        return more <= 0 || memory.fits(session.privileged() ? more - memory.limit() : more);
    }

    private void count(FetchSession session, long bytes) {
        memory.reserve(bytes - session.countedBytes);
        session.countedBytes = bytes;
    }

    /// Counts what a request has added to the session or removed from it.
    ///
    /// @param bytes its weight now
    /// @return false if it has outgrown the share and is ended; its client then begins again
    boolean resized(FetchSession session, long bytes) {
        if (bytes == session.countedBytes) {
            return true;
        }
        synchronized (this) {
            if (!session.equals(sessions.get(session.id()))) {
                return true;
            }
            if (fits(session, bytes - session.countedBytes)) {
                count(session, bytes);
                return true;
            }
        }
        memory.countEvictions(1);
        remove(session.id());
        return false;
    }

    private @Nullable FetchSession evictable(FetchSession candidate, long nowNanos) {
        FetchSession stale = null;
        FetchSession least = null;
        for (FetchSession session : sessions.values()) {
            if (nowNanos - session.lastUsedNanos() > EVICTABLE_AFTER_NANOS
                    && (stale == null || session.lastUsedNanos() - stale.lastUsedNanos() < 0)) {
                stale = session;
            }
            if (nowNanos - session.createdNanos() > EVICTABLE_AFTER_NANOS
                    && (least == null || compareWorth(session, least) < 0)) {
                least = session;
            }
        }
        if (stale != null) {
            return stale;
        }
        return least != null && compareWorth(least, candidate) < 0 ? least : null;
    }

    private static int compareWorth(FetchSession a, FetchSession b) {
        int byPrivilege = Boolean.compare(a.privileged(), b.privileged());
        return byPrivilege != 0 ? byPrivilege : Integer.compare(a.size(), b.size());
    }

    /// The client, or this side, is done with the session.
    void remove(int id) {
        FetchSession removed;
        synchronized (this) {
            removed = sessions.remove(id);
            if (removed != null) {
                count(removed, 0);
            }
        }
        if (removed != null) {
            removed.close();
        }
    }

    /// Those that were last used after the first time, and not after the second.
    synchronized List<FetchSession> lastUsedBetween(long afterNanos, long upToNanos) {
        return sessions.values().stream()
                .filter(it -> it.lastUsedNanos() - afterNanos > 0 && it.lastUsedNanos() - upToNanos <= 0)
                .toList();
    }

    public synchronized int size() {
        return sessions.size();
    }

    public synchronized long evictions() {
        return evictions;
    }
}
