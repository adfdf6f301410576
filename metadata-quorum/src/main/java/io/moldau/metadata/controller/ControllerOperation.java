package io.moldau.metadata.controller;

import io.moldau.metadata.image.MetadataImage;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/// How the active controller serves one kind of request.
@FunctionalInterface
interface ControllerOperation<Q, R> {

    /// Decides on the controller's thread, from the state that the operations before it left.
    ///
    /// @throws io.moldau.common.ApiException to refuse the request as a whole
    ControllerResult<R> plan(MetadataImage image, ControllerContext context, Q request);

    /// Runs on the caller's thread before the request is queued, and must not block. Completes with the
    /// operation to queue, which can carry what it had to ask other nodes for.
    default CompletableFuture<ControllerOperation<Q, R>> prepare(Q request) {
        return CompletableFuture.completedFuture(this);
    }

    /// This operation with a check around its [#plan]. It is still prepared.
    default ControllerOperation<Q, R> around(UnaryOperator<ControllerOperation<Q, R>> check) {
        ControllerOperation<Q, R> inner = this;
        return new ControllerOperation<>() {
            @Override
            public CompletableFuture<ControllerOperation<Q, R>> prepare(Q request) {
                return inner.prepare(request).thenApply(check);
            }

            @Override
            public ControllerResult<R> plan(MetadataImage image, ControllerContext context, Q request) {
                return check.apply(inner).plan(image, context, request);
            }
        };
    }

    /// Runs on the controller's thread when the records are applied, at or below `index`. Returns the response
    /// to send.
    default R applied(Q request, R response, long index) {
        return response;
    }

    /// Whether a request is refused if it has a field above the cluster's level. The records are always checked.
    default boolean needsFinalizedLevel() {
        return true;
    }
}
