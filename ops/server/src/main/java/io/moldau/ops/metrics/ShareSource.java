package io.moldau.ops.metrics;

import io.moldau.broker.NodeView;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Tells how much of share groups' state this node coordinates, and how many answers it waits for.
final class ShareSource implements MetricSource {

    private final NodeView.Broker broker;

    ShareSource(NodeView.Broker broker) {
        this.broker = broker;
    }

    @Override
    public void collect(Samples into) {
        var counted = new CompletableFuture<Integer>();
        broker.shares().count(counted::complete);
        into.add(
                ShareCatalog.SHARE_STATES,
                counted.completeOnTimeout(0, 2, TimeUnit.SECONDS).join());
        into.add(ShareCatalog.SHARE_STATE_QUESTIONS, broker.shareQuestions().getAsInt());
    }
}
