package io.moldau.ops.metrics;

import io.moldau.broker.NodeView;
import io.moldau.log.space.DirectorySpace;

/// Tells how much room there is where the node writes: records, and metadata.
final class SpaceSource implements MetricSource {

    private final NodeView node;

    SpaceSource(NodeView node) {
        this.node = node;
    }

    @Override
    public void collect(Samples into) {
        for (DirectorySpace space : node.spaces().get()) {
            String path = space.path().toString();
            DirectorySpace.State state = space.state();
            into.add(LogCatalog.DIRECTORY_SPACE, state.level().ordinal(), path);
            into.add(LogCatalog.DIRECTORY_RESERVE, state.reserveHeld() ? 1 : 0, path);
            into.add(LogCatalog.DIRECTORY_RAN_OUT, space.timesFull(), path);
            if (!space.holdsRecords() && state.usableBytes() >= 0) {
                into.add(LogCatalog.DIRECTORY_USABLE, state.usableBytes(), path);
                into.add(LogCatalog.DIRECTORY_TOTAL, state.totalBytes(), path);
            }
        }
    }
}
