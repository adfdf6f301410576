package io.moldau.ops.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.telemetry.ClientInstance;
import io.moldau.broker.telemetry.ClientMetric;
import io.moldau.broker.telemetry.ClientMetrics;
import io.moldau.broker.telemetry.ClientMetricsReceiver;
import io.moldau.common.Uuid;
import io.moldau.common.time.Time;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/// Keeps what each client pushed last, and tells it at every scrape until the client has been silent for three of
/// its intervals (KIP-714). Any thread.
///
/// Bounded in clients, in series, of which no client has more than a tenth, and in the length of each. What is over
/// that is counted.
final class ClientRecorder implements ClientMetricsReceiver, MetricSource {

    /// Characters of a name with its labels.
    static final int LONGEST_SERIES = 1_024;

    /// The share of all series that one client may have.
    static final int SHARE = 10;

    /// Long enough for a scrape or two after a client has ended.
    static final long SHORTEST_MEMORY_MS = 120_000;

    private static final int MISSED_PUSHES = 3;

    private record Client(Samples.Labels info, List<ClientSeries> series, long forgottenNanos) {}

    private final int mostClients;
    private final int mostSeries;
    private final Time time;

    private final Map<Uuid, Client> clients = new HashMap<>();
    private int told;

    private final LongAdder clientsLeftOff = new LongAdder();
    private final LongAdder seriesLeftOff = new LongAdder();
    private final LongAdder longLeftOff = new LongAdder();
    private final LongAdder kindsLeftOff = new LongAdder();

    ClientRecorder(int mostClients, int mostSeries, Time time) {
        this.mostClients = mostClients;
        this.mostSeries = mostSeries;
        this.time = time;
    }

    @Override
    public void pushed(ClientInstance client, ClientMetrics metrics, int intervalMs, boolean last) {
        kindsLeftOff.add(metrics.leftOff());
        List<ClientSeries> series = series(client, metrics);
        long memoryMs = last ? SHORTEST_MEMORY_MS : Math.max(SHORTEST_MEMORY_MS, (long) MISSED_PUSHES * intervalMs);
        long now = time.nanoseconds();
        keep(client.id(), info(client, metrics.about()), series, now, now + TimeUnit.MILLISECONDS.toNanos(memoryMs));
    }

    private synchronized void keep(
            Uuid id, Samples.Labels info, List<ClientSeries> series, long nowNanos, long forgottenNanos) {
        forgetTheSilent(nowNanos);
        Client before = clients.remove(id);
        told -= before == null ? 0 : before.series().size();
        if (clients.size() >= mostClients) {
            clientsLeftOff.increment();
            return;
        }
        int room = Math.min(series.size(), mostSeries - told);
        seriesLeftOff.add(series.size() - room);
        clients.put(id, new Client(info, List.copyOf(series.subList(0, room)), forgottenNanos));
        told += room;
    }

    private void forgetTheSilent(long nowNanos) {
        clients.values().removeIf(client -> {
            boolean silent = nowNanos - client.forgottenNanos() >= 0;
            told -= silent ? client.series().size() : 0;
            return silent;
        });
    }

    /// Two names that differ in a dot only are one to Prometheus, which takes no series twice.
    private List<ClientSeries> series(ClientInstance client, ClientMetrics metrics) {
        List<ClientSeries> all = new ArrayList<>();
        Set<String> known = new HashSet<>();
        int most = Math.ceilDiv(mostSeries, SHARE);
        for (ClientMetric metric : metrics.metrics()) {
            // An average of nothing, say: the client has measured none yet.
            if (Double.isNaN(metric.value())) {
                continue;
            }
            if (all.size() >= most) {
                seriesLeftOff.increment();
                continue;
            }
            ClientSeries series = ClientSeries.of(client, metric);
            if (series.length() > LONGEST_SERIES) {
                longLeftOff.increment();
            } else if (known.add(series.name() + new String(series.labels().text(), UTF_8))) {
                all.add(series);
            }
        }
        return all;
    }

    private static Samples.Labels info(ClientInstance client, Map<String, String> about) {
        return Samples.labels(
                RequestCatalog.CLIENT_INFO,
                client.clientId(),
                client.id().toString(),
                client.software().name(),
                client.software().version(),
                cut(about.getOrDefault("group_id", "")),
                cut(about.getOrDefault("transactional_id", "")),
                cut(about.getOrDefault("client_rack", "")));
    }

    private static String cut(String text) {
        return text.length() <= LONGEST_SERIES / 4 ? text : text.substring(0, LONGEST_SERIES / 4);
    }

    @Override
    public synchronized void collect(Samples into) {
        forgetTheSilent(time.nanoseconds());
        into.add(RequestCatalog.CLIENTS_TOLD, clients.size());
        into.add(RequestCatalog.CLIENT_SERIES, told);
        into.add(RequestCatalog.CLIENT_LEFT_OFF, clientsLeftOff, "clients");
        into.add(RequestCatalog.CLIENT_LEFT_OFF, seriesLeftOff, "series");
        into.add(RequestCatalog.CLIENT_LEFT_OFF, longLeftOff, "length");
        into.add(RequestCatalog.CLIENT_LEFT_OFF, kindsLeftOff, "kind");
        Map<String, MetricDefinition> definitions = new HashMap<>();
        for (Client client : clients.values()) {
            into.addLabelled(RequestCatalog.CLIENT_INFO, client.info(), 1);
            for (ClientSeries series : client.series()) {
                into.addLabelled(
                        definitions.computeIfAbsent(series.name(), name -> series.definition()),
                        series.labels(),
                        series.value());
            }
        }
    }
}
