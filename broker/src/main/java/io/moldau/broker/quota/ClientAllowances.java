package io.moldau.broker.quota;

import io.moldau.metadata.image.ClientQuotasImage;
import org.jspecify.annotations.Nullable;

/// The allowances that one client id of one connection draws from, by the quotas of one moment; null where none
/// applies.
///
/// @param quotas by which this was looked up
/// @param produce bytes of Produce requests
/// @param fetch bytes of Fetch responses
/// @param request time spent on requests
public record ClientAllowances(
        ClientQuotasImage quotas,
        @Nullable Allowance produce,
        @Nullable Allowance fetch,
        @Nullable Allowance request,
        FetchCredit fetchCredit) {

    /// Of a client without quotas.
    public static final ClientAllowances NONE = new ClientAllowances(ClientQuotasImage.EMPTY, null, null, null);

    public ClientAllowances(
            ClientQuotasImage quotas,
            @Nullable Allowance produce,
            @Nullable Allowance fetch,
            @Nullable Allowance request) {
        this(quotas, produce, fetch, request, new FetchCredit());
    }

    public ClientAllowances withFetchCredit(FetchCredit credit) {
        return fetch == null ? this : new ClientAllowances(quotas, produce, fetch, request, credit);
    }

    public boolean isNone() {
        return produce == null && fetch == null && request == null;
    }

    boolean isAnyRetired() {
        return isRetired(produce) || isRetired(fetch) || isRetired(request);
    }

    private static boolean isRetired(@Nullable Allowance allowance) {
        return allowance != null && allowance.isRetired();
    }
}
