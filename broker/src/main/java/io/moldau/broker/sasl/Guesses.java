package io.moldau.broker.sasl;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Slows the guessing of passwords: of wrong ones at most [#PER_SECOND] a second are judged for each user, and as many
/// for each address. What comes above that waits; right ones cost nothing, so nobody is slowed where nobody guesses.
///
/// Who has logged in from an address before does not wait there for what others guess elsewhere: nobody can lock a user
/// out by guessing.
///
/// Thread-safe. The counters are a fixed number of places; names that meet in one share its limit, and which do is
/// different in every process.
public final class Guesses {

    public static final int PER_SECOND = 10;

    private static final int PLACES = 1 << 14;
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1) / PER_SECOND;

    private static final long REMEMBERED_NANOS = TimeUnit.DAYS.toNanos(1);

    private final long seed;
    private final long origin;

    /// When each place's wrong guesses will have been spread over time as the rate wants it, after `origin`.
    private final AtomicLongArray users = new AtomicLongArray(PLACES);

    private final AtomicLongArray addresses = new AtomicLongArray(PLACES);

    /// When a user last logged in from an address, after `origin`; 0 for never.
    private final AtomicLongArray known = new AtomicLongArray(PLACES);

    public Guesses(RandomGenerator random, long nowNanos) {
        this.seed = random.nextLong();
        this.origin = nowNanos - 1;
    }

    /// How long a secret may not be judged yet; 0 if it may be now.
    public long waitNanos(@Nullable String user, String address, long nowNanos) {
        long now = nowNanos - origin;
        long wait = wait(addresses.get(place(address)), now);
        if (user != null && !isKnown(user, address, now)) {
            wait = Math.max(wait, wait(users.get(place(user)), now));
        }
        return wait;
    }

    private static long wait(long until, long now) {
        return Math.max(0, until - now);
    }

    private boolean isKnown(String user, String address, long now) {
        long last = known.get(place(user + "\0" + address));
        return last != 0 && now - last < REMEMBERED_NANOS;
    }

    public void wrong(@Nullable String user, String address, long nowNanos) {
        long now = nowNanos - origin;
        count(addresses, place(address), now);
        if (user != null && !isKnown(user, address, now)) {
            count(users, place(user), now);
        }
    }

    private static void count(AtomicLongArray of, int place, long now) {
        of.accumulateAndGet(place, now, (until, at) -> Math.max(until, at) + INTERVAL_NANOS);
    }

    public void right(@Nullable String user, String address, long nowNanos) {
        if (user != null) {
            known.set(place(user + "\0" + address), nowNanos - origin);
        }
    }

    /// Nobody outside can aim at the place of somebody else.
    private int place(String name) {
        long hash = seed;
        for (int i = 0; i < name.length(); i++) {
            hash = (hash ^ name.charAt(i)) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 29;
        }
        hash *= 0xBF58476D1CE4E5B9L;
        return (int) (hash >>> 50);
    }
}
