package io.moldau.broker.quota;

import io.moldau.metadata.image.ClientQuotasImage;
import io.moldau.metadata.quota.QuotaKey;
import io.moldau.metadata.quota.QuotaShare;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// How quickly connections may come: to the node, to a listener, and from an address (KIP-612). Thread-safe; asked once
/// for each connection.
public final class ConnectionRates {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionRates.class);

    /// In place of a limit.
    public static final int UNLIMITED = Integer.MAX_VALUE;

    /// Addresses are remembered up to this number, while they have connected lately; then one of them begins anew.
    static final int MAX_ADDRESSES = 10_000;

    private final IntSupplier ofNode;
    private final Supplier<ClientQuotasImage> quotas;
    private final Executor lookups;
    private final int samples;
    private final long sampleNanos;
    private final RateWindow node;
    private final Map<String, RateWindow> listeners = new ConcurrentHashMap<>();
    private final Map<String, RateWindow> addresses = new ConcurrentHashMap<>();
    private volatile OfAddresses limits = new OfAddresses(ClientQuotasImage.EMPTY, Map.of(), null);

    /// What the quotas say, by address.
    ///
    /// @param others of addresses that are not named; null if there is none
    private record OfAddresses(
            ClientQuotasImage quotas,
            Map<String, Double> named,
            @Nullable Double others) {}

    /// @param ofNode `max.connection.creation.rate` as it is set now
    /// @param quotas of addresses, among others
    /// @param lookups may wait for a name service
    /// @param samples `quota.window.num`
    /// @param sampleSeconds `quota.window.size.seconds`
    public ConnectionRates(
            IntSupplier ofNode, Supplier<ClientQuotasImage> quotas, Executor lookups, int samples, int sampleSeconds) {
        this.ofNode = ofNode;
        this.quotas = quotas;
        this.lookups = lookups;
        this.samples = samples;
        this.sampleNanos = TimeUnit.SECONDS.toNanos(sampleSeconds);
        this.node = new RateWindow(samples, sampleNanos);
    }

    /// For a server that takes all that comes.
    public static ConnectionRates unlimited() {
        return new ConnectionRates(() -> UNLIMITED, () -> ClientQuotasImage.EMPTY, Runnable::run, 1, 1);
    }

    /// Counts a connection from an address, unless it has too many lately.
    ///
    /// @return 0, or after how many nanoseconds it may try again
    public long refuseNanos(String address, long nowNanos) {
        OfAddresses now = limits();
        Double limit = now.named().getOrDefault(address, now.others());
        if (limit == null || limit >= UNLIMITED) {
            return 0;
        }
        if (addresses.size() >= MAX_ADDRESSES && !addresses.containsKey(address)) {
            addresses.values().removeIf(window -> window.isEmpty(nowNanos));
            if (addresses.size() >= MAX_ADDRESSES) {
                addresses.keySet().stream().findAny().ifPresent(addresses::remove);
            }
        }
        RateWindow window = addresses.computeIfAbsent(address, of -> new RateWindow(samples, sampleNanos));
        long excess = excessNanos(window, limit, nowNanos);
        if (excess > 0) {
            window.add(-1, nowNanos);
        }
        return excess;
    }

    /// Counts a connection that is accepted.
    ///
    /// @param ofListener the listener's own `max.connection.creation.rate`
    /// @param countsForNode whether the node's limit is for it too
    /// @return for how many nanoseconds the listener must not accept another one
    public long pauseNanos(String listener, int ofListener, boolean countsForNode, long nowNanos) {
        long longest = 0;
        if (ofListener != UNLIMITED) {
            RateWindow window = listeners.computeIfAbsent(listener, of -> new RateWindow(samples, sampleNanos));
            longest = excessNanos(window, ofListener, nowNanos);
        }
        int most = ofNode.getAsInt();
        return countsForNode && most != UNLIMITED ? Math.max(longest, excessNanos(node, most, nowNanos)) : longest;
    }

    /// Never longer than a sample: then it is looked at again.
    private long excessNanos(RateWindow window, double limit, long nowNanos) {
        window.add(1, nowNanos);
        return Math.min(sampleNanos, window.excessNanos(limit, nowNanos));
    }

    private OfAddresses limits() {
        OfAddresses known = limits;
        ClientQuotasImage now = quotas.get();
        if (known.quotas() == now) {
            return known;
        }
        Map<String, Double> named = new HashMap<>();
        Map<String, Double> hosts = new HashMap<>();
        Double others = null;
        for (var quota : now.quotas().entrySet()) {
            Optional<String> name = quota.getKey().names().get(QuotaShare.IP);
            Double limit = quota.getValue().get(QuotaKey.CONNECTION_CREATION_RATE.text());
            if (name == null || limit == null) {
                continue;
            }
            if (name.isEmpty()) {
                others = limit;
                continue;
            }
            try {
                named.put(InetAddress.ofLiteral(name.get()).getHostAddress(), limit);
            } catch (IllegalArgumentException e) {
                hosts.put(name.get(), limit);
            }
        }
        OfAddresses made = new OfAddresses(now, named, others);
        limits = made;
        if (!hosts.isEmpty()) {
            lookups.execute(() -> resolve(hosts, made));
        }
        return made;
    }

    /// The quotas of hosts count as soon as their addresses are known.
    private void resolve(Map<String, Double> hosts, OfAddresses before) {
        Map<String, Double> named = new HashMap<>();
        hosts.forEach((host, limit) -> {
            try {
                for (InetAddress address : InetAddress.getAllByName(host)) {
                    named.put(address.getHostAddress(), limit);
                }
            } catch (UnknownHostException e) {
                LOG.warn("a quota on connections names a host that is not known host={}", host);
            }
        });
        named.putAll(before.named());
        if (limits == before) {
            limits = new OfAddresses(before.quotas(), named, before.others());
        }
    }
}
