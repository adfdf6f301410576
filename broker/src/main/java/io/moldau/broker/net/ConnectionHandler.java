package io.moldau.broker.net;

import io.moldau.broker.delayed.Deadlines;
import io.moldau.broker.delayed.Deadlines.Deadline;
import io.moldau.broker.request.RequestMetrics.Closed;
import io.moldau.broker.sasl.Identity;
import io.moldau.broker.sasl.LoginState;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One connection: has frames cut ([FrameReceiver]), each request served on this very thread ([RequestDispatcher]),
/// and answers sent in order ([ResponseSender]). Decides when to read, when to send and when to end.
///
/// A request may be served while an earlier one of the same connection still waits (long poll, acks=all). Reading
/// stops, and nothing is dropped, while any bound is reached: open requests of the connection, the node's request
/// memory, or answers the peer does not take. Everything here is owned by the connection's event loop.
final class ConnectionHandler extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionHandler.class);

    /// Answers are sent when a burst ends, or when there are this many bytes of them.
    private static final int FLUSH_BYTES = 256 * 1024;

    private static final long STALL_SECONDS = 10;
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(STALL_SECONDS);

    private final ConnectionSurroundings shared;
    private final String listenerName;
    private final ListenerLimits limits;
    private final LoginState login;
    private final ConnectionClient client;
    private final ConnectionMemory memory;
    private final FrameReceiver frames;
    private final ResponseSequencer<ServerRequest> sequencer = new ResponseSequencer<>();
    private final RequestDispatcher requests;

    private @Nullable ChannelHandlerContext context;
    private @Nullable ResponseSender responses;
    private @Nullable Deadlines deadlines;
    private @Nullable Deadline idleness;
    private @Nullable Deadline stallWatch;
    private @Nullable Deadline loginWatch;

    private long lastActivityNanos;
    private boolean counted;
    private boolean closed;
    private boolean draining;
    private boolean inBurst;
    private boolean paused;
    private boolean waitsForMemory;
    private boolean flushPosted;

    /// Until when a quota keeps this side from reading; 0 if none does.
    private long throttledUntilNanos;

    private @Nullable Deadline throttle;

    ConnectionHandler(
            ConnectionSurroundings shared,
            String listenerName,
            ListenerLimits limits,
            LoginState login,
            ReceiveAllocator receive) {
        this.shared = shared;
        this.limits = limits;
        this.listenerName = listenerName;
        this.login = login;
        this.client = new ConnectionClient(listenerName, login, shared.access());
        this.memory = new ConnectionMemory(shared.memory(), shared.strangers(), login.isStranger());
        this.frames = new FrameReceiver(receive, memory, shared.config());
        this.requests = new RequestDispatcher(this, client, memory, sequencer, shared);
    }

    /// Who speaks here.
    ConnectionClient client() {
        return client;
    }

    /// From the next request on the client is this principal, by its certificate. On the event loop.
    void authenticatedAs(String who) {
        login.certifiedAs(who);
    }

    Executor executor() {
        return attached().executor();
    }

    boolean isClosed() {
        return closed;
    }

    /// @return takes the action back
    Runnable whenClosed(Runnable action) {
        var closing = attached().channel().closeFuture();
        ChannelFutureListener listener = _ -> action.run();
        var _ = closing.addListener(listener);
        return () -> {
            var _ = closing.removeListener(listener);
        };
    }

    boolean inExecutor() {
        return attached().executor().inEventLoop();
    }

    Deadlines deadlines() {
        Deadlines of = deadlines;
        if (of == null) {
            throw new IllegalStateException("not attached to an event loop");
        }
        return of;
    }

    private ChannelHandlerContext attached() {
        ChannelHandlerContext of = context;
        if (of == null) {
            throw new IllegalStateException("not attached to a channel");
        }
        return of;
    }

    private ResponseSender responses() {
        ResponseSender of = responses;
        if (of == null) {
            throw new IllegalStateException("not attached to a channel");
        }
        return of;
    }

    // --- life ---

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        responses = new ResponseSender(ctx, shared.metrics(), shared.unsent(), this::resume);
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) throws Exception {
        String clientAddress = EventLoops.addressOf(ctx.channel());
        client.connectedFrom(clientAddress, EventLoops.portOf(ctx.channel()));
        deadlines = shared.deadlines().apply(ctx.channel().eventLoop());
        switch (shared.limits().open(listenerName, limits, clientAddress)) {
            case ACCEPTED -> {
                counted = true;
                shared.metrics().connectionOpened(listenerName);
                lastActivityNanos = deadlines().nowNanos();
                if (shared.config().idleMs() > 0) {
                    watchIdleness(TimeUnit.MILLISECONDS.toNanos(shared.config().idleMs()));
                }
                if (login.isStranger()) {
                    watchLogin();
                }
                super.channelActive(ctx);
            }
            case TOO_MANY -> drop(Closed.TOO_MANY_CONNECTIONS, "max.connections is reached");
            case TOO_MANY_PER_IP -> drop(Closed.TOO_MANY_CONNECTIONS_PER_IP, "max.connections.per.ip is reached");
        }
    }

    private void watchIdleness(long delayNanos) {
        idleness = deadlines().after(delayNanos, () -> {
            long idleNanos = TimeUnit.MILLISECONDS.toNanos(shared.config().idleMs());
            long left = sequencer.open() > 0 || throttle != null
                    ? idleNanos
                    : lastActivityNanos + idleNanos - deadlines().nowNanos();
            if (left > 0) {
                watchIdleness(left);
            } else {
                drop(Closed.IDLE, "idle for connections.max.idle.ms");
            }
        });
    }

    /// Nobody may stand at the door for ever.
    private void watchLogin() {
        loginWatch = deadlines()
                .after(TimeUnit.MILLISECONDS.toNanos(shared.config().strangers().loginTimeoutMs()), () -> {
                    if (login.isStranger()) {
                        drop(Closed.LOGIN_TIMEOUT, "no login within moldau.login.timeout.ms");
                    }
                });
    }

    /// Ends the session if it rests on what is no more. On the event loop.
    void endSession(Predicate<Identity> over) {
        Identity identity = login.identity();
        if (!closed && identity != null && over.test(identity)) {
            drop(Closed.SESSION_ENDED, "the credentials of " + identity.principal() + " were taken away");
        }
    }

    private void drop(Closed cause, String reason) {
        if (closed) {
            return;
        }
        LOG.debug("Closing connection listener={} peer={}: {}", listenerName, client.address(), reason);
        shared.metrics().connectionDropped(listenerName, cause);
        tearDown();
        attached().close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        tearDown();
        super.channelInactive(ctx);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        tearDown();
    }

    /// The peer sent what cannot be served: nothing more is read, and the connection closes once the requests
    /// before are answered.
    private void refuse(Closed cause, String reason) {
        LOG.debug("Refusing a frame listener={} peer={}: {}", listenerName, client.address(), reason);
        shared.metrics().connectionDropped(listenerName, cause);
        draining = true;
        pause();
        frames.dropUnparsed();
        closeIfDrained();
    }

    /// Serves no further request, sends what is answered soon, and closes. On the event loop.
    void drain() {
        if (closed || draining) {
            return;
        }
        draining = true;
        pause();
        List<ServerRequest> open = new ArrayList<>();
        sequencer.forEach(open::add);
        open.forEach(ServerRequest::giveUpWaiting);
        closeIfDrained();
    }

    private void closeIfDrained() {
        if (draining && !closed && sequencer.open() == 0) {
            flush();
            attached().writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }
    }

    /// Gives everything back. Answers that are still being made find `closed` set and are released on arrival.
    private void tearDown() {
        if (closed) {
            return;
        }
        closed = true;
        if (paused) {
            shared.metrics().readingResumed(listenerName);
        }
        if (idleness != null) {
            idleness.cancel();
        }
        if (stallWatch != null) {
            stallWatch.cancel();
        }
        if (loginWatch != null) {
            loginWatch.cancel();
        }
        if (throttle != null) {
            throttle.cancel();
        }
        if (counted) {
            shared.limits().close(listenerName, client.address());
            shared.metrics().connectionClosed(listenerName);
        }
        frames.close();
        ServerRequest request;
        while ((request = sequencer.poll()) != null) {
            memory.release(request.bytes());
            ResponseEncoder.release(request.response(), request.apiVersion());
            request.dropResponse();
            request.giveUpWaiting();
        }
        if (responses != null) {
            responses.close();
        }
        requests.connectionEnded();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            LOG.debug("Connection failed listener={} peer={}: {}", listenerName, client.address(), cause.toString());
        } else {
            LOG.error("Unexpected failure on a connection listener={} peer={}", listenerName, client.address(), cause);
        }
        drop(cause instanceof SSLException ? Closed.TLS : Closed.ERROR, "failure: " + cause);
    }

    // --- in ---

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf buffer = (ByteBuf) message;
        if (closed || draining) {
            buffer.release();
            return;
        }
        inBurst = true;
        lastActivityNanos = deadlines().nowNanos();
        if (frames.isUnfinished(buffer)) {
            if (frames.continued(buffer)) {
                parseUnlessPaused();
            }
            return;
        }
        // Bytes that were not read into our buffers come from a read that was under way when reading stopped, or from
        // TLS.
        while (frames.fillFrom(buffer)) {
            parseUnlessPaused();
        }
        if (closed || draining) {
            buffer.release();
        } else {
            frames.add(buffer);
            parseUnlessPaused();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
        endBurst();
        super.channelReadComplete(ctx);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) throws Exception {
        if (ctx.channel().isWritable()) {
            resume();
        }
        super.channelWritabilityChanged(ctx);
    }

    private void parseUnlessPaused() {
        if (!paused) {
            parse();
        }
    }

    /// Serves the whole frames that have come. Stops early at a bound.
    private void parse() {
        while (!closed && !draining) {
            if (memory.isStrangers() && !login.isStranger() && reservesNothing()) {
                memory.leaveStrangers();
            }
            if (throttle != null && frames.hasUnparsed()) {
                pause(); // a frame that has only begun waits too, and so reserves no memory
                return;
            }
            switch (frames.next(requests.leastBytes())) {
                case INCOMPLETE -> {
                    watchStall();
                    return;
                }
                case NO_MEMORY -> {
                    awaitMemory();
                    return;
                }
                case BAD_LENGTH -> {
                    refuse(Closed.BAD_FRAME, frames.complaint());
                    return;
                }
                case FRAME -> {
                    if (mustPause()) {
                        pause();
                        return;
                    }
                    if (!memory.tryReserve(frames.length())) {
                        awaitMemory();
                        return;
                    }
                    serveNext();
                }
            }
        }
    }

    private boolean reservesNothing() {
        return sequencer.open() == 0 && frames.unfinished() == null;
    }

    private void serveNext() {
        int length = frames.length();
        ByteBuf buffer = frames.take();
        var refusal = requests.serve(buffer, buffer.readerIndex() - length, length, lastActivityNanos);
        if (refusal == null) {
            return;
        }
        if (refusal.atOnce()) {
            drop(refusal.cause(), refusal.reason());
        } else {
            refuse(refusal.cause(), refusal.reason());
        }
    }

    private void watchStall() {
        ByteBuf frame = frames.unfinished();
        if (frame != null && stallWatch == null) {
            watchStall(frame, frame.writerIndex());
        }
    }

    /// A peer that begins a frame and does not go on holds memory that others wait for: then its connection goes.
    private void watchStall(ByteBuf frame, int received) {
        stallWatch = deadlines().after(STALL_NANOS, () -> {
            stallWatch = null;
            ByteBuf now = frames.unfinished();
            if (now == null) {
                return;
            }
            if (now == frame && now.writerIndex() == received && throttle == null && memory.isContended()) {
                drop(
                        Closed.STALLED,
                        "no byte of a frame that has begun for " + STALL_SECONDS + " s, and memory is short");
            } else {
                watchStall(now, now.writerIndex());
            }
        });
    }

    private boolean mustPause() {
        // Each step of a login rests on the one before.
        return throttle != null
                || sequencer.open()
                        >= (memory.isStrangers() ? 1 : shared.config().maxRequestsInFlight())
                || !attached().channel().isWritable()
                || (responses().isPeerBehind() && shared.unsent().isOver());
    }

    /// The memory for requests is used up; parsing goes on when some is free.
    private void awaitMemory() {
        if (!waitsForMemory) {
            waitsForMemory = true;
            memory.whenReleased(() -> executor().execute(() -> {
                waitsForMemory = false;
                resume();
            }));
        }
        pause();
    }

    private void pause() {
        if (!paused) {
            paused = true;
            shared.metrics().readingPaused(listenerName);
            attached().channel().config().setAutoRead(false);
        }
    }

    private void resume() {
        if (!paused || closed || draining || waitsForMemory || mustPause()) {
            return;
        }
        paused = false;
        shared.metrics().readingResumed(listenerName);
        boolean ownBurst = !inBurst;
        inBurst = true;
        parse();
        if (ownBurst) {
            endBurst();
        }
        if (!paused && !closed) {
            attached().channel().config().setAutoRead(true);
        }
    }

    /// The client has used up a quota: nothing is read from it for so long (KIP-219).
    private void throttle(int ms) {
        long now = deadlines().nowNanos();
        long until = now + TimeUnit.MILLISECONDS.toNanos(ms);
        if (throttle != null && until - throttledUntilNanos <= 0) {
            return;
        }
        if (throttle != null) {
            throttle.cancel();
        }
        throttledUntilNanos = until;
        throttle = deadlines().after(until - now, () -> {
            throttle = null;
            resume();
        });
        pause();
    }

    private void endBurst() {
        inBurst = false;
        if (!closed) {
            flush();
        }
    }

    // --- out ---

    /// An answer is there. On the event loop, in a read burst or later.
    void completed(ServerRequest request) {
        if (closed) {
            ResponseEncoder.release(request.response(), request.apiVersion());
            request.dropResponse();
            return;
        }
        request.answered(deadlines().nowNanos());
        request.markReady();
        ServerRequest next;
        while (!closed && (next = sequencer.pollReady()) != null) {
            send(next);
        }
        if (closed) {
            return;
        }
        if (!inBurst && !flushPosted) {
            // Whatever else completes in this round of the event loop leaves in the same flush.
            flushPosted = true;
            executor().execute(() -> {
                flushPosted = false;
                if (!closed) {
                    flush();
                    resume();
                    closeIfDrained();
                }
            });
        }
    }

    private void send(ServerRequest request) {
        memory.release(request.bytes());
        String reason = request.disconnectReason();
        if (reason != null) {
            flush();
            drop(Closed.HANDLER, reason);
            return;
        }
        Message response = request.response();
        ApiKey api = request.api();
        if (api != null) {
            int throttleMs = ConnectionQuota.throttleMs(request, api, response, request.answeredNanos());
            if (throttleMs > 0) {
                throttle(throttleMs);
            }
        }
        int bytes = 0;
        if (response != null) {
            try {
                bytes = responses().add(request, response);
            } catch (RuntimeException | IOException e) {
                LOG.error(
                        "Response cannot be sent apiKey={} version={} peer={}",
                        api,
                        request.apiVersion(),
                        client.address(),
                        e);
                drop(Closed.ERROR, "response of " + api + " cannot be sent: " + e);
                return;
            }
            request.dropResponse();
            if (responses().unflushed() > FLUSH_BYTES) {
                flush(); // a burst of small requests can ask for any number of large answers
            }
        }
        if (api != null) {
            long handled = request.handledNanos();
            long answered = request.answeredNanos();
            shared.metrics()
                    .requestCompleted(
                            api,
                            request.apiVersion(),
                            handled - request.receivedNanos(),
                            answered - handled,
                            deadlines().nowNanos() - answered,
                            bytes);
        }
        if (login.isFailed() && !draining) {
            refuse(Closed.LOGIN_FAILED, "the login failed");
        }
    }

    private void flush() {
        if (responses().flush()) {
            lastActivityNanos = deadlines().nowNanos();
        }
    }
}
