package io.moldau.broker.net;

import io.moldau.common.os.EventLoopThreads;
import io.netty.util.concurrent.DefaultThreadFactory;

/// Makes the threads of event loops, marked as threads that must not wait.
final class LoopThreads extends DefaultThreadFactory {

    LoopThreads() {
        super("moldau-network", true);
    }

    @Override
    public Thread newThread(Runnable body) {
        return super.newThread(EventLoopThreads.marked(body));
    }
}
