package io.moldau.broker.net;

import io.moldau.broker.quota.Allowance;
import io.moldau.broker.quota.ClientAllowances;
import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.quota.FetchCredit;
import io.moldau.broker.request.ThrottleTime;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.Message;
import org.jspecify.annotations.Nullable;

/// Holds the client of one connection to its quotas: counts what it uses, and says for how long nothing more is to
/// be read from it. An answer leaves at once and names that time (KIP-219). Owned by the connection's event loop.
final class ConnectionQuota {

    private final ClientQuotas quotas;
    private final FetchCredit fetchCredit = new FetchCredit();
    private ClientAllowances allowances = ClientAllowances.NONE;
    private @Nullable String principal;
    private @Nullable String clientId;

    ConnectionQuota(ClientQuotas quotas) {
        this.quotas = quotas;
    }

    /// What a request draws from. Looked up anew only when somebody else speaks or quotas have changed; the strings are
    /// those of the request before, as long as nothing did.
    @SuppressWarnings({"ReferenceEquality", "StringEquality"}) // another string of the same text costs a look-up
    ClientAllowances of(String nowPrincipal, @Nullable String nowClientId) {
        if (nowClientId != null && nowClientId.length() > ClientQuotas.LONGEST_KEPT_CLIENT_ID) {
            return quotas.of(nowPrincipal, nowClientId).withFetchCredit(fetchCredit);
        }
        if (nowPrincipal != principal || nowClientId != clientId || !quotas.isCurrent(allowances)) {
            allowances = quotas.of(nowPrincipal, nowClientId).withFetchCredit(fetchCredit);
            principal = nowPrincipal;
            clientId = nowClientId;
        }
        return allowances;
    }

    void connectionEnded() {
        fetchCredit.release();
    }

    /// Counts a request whose answer is about to be written, and completes the answer.
    ///
    /// @param response null if the client gets none
    /// @return how many milliseconds nothing is to be read
    static int throttleMs(ServerRequest request, ApiKey api, @Nullable Message response, long nowNanos) {
        int before = response == null ? 0 : ThrottleTime.of(response);
        ClientAllowances allowances = request.allowances();
        if (allowances.isNone()) {
            return before;
        }
        int most = before;
        Allowance produce = allowances.produce();
        if (produce != null && api == ApiKey.PRODUCE) {
            produce.use(request.bytes(), nowNanos);
            most = Math.max(most, told(produce, produce.throttleMs(nowNanos)));
        }
        Allowance time = allowances.request();
        if (time != null) {
            time.use(request.handlerNanos(), nowNanos);
            // A fetch was already told, and then had no records in its answer; a client without an answer cannot be.
            if (api != ApiKey.FETCH && response != null) {
                most = Math.max(most, told(time, time.throttleMs(nowNanos)));
            }
        }
        if (most > before && response != null) {
            ThrottleTime.set(response, most);
        }
        return most;
    }

    private static int told(Allowance allowance, int ms) {
        if (ms > 0) {
            allowance.throttled(ms);
        }
        return ms;
    }
}
