package io.moldau.broker;

import io.moldau.broker.config.NetworkKeys;
import io.moldau.broker.config.NodeConfig;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Makes a node's threads that belong to no part of their own, and has them end with the node.
final class NodeThreads {

    private static final int SECONDS_TO_END = 5;

    private final Closings closings;

    NodeThreads(Closings closings) {
        this.closings = closings;
    }

    /// Threads that may wait for the disk. They end when there is nothing to do; what waits for them is bounded by the
    /// requests that may be in progress.
    ThreadPoolExecutor background(NodeConfig config) {
        return pool("background", config.get(NetworkKeys.BACKGROUND_THREADS));
    }

    /// As [#background], for one kind of slow work that must not occupy those threads.
    ThreadPoolExecutor pool(String name, int threads) {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                threads, threads, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), thread("moldau-" + name));
        executor.allowCoreThreadTimeOut(true);
        closings.add(name + " threads", () -> shutDown(executor));
        return executor;
    }

    /// A KDC or an identity provider that does not answer lets a login wait for long, and nothing else may wait for
    /// that. There are no more of these threads than connections to other nodes that are being made.
    ExecutorService logins() {
        ExecutorService threads = Executors.newThreadPerTaskExecutor(
                Thread.ofVirtual().name("moldau-login-", 0).factory());
        closings.add("logins at other nodes", threads::shutdownNow);
        return threads;
    }

    /// One thread, to be [ended][#shutDown] by whoever asks for it.
    static ScheduledExecutorService scheduler(String name) {
        return Executors.newSingleThreadScheduledExecutor(thread(name));
    }

    private static ThreadFactory thread(String name) {
        return Thread.ofPlatform().name(name + "-", 0).daemon(true).factory();
    }

    /// Lets threads finish what they are at, for a moment.
    static void shutDown(ExecutorService executor) throws InterruptedException {
        executor.shutdown();
        if (!executor.awaitTermination(SECONDS_TO_END, TimeUnit.SECONDS)) {
            executor.shutdownNow();
        }
    }
}
