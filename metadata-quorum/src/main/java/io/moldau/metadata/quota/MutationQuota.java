package io.moldau.metadata.quota;

import io.moldau.common.ApiException;

/// How many partitions the sender of one request may still create and delete (KIP-599).
public interface MutationQuota {

    MutationQuota UNLIMITED = new MutationQuota() {
        @Override
        public void take(int partitions) {}

        @Override
        public int throttleMs() {
            return 0;
        }
    };

    /// To be asked before so many partitions come or go.
    ///
    /// @throws ApiException THROTTLING_QUOTA_EXCEEDED if there is nothing left and the client knows that error
    void take(int partitions);

    /// How long the client should wait before it asks for more changes.
    int throttleMs();
}
