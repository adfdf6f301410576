package io.moldau.broker.api.controller;

import io.moldau.broker.request.RequestContext;
import io.moldau.common.ApiError;
import io.moldau.common.Errors;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Judges a broker's new settings of TLS by the key stores they name, before they are written: the controller cannot
/// look into another node's files, and a broker that finds them broken afterwards could only keep its old certificate.
///
/// @param readers may wait for a disk
public record StoreCheck(Judge judge, Executor readers) {

    /// Where settings are of another node, or there is no TLS.
    public static final StoreCheck NONE = new StoreCheck(overrides -> null, Runnable::run);

    private static final String OF_LISTENERS = "listener.name.";
    private static final String OF_TLS = ".ssl.";

    /// Looks into the stores.
    @FunctionalInterface
    public interface Judge {

        /// @param overrides all dynamic settings that the broker would have
        /// @return why it could not go by them; null if it could
        @Nullable
        String reasonAgainst(Map<String, String> overrides);
    }

    /// @param now the broker's dynamic settings
    /// @param next what they would be
    /// @param then is told on the sender's event loop; at once if nothing of TLS changes
    void judge(RequestContext context, Map<String, String> now, Map<String, String> next, Consumer<ApiError> then) {
        if (ofTls(now).equals(ofTls(next))) {
            then.accept(ApiError.NONE);
            return;
        }
        try {
            readers.execute(() -> {
                String reason = judge.reasonAgainst(next);
                // Kafka's code for it.
                ApiError error = reason == null ? ApiError.NONE : new ApiError(Errors.INVALID_REQUEST, reason);
                context.executor().execute(() -> then.accept(error));
            });
        } catch (RejectedExecutionException e) {
            context.disconnect("this node is stopping");
        }
    }

    private static Map<String, String> ofTls(Map<String, String> settings) {
        Map<String, String> some = new HashMap<>(settings);
        some.keySet().removeIf(name -> !name.startsWith(OF_LISTENERS) || !name.contains(OF_TLS));
        return some;
    }
}
