package io.moldau.broker.api.group;

import io.moldau.broker.coordinator.group.ShareGroupCoordinator;
import io.moldau.broker.coordinator.group.ShareGroupLags;
import io.moldau.broker.request.RequestRouter;
import io.moldau.wire.message.AlterShareGroupOffsetsRequestData;
import io.moldau.wire.message.DeleteShareGroupOffsetsRequestData;
import io.moldau.wire.message.DescribeShareGroupOffsetsRequestData;
import io.moldau.wire.message.ShareGroupDescribeRequestData;
import io.moldau.wire.message.ShareGroupHeartbeatRequestData;
import io.moldau.wire.protocol.ApiKey;

/// Registers the handlers of this package that are about share groups.
public final class ShareGroupApis {

    private ShareGroupApis() {}

    public static void register(RequestRouter.Builder router, ShareGroupCoordinator coordinator, ShareGroupLags lags) {
        router.on(
                        ApiKey.SHARE_GROUP_HEARTBEAT,
                        ShareGroupHeartbeatRequestData.class,
                        new ShareGroupHeartbeatHandler(coordinator))
                .on(
                        ApiKey.SHARE_GROUP_DESCRIBE,
                        ShareGroupDescribeRequestData.class,
                        new ShareGroupDescribeHandler(coordinator))
                .on(
                        ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS,
                        DescribeShareGroupOffsetsRequestData.class,
                        new DescribeShareGroupOffsetsHandler(lags))
                .on(
                        ApiKey.ALTER_SHARE_GROUP_OFFSETS,
                        AlterShareGroupOffsetsRequestData.class,
                        new AlterShareGroupOffsetsHandler(coordinator))
                .on(
                        ApiKey.DELETE_SHARE_GROUP_OFFSETS,
                        DeleteShareGroupOffsetsRequestData.class,
                        new DeleteShareGroupOffsetsHandler(coordinator));
    }
}
