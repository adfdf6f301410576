package io.moldau.metadata.quota;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.metadata.image.ClientQuotasImage;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What `controller_mutation_rate` leaves to each client, as this controller has counted since it became active.
/// Owned by the controller's event loop.
public final class MutationQuotas {

    /// More clients than this are not remembered at a time; who has waited longest for his next change begins anew.
    static final int MAX_CLIENTS = 10_000;

    private final double burstSeconds;
    private final Map<Holder, TokenBucket> buckets = new LinkedHashMap<>(16, 0.75f, true);

    private record Holder(String user, String clientId) {}

    /// @param samples `controller.quota.window.num`
    /// @param sampleSeconds `controller.quota.window.size.seconds`; both together say how much may be saved up
    public MutationQuotas(int samples, int sampleSeconds) {
        this.burstSeconds = (double) samples * sampleSeconds;
    }

    /// For one request.
    ///
    /// @param strict whether the client knows THROTTLING_QUOTA_EXCEEDED; others get
    ///     what they ask for and are told to wait
    public MutationQuota of(
            ClientQuotasImage quotas, String principal, @Nullable String clientId, boolean strict, long nowNanos) {
        QuotaShare share = QuotaShare.find(quotas, QuotaKey.CONTROLLER_MUTATION_RATE, principal, clientId);
        if (share == null) {
            return MutationQuota.UNLIMITED;
        }
        TokenBucket bucket =
                buckets.computeIfAbsent(new Holder(share.user(), share.clientId()), holder -> new TokenBucket());
        if (buckets.size() > MAX_CLIENTS) {
            Iterator<Holder> eldest = buckets.keySet().iterator();
            eldest.next();
            eldest.remove();
        }
        return new Counted(bucket, share.limit(), share.limit() * burstSeconds, strict, nowNanos);
    }

    /// How many clients are remembered.
    int size() {
        return buckets.size();
    }

    private static final class Counted implements MutationQuota {
        private final TokenBucket bucket;
        private final double rate;
        private final double burst;
        private final boolean strict;
        private final long nowNanos;
        private long throttleMs;

        Counted(TokenBucket bucket, double rate, double burst, boolean strict, long nowNanos) {
            this.bucket = bucket;
            this.rate = rate;
            this.burst = burst;
            this.strict = strict;
            this.nowNanos = nowNanos;
        }

        @Override
        public void take(int partitions) {
            if (strict) {
                long waitMs = bucket.waitMs(rate, burst, nowNanos);
                if (waitMs > 0) {
                    throttleMs = waitMs;
                    throw new ApiException(
                            Errors.THROTTLING_QUOTA_EXCEEDED,
                            "Partitions are created or deleted faster than controller_mutation_rate allows."
                                    + " Try again later.");
                }
                bucket.take(partitions, rate, burst, nowNanos);
            } else {
                bucket.take(partitions, rate, burst, nowNanos);
                throttleMs = bucket.waitMs(rate, burst, nowNanos);
            }
        }

        @Override
        public int throttleMs() {
            return (int) Math.min(throttleMs, Integer.MAX_VALUE);
        }
    }
}
