package io.moldau.broker.share;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// The share sessions of all members, at most so many (`group.share.max.share.sessions`). When there is no room a new
/// one takes the place of the one that has been silent for longest, if that is two minutes at least.
///
/// Any thread; guarded by its own monitor, under which no session is closed.
public final class ShareSessions implements AutoCloseable {

    private static final long EVICTABLE_AFTER_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final int most;
    private final MemoryShare memory;
    private final SharePartitions partitions;
    private final Map<ShareSession.Key, ShareSession> sessions = new HashMap<>();
    private long evictions;

    public ShareSessions(int most, SharePartitions partitions) {
        this(most, partitions, MemoryShare.unlimited(MemoryUse.SESSIONS));
    }

    public ShareSessions(int most, SharePartitions partitions, MemoryShare memory) {
        this.memory = memory;
        this.most = most;
        this.partitions = partitions;
    }

    /// Begins a session. What the member holds from the one before, it keeps.
    ///
    /// @throws ApiException SHARE_SESSION_LIMIT_REACHED
    public ShareSession open(ShareSession.Key key, long nowNanos) {
        ShareSession opened = new ShareSession(key, partitions, nowNanos);
        ShareSession before;
        ShareSession evicted = null;
        synchronized (this) {
            before = sessions.remove(key);
            if (before != null) {
                count(before, 0);
            }
            if (before == null && sessions.size() >= most) {
                evicted = evict(nowNanos);
            }
            sessions.put(key, opened);
        }
        if (before != null) {
            opened.succeed(before);
        }
        if (evicted != null) {
            evicted.close();
        }
        return opened;
    }

    private ShareSession evict(long nowNanos) {
        ShareSession silent = sessions.values().stream()
                .max(Comparator.comparingLong(it -> nowNanos - it.lastUsedNanos()))
                .filter(it -> nowNanos - it.lastUsedNanos() > EVICTABLE_AFTER_NANOS)
                .orElseThrow(() -> new ApiException(
                        Errors.SHARE_SESSION_LIMIT_REACHED,
                        "this broker has " + most + " share sessions already (group.share.max.share.sessions)"));
        sessions.remove(silent.key());
        count(silent, 0);
        evictions++;
        return silent;
    }

    private void count(ShareSession session, long bytes) {
        memory.reserve(bytes - session.countedBytes);
        session.countedBytes = bytes;
    }

    /// Counts what a request has added to the session or removed from it. Share consumers cannot do without a session,
    /// so they may exceed the share by half.
    ///
    /// @throws ApiException SHARE_SESSION_LIMIT_REACHED if it has outgrown that; the session is then closed
    public void resized(ShareSession session) {
        long bytes = session.bytes();
        if (bytes == session.countedBytes) {
            return;
        }
        synchronized (this) {
            if (!session.equals(sessions.get(session.key()))) {
                return;
            }
            if (bytes < session.countedBytes || memory.fits(bytes - session.countedBytes - memory.limit() / 2)) {
                count(session, bytes);
                return;
            }
        }
        var _ = close(session);
        throw new ApiException(Errors.SHARE_SESSION_LIMIT_REACHED, memory.refuse());
    }

    /// The member's session, which goes on by one request.
    ///
    /// @throws ApiException SHARE_SESSION_NOT_FOUND or INVALID_SHARE_SESSION_EPOCH
    public ShareSession next(ShareSession.Key key, int epoch, long nowNanos) {
        ShareSession session = get(key);
        if (epoch != ShareSession.FINAL_EPOCH && !session.advance(epoch)) {
            throw new ApiException(
                    Errors.INVALID_SHARE_SESSION_EPOCH, "epoch " + epoch + " is not the next one of the session");
        }
        session.used(nowNanos);
        return session;
    }

    private synchronized ShareSession get(ShareSession.Key key) {
        ShareSession session = sessions.get(key);
        if (session == null) {
            throw new ApiException(
                    Errors.SHARE_SESSION_NOT_FOUND,
                    "member " + key.memberId() + " of group " + key.groupId() + " has no share session here");
        }
        return session;
    }

    /// The member, or this side, is done with it.
    ///
    /// @return done when what the member held is free for others
    public CompletableFuture<Void> close(ShareSession session) {
        synchronized (this) {
            sessions.remove(session.key(), session);
            count(session, 0);
        }
        return session.close();
    }

    public synchronized int size() {
        return sessions.size();
    }

    /// Partitions that all sessions together fetch.
    public long fetchedPartitions() {
        return all().stream().mapToLong(ShareSession::size).sum();
    }

    private synchronized List<ShareSession> all() {
        return List.copyOf(sessions.values());
    }

    /// How many have lost their place to another.
    public synchronized long evictions() {
        return evictions;
    }

    public SharePartitions partitions() {
        return partitions;
    }

    /// Ends all sessions, and gives back what their members hold.
    @Override
    public void close() {
        List<ShareSession> left;
        synchronized (this) {
            left = List.copyOf(sessions.values());
            left.forEach(session -> count(session, 0));
            sessions.clear();
        }
        left.forEach(ShareSession::close);
    }
}
