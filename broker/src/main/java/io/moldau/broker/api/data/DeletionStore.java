package io.moldau.broker.api.data;

import io.moldau.common.MoldauVersion;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.controller.op.StoreDeletions;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.StoreDeletionsRequest;
import io.moldau.metadata.message.StoreDeletionsResponse;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Stores deletions of records in the metadata, for the replicas that have missed them.
@FunctionalInterface
public interface DeletionStore {

    /// Stores nothing, and reports success.
    DeletionStore NONE = request -> CompletableFuture.completedFuture(StoreDeletionsResponse.newBuilder()
            .addAllPartitionErrors(Collections.nCopies(request.getPartitionsCount(), 0))
            .build());

    /// Does not block.
    CompletableFuture<StoreDeletionsResponse> store(StoreDeletionsRequest request);

    /// [#NONE] below level 13.
    static DeletionStore of(Supplier<NodeToController> controller, Supplier<MetadataImage> image) {
        return request -> image.get().features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_13)
                ? controller.get().call(StoreDeletions.CALL, request)
                : NONE.store(request);
    }
}
