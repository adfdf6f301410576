package io.moldau.ops.metrics;

import io.moldau.broker.NodeView;
import io.moldau.broker.quota.Allowance;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Tells what clients use of their quotas on this node.
final class QuotaSource implements MetricSource {

    private final NodeView node;
    private final int most;

    /// @param most quotas have metrics of their own: those that held back somebody most often
    QuotaSource(NodeView node, int most) {
        this.node = node;
        this.most = most;
    }

    @Override
    public void collect(Samples into) {
        long now = node.time().nanoseconds();
        List<Allowance> all = new ArrayList<>(node.clientQuotas().allowances());
        long waiting = 0;
        for (Allowance allowance : all) {
            waiting += allowance.throttleMs(now) > 0 ? 1 : 0;
        }
        into.add(RequestCatalog.QUOTAS_EXCEEDED, waiting);
        into.add(NodeCatalog.LEFT_OFF, Math.max(0, all.size() - most), "quotas");
        if (all.size() > most) {
            // Counters move on while they are compared, so each is read once.
            record Counted(Allowance allowance, long throttled) {}
            all = all.stream()
                    .map(allowance -> new Counted(allowance, allowance.throttledCount()))
                    .sorted(Comparator.comparingLong(Counted::throttled).reversed())
                    .limit(most)
                    .map(Counted::allowance)
                    .toList();
        }
        all.forEach(allowance -> tell(allowance, now, into));
    }

    private static void tell(Allowance allowance, long now, Samples into) {
        String user = allowance.user();
        String clientId = allowance.clientId();
        switch (allowance.key()) {
            case PRODUCER_BYTE_RATE -> {
                into.add(RequestCatalog.PRODUCE_BYTE_RATE, allowance.rate(now), user, clientId);
                into.add(RequestCatalog.PRODUCE_THROTTLE_TIME, allowance.throttleMs(now), user, clientId);
            }
            case CONSUMER_BYTE_RATE -> {
                into.add(RequestCatalog.FETCH_BYTE_RATE, allowance.rate(now), user, clientId);
                into.add(RequestCatalog.FETCH_THROTTLE_TIME, allowance.throttleMs(now), user, clientId);
            }
            case REQUEST_PERCENTAGE -> {
                into.add(RequestCatalog.REQUEST_TIME, allowance.rate(now), user, clientId);
                into.add(RequestCatalog.REQUEST_THROTTLE_TIME, allowance.throttleMs(now), user, clientId);
            }
            default -> throw new IllegalStateException(allowance.key() + " is not counted for clients");
        }
        String quota = allowance.key().text();
        into.add(RequestCatalog.QUOTA_LIMIT, allowance.limit(), quota, user, clientId);
        into.add(RequestCatalog.QUOTA_THROTTLED, allowance.throttledCount(), quota, user, clientId);
        into.add(RequestCatalog.QUOTA_THROTTLED_SECONDS, allowance.throttledMs() / 1000.0, quota, user, clientId);
    }
}
