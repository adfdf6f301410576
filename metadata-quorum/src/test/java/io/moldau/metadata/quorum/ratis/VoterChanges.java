package io.moldau.metadata.quorum.ratis;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.testing.Await;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Changes the voters as a client does: leadership can move at any time.
final class VoterChanges {

    private VoterChanges() {}

    /// Repeats the request until it succeeds or is refused for good.
    ///
    /// @param alreadyDone the error which shows that an earlier, interrupted attempt took effect
    static void apply(Errors alreadyDone, Callable<CompletableFuture<Void>> request) {
        var repeated = new AtomicBoolean();
        var refusal = new AtomicReference<@Nullable CompletionException>();
        Await.whileTrue(() -> {
            try {
                request.call().join();
            } catch (CompletionException e) {
                Errors error = e.getCause() instanceof ApiException api ? api.error() : Errors.UNKNOWN_SERVER_ERROR;
                if (error == Errors.NOT_CONTROLLER || error == Errors.REQUEST_TIMED_OUT) {
                    repeated.set(true);
                    return true;
                }
                refusal.set(repeated.get() && error == alreadyDone ? null : e);
            }
            return false;
        });
        CompletionException failure = refusal.get();
        if (failure != null) {
            throw failure;
        }
    }
}
