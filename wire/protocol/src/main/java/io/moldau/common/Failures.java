package io.moldau.common;

import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Reads the failure of a future, which dependent stages wrap in a [CompletionException].
public final class Failures {

    private Failures() {}

    public static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    /// [Errors#UNKNOWN_SERVER_ERROR] unless the cause is an [ApiException].
    public static Errors error(@Nullable Throwable failure) {
        return failure != null && cause(failure) instanceof ApiException api
                ? api.error()
                : Errors.UNKNOWN_SERVER_ERROR;
    }
}
