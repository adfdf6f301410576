package io.moldau.broker.component;

import io.moldau.broker.request.RequestRouter;

/// One feature of a broker. Its constructor takes a [NodeContext] and the components it builds on, and registers what
/// it opens with the context's closings. The assembly then calls the first three methods once each, in this order,
/// on the thread that starts the node.
public interface Component {
    /// Adds the handlers of its APIs. ApiVersions advertises them.
    default void addRoutes(RequestRouter.Builder routes) {}

    /// Adds what must hear of new metadata.
    default void addPublishers(Publishers publishers) {}

    /// Starts its background work. Metadata may arrive before this; requests do not.
    default void start() {}

    /// Reports the current values of its metrics. Called for each scrape, on a thread that may wait briefly.
    default void report(MetricValues metrics) {}
}
