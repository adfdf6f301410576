package io.moldau.metadata.quorum.ratis;

import io.moldau.common.Uuid;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Identifies the last batch up to an index of a log, and thereby all earlier ones. Term and index do not, because
/// voters that were restored from copies can use a term a second time.
///
/// @param fingerprint null if the log no longer holds the batch
/// @param activations the batch was written under one of these; empty if that is unknown
record BatchIdentity(@Nullable Integer fingerprint, List<Uuid> activations) {

    static final BatchIdentity UNKNOWN = new BatchIdentity(null, List.of());

    /// Whether the two logs provably differ up to that index.
    boolean contradicts(BatchIdentity other) {
        if (fingerprint != null && other.fingerprint != null) {
            return !fingerprint.equals(other.fingerprint);
        }
        return !activations.isEmpty()
                && !other.activations.isEmpty()
                && Collections.disjoint(activations, other.activations);
    }
}
