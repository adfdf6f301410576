package io.moldau.metadata.controller.op;

import io.moldau.metadata.balance.LoadReports;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.controller.OperatorCalls;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.BalanceStatusRequest;
import io.moldau.metadata.message.BalanceStatusResponse;
import io.moldau.metadata.message.DrainStatusRequest;
import io.moldau.metadata.message.DrainStatusResponse;
import io.moldau.metadata.message.LoadReportRequest;
import io.moldau.metadata.message.LoadReportResponse;

/// The balancer's requests.
public final class BalanceCalls {

    public static final NodeCall<LoadReportRequest, LoadReportResponse> LOAD_REPORT = new NodeCall<>(
            "loadReport",
            20_040,
            NodeCall.Lane.PARTITIONS,
            LoadReportRequest.getDefaultInstance(),
            LoadReportResponse.getDefaultInstance(),
            LoadReportRequest::getSeen,
            (request, seen) -> request.toBuilder().setSeen(seen).build());

    public static final NodeCall<BalanceStatusRequest, BalanceStatusResponse> STATUS = OperatorCalls.call(
            "balanceStatus",
            20_041,
            BalanceStatusRequest.getDefaultInstance(),
            BalanceStatusResponse.getDefaultInstance());

    public static final NodeCall<DrainStatusRequest, DrainStatusResponse> DRAIN_STATUS = OperatorCalls.call(
            "drainStatus", 20_042, DrainStatusRequest.getDefaultInstance(), DrainStatusResponse.getDefaultInstance());

    private BalanceCalls() {}

    /// @throws ApiException if the report is malformed, or not from the registered process of its broker
    public static void check(MetadataImage image, LoadReportRequest report) {
        BrokerEpochs.check(image, report.getBrokerId(), report.getBrokerEpoch());
        LoadReports.check(report);
    }
}
