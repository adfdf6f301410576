package io.moldau.broker.api.transaction;

import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.broker.transaction.MarkerWriter;
import io.moldau.common.ApiException;
import io.moldau.common.acl.AclOperation;
import io.moldau.wire.message.WriteTxnMarkersRequestData;
import io.moldau.wire.message.WriteTxnMarkersResponseData;
import io.moldau.wire.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import io.moldau.wire.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import io.moldau.wire.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import io.moldau.wire.protocol.Message;

/// WriteTxnMarkers, versions 1 and 2: transaction coordinators have the ends of transactions written (KIP-98). Version
/// 2 says by which rules the marker's epoch is judged (KIP-890).
public final class WriteTxnMarkersHandler implements RequestHandler<WriteTxnMarkersRequestData> {

    private final MarkerWriter markers;

    public WriteTxnMarkersHandler(MarkerWriter markers) {
        this.markers = markers;
    }

    @Override
    public void handle(RequestContext context, WriteTxnMarkersRequestData request) {
        // Administrators end transactions that hang, by the right to ALTER (KIP-664).
        if (!context.rights().mayCluster(AclOperation.ALTER)) {
            context.rights().demandCluster(AclOperation.CLUSTER_ACTION);
        }
        markers.write(request, context::respond);
    }

    @Override
    public Message errorResponse(RequestContext context, WriteTxnMarkersRequestData request, ApiException failure) {
        var response = new WriteTxnMarkersResponseData();
        for (var marker : request.markers()) {
            var result = new WritableTxnMarkerResult().setProducerId(marker.producerId());
            response.markers().add(result);
            for (var topic : marker.topics()) {
                var ofTopic = new WritableTxnMarkerTopicResult().setName(topic.name());
                result.topics().add(ofTopic);
                for (int partition : topic.partitionIndexes()) {
                    ofTopic.partitions()
                            .add(new WritableTxnMarkerPartitionResult()
                                    .setPartitionIndex(partition)
                                    .setErrorCode(failure.error().code()));
                }
            }
        }
        return response;
    }
}
