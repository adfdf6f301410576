package io.moldau.broker.api.data;

import io.moldau.broker.coordinator.group.share.ShareMember;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.share.ShareSession;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.metadata.image.MetadataImage;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What the requests of share consumers have in common.
final class ShareRequests {

    private static final Logger LOG = LoggerFactory.getLogger(ShareRequests.class);

    private ShareRequests() {}

    /// @throws ApiException UNSUPPORTED_VERSION where share groups are switched off
    static void requireEnabled(MetadataImage image) {
        if (!image.features().hasShareGroups()) {
            throw new ApiException(
                    Errors.UNSUPPORTED_VERSION, "Share groups are disabled. Raise the feature share.version.");
        }
    }

    /// Whose session a request belongs to.
    ///
    /// @throws ApiException INVALID_REQUEST or GROUP_AUTHORIZATION_FAILED
    static ShareSession.Key sender(RequestContext context, @Nullable String groupId, @Nullable String memberId) {
        if (groupId == null) {
            throw new ApiException(Errors.INVALID_REQUEST, "the request has no group id");
        }
        if (!context.rights().allowGroup(AclOperation.READ, groupId)) {
            throw new ApiException(
                    Errors.GROUP_AUTHORIZATION_FAILED, "not authorized to read as group '" + groupId + "'");
        }
        return new ShareSession.Key(groupId, ShareMember.requireId(memberId));
    }

    /// Goes on with a request on its event loop when something it waited for has ended.
    static <T> void whenDone(RequestContext context, CompletableFuture<T> what, Consumer<T> next) {
        what.whenCompleteAsync(
                (result, failure) -> {
                    try {
                        if (failure != null) {
                            throw new IllegalStateException("unexpected failure", failure);
                        }
                        next.accept(result);
                    } catch (RuntimeException e) {
                        // Nobody further up would answer the request.
                        LOG.error(
                                "Share request failed peer={} correlationId={}",
                                context.clientAddress(),
                                context.correlationId(),
                                e);
                        context.disconnect("share request failed: " + e);
                    }
                },
                task -> {
                    if (context.inExecutor()) {
                        task.run();
                    } else {
                        context.executor().execute(task);
                    }
                });
    }
}
