package io.moldau.broker.quota;

import io.moldau.metadata.image.ClientQuotasImage;
import io.moldau.metadata.quota.QuotaKey;
import io.moldau.metadata.quota.QuotaShare;
import java.util.Collection;
import java.util.Iterator;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The allowances of all clients of this node. Thread-safe.
///
/// A connection looks its client up once, and again when quotas have changed. What nobody uses is forgotten when
/// there is need of room: a window without use is the same as a new one.
public final class ClientQuotas {

    /// Allowances are remembered up to this number. Beyond it, with none unused, any one begins anew.
    static final int MAX_ALLOWANCES = 10_000;

    /// A client id can have 32 kB. No connection and no allowance keeps more of it than this.
    public static final int LONGEST_KEPT_CLIENT_ID = 256;

    private static final long SWEEP_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// For a server whose clients have no quotas.
    public static final ClientQuotas NONE = new ClientQuotas(() -> ClientQuotasImage.EMPTY, () -> 0, 1, 1);

    private final Supplier<ClientQuotasImage> quotas;
    private final LongSupplier clock;
    private final int samples;
    private final int sampleSeconds;
    private final ConcurrentHashMap<Holder, Allowance> allowances = new ConcurrentHashMap<>();
    private final AtomicLong nextSweepNanos;

    private record Holder(QuotaKey key, String user, String clientId) {}

    /// @param quotas as they are in the metadata now
    /// @param clock nanoseconds, monotonic
    /// @param samples `quota.window.num`
    /// @param sampleSeconds `quota.window.size.seconds`
    public ClientQuotas(Supplier<ClientQuotasImage> quotas, LongSupplier clock, int samples, int sampleSeconds) {
        this.quotas = quotas;
        this.clock = clock;
        this.samples = samples;
        this.sampleSeconds = sampleSeconds;
        this.nextSweepNanos = new AtomicLong(clock.getAsLong());
    }

    /// Whether what was looked up still holds. Cheap enough for each request.
    public boolean isCurrent(ClientAllowances known) {
        return known.quotas() == quotas.get() && (known.isNone() || !known.isAnyRetired());
    }

    /// @param principal in Kafka's form, `User:alice`
    /// @param clientId null if the client did not say
    public ClientAllowances of(String principal, @Nullable String clientId) {
        ClientQuotasImage now = quotas.get();
        if (now == ClientQuotasImage.EMPTY) {
            return ClientAllowances.NONE;
        }
        return new ClientAllowances(
                now,
                find(now, QuotaKey.PRODUCER_BYTE_RATE, principal, clientId),
                find(now, QuotaKey.CONSUMER_BYTE_RATE, principal, clientId),
                find(now, QuotaKey.REQUEST_PERCENTAGE, principal, clientId));
    }

    private @Nullable Allowance find(ClientQuotasImage now, QuotaKey key, String principal, @Nullable String clientId) {
        QuotaShare share = QuotaShare.find(now, key, principal, clientId);
        if (share == null) {
            return null;
        }
        Holder holder = new Holder(key, share.user(), shortened(share.clientId()));
        Allowance allowance = allowances.get(holder);
        if (allowance == null) {
            makeRoom();
            allowance = allowances.computeIfAbsent(
                    holder, of -> new Allowance(key, of.user(), of.clientId(), share.limit(), samples, sampleSeconds));
        }
        allowance.limit(share.limit());
        return allowance;
    }

    private static String shortened(String clientId) {
        return clientId.length() <= LONGEST_KEPT_CLIENT_ID
                ? clientId
                : clientId.substring(0, LONGEST_KEPT_CLIENT_ID) + "#" + Integer.toHexString(clientId.hashCode());
    }

    private void makeRoom() {
        if (allowances.size() < MAX_ALLOWANCES) {
            return;
        }
        long now = clock.getAsLong();
        long due = nextSweepNanos.get();
        if (now - due >= 0 && nextSweepNanos.compareAndSet(due, now + SWEEP_INTERVAL_NANOS)) {
            allowances.values().removeIf(allowance -> {
                boolean unused = allowance.isUnused(now);
                if (unused) {
                    allowance.retire();
                }
                return unused;
            });
        }
        Iterator<Allowance> any = allowances.values().iterator();
        while (allowances.size() >= MAX_ALLOWANCES && any.hasNext()) {
            any.next().retire();
            any.remove();
        }
    }

    /// Those that clients have drawn from lately.
    public Collection<Allowance> allowances() {
        return allowances.values();
    }
}
