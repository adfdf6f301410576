package io.moldau.broker.net;

import io.moldau.broker.delayed.Deadlines;
import io.moldau.broker.delayed.Deadlines.Deadline;
import io.moldau.broker.request.ClientRedirects;
import io.moldau.broker.request.RequestMetrics.Closed;
import io.moldau.broker.request.RequestRouter;
import io.moldau.broker.sasl.Identity;
import io.moldau.broker.sasl.LoginState;
import io.moldau.common.acl.AclOperation;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.Message;
import io.moldau.wire.protocol.SizeCounter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.internal.OutOfDirectMemoryError;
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
import org.slf4j.event.Level;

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

    /// Heartbeats and votes are smaller, and never wait for memory.
    private static final int SMALL_NODE_FRAME_BYTES = 4096;

    /// Heap for each byte that a response will have on the wire.
    private static final int RESPONSE_WEIGHT = 6;

    private static final long REDIRECT_GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ConnectionSurroundings shared;
    private final String listenerName;
    private final ListenerLimits limits;
    private final LoginState login;
    private final ConnectionClient client;
    private final ConnectionMemory memory;
    private final DecodedMemory decoded;
    private final FrameReceiver frames;
    private final ResponseSequencer<ServerRequest> sequencer = new ResponseSequencer<>();
    private final RequestDispatcher requests;

    private @Nullable ChannelHandlerContext context;
    private @Nullable ResponseSender responses;
    private @Nullable Deadlines deadlines;
    private @Nullable Deadline idleness;
    private @Nullable ConnectionStalls stalls;
    private @Nullable Deadline loginWatch;

    private ConnectionState state = ConnectionState.READING;
    private long lastActivityNanos;
    private boolean counted;
    private boolean redirectable;
    private boolean inBurst;
    private boolean poolsChosen;
    private @Nullable MemoryWait memoryWait;
    private long responsesSent;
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
        this.memory = new ConnectionMemory(shared.memory(), login.isStranger());
        this.decoded = new DecodedMemory(memory);
        this.frames = new FrameReceiver(receive, memory, shared.config());
        this.requests = new RequestDispatcher(this, client, memory, decoded, sequencer, shared);
    }

    /// Who speaks here.
    ConnectionClient client() {
        return client;
    }

    ConnectionMemory memory() {
        return memory;
    }

    /// From the next request on the client is this principal, by its certificate. On the event loop.
    void authenticatedAs(String who) {
        login.certifiedAs(who);
    }

    Executor executor() {
        return attached().executor();
    }

    boolean isClosed() {
        return state instanceof ConnectionState.Closed;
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

    /// Made when first needed: most connections never hold memory that others could wait for.
    private ConnectionStalls stalls() {
        if (stalls == null) {
            stalls = new ConnectionStalls(this, frames, decoded, responses(), sequencer, shared.memory().unsent);
        }
        return stalls;
    }

    /// How often a read or write of a segment was refused for lack of file descriptors.
    long fileRefusals() {
        return shared.memory().fileRefusals.getAsLong();
    }

    long responsesSent() {
        return responsesSent;
    }

    boolean isThrottled() {
        return throttle != null;
    }

    // --- life ---

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        responses = new ResponseSender(ctx, shared.metrics(), shared.memory().unsent, this::resume);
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
                        drop(Closed.LOGIN_TIMEOUT, "not authenticated within moldau.login.timeout.ms");
                    }
                });
    }

    /// Ends the session if it rests on what is no more. On the event loop.
    void endSession(Predicate<Identity> over) {
        Identity identity = login.identity();
        if (!isClosed() && identity != null && over.test(identity)) {
            drop(Closed.SESSION_ENDED, "the credentials of " + identity.principal() + " were revoked");
        }
    }

    /// A lack of memory is the operator's business; anything else is the client's.
    private Level levelOf(Closed cause) {
        return cause == Closed.MEMORY && shared.memory().mayWarn(deadlines().nowNanos()) ? Level.WARN : Level.DEBUG;
    }

    void drop(Closed cause, String reason) {
        if (isClosed()) {
            return;
        }
        LOG.atLevel(levelOf(cause))
                .log("Closing connection listener={} peer={}: {}", listenerName, client.address(), reason);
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
        LOG.atLevel(levelOf(cause))
                .log("Refusing a frame listener={} peer={}: {}", listenerName, client.address(), reason);
        shared.metrics().connectionDropped(listenerName, cause);
        beginDraining();
        frames.dropUnparsed();
        closeIfDrained();
    }

    /// Serves no further request, sends what is answered soon, and closes. On the event loop.
    void drain() {
        if (!state.acceptsRequests()) {
            return;
        }
        beginDraining();
        List<ServerRequest> open = new ArrayList<>();
        sequencer.forEach(open::add);
        open.forEach(ServerRequest::giveUpWaiting);
        closeIfDrained();
    }

    /// On the event loop.
    void allowRedirect(ClientRedirects redirects) {
        if (!redirectable) {
            redirectable = true;
            Executor loop = executor();
            var _ = whenClosed(redirects.add(() -> loop.execute(this::redirect)));
        }
    }

    /// Some requests cannot end their wait, such as a JoinGroup, or a Produce that waits for a coordinator.
    private void redirect() {
        drain();
        if (!isClosed()) {
            var _ = deadlines().after(REDIRECT_GRACE_NANOS, () -> drop(Closed.HANDLER, "this broker is isolated"));
        }
    }

    /// Serves no further request, and closes after the responses to those that it has begun. Called by a handler.
    void closeAfterResponses(String reason) {
        if (state.acceptsRequests()) {
            LOG.debug("Closing connection listener={} peer={}: {}", listenerName, client.address(), reason);
            shared.metrics().connectionDropped(listenerName, Closed.HANDLER);
            beginDraining();
        }
    }

    private void beginDraining() {
        pause();
        if (state.acceptsRequests()) {
            state = ConnectionState.DRAINING;
        }
    }

    private void closeIfDrained() {
        if (state instanceof ConnectionState.Draining && sequencer.open() == 0) {
            flush();
            attached().writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }
    }

    /// Gives everything back. Answers that are still being made find the connection closed and are released on arrival.
    private void tearDown() {
        if (isClosed()) {
            return;
        }
        boolean suspended = state.suspendsReading();
        state = ConnectionState.CLOSED;
        if (suspended) {
            shared.metrics().readingResumed(listenerName);
        }
        if (idleness != null) {
            idleness.cancel();
        }
        if (stalls != null) {
            stalls.stop();
        }
        if (memoryWait != null) {
            memoryWait.cancel();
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
            release(request);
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
        if (!state.acceptsRequests()) {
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
        if (!state.acceptsRequests()) {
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
        if (state instanceof ConnectionState.Reading) {
            parse();
        }
    }

    /// Serves the whole frames that have come. Stops early at a bound.
    private void parse() {
        while (state.acceptsRequests()) {
            if (!poolsChosen) {
                choosePools();
            }
            if (throttle != null && frames.hasUnparsed()) {
                pause(); // a frame that has only begun waits too, and so reserves no memory
                return;
            }
            switch (frames.next(requests.leastBytes())) {
                case INCOMPLETE -> {
                    if (frames.hasReserved()) {
                        stalls().watchFrames();
                    }
                    return;
                }
                case NO_MEMORY -> {
                    awaitMemory(memory.frames());
                    return;
                }
                case BAD_LENGTH -> {
                    refuse(frames.exceedsMemory() ? Closed.MEMORY : Closed.BAD_FRAME, frames.complaint());
                    return;
                }
                case FRAME -> {
                    if (mustPause() || mustWaitForTurn()) {
                        pause();
                        return;
                    }
                    if (!serveNext()) {
                        return;
                    }
                }
            }
        }
    }

    /// A connection changes its pools only while it has nothing reserved in them.
    private void choosePools() {
        if (sequencer.open() > 0 || frames.hasReserved() || login.isStranger()) {
            return;
        }
        memory.leaveStrangers();
        if (frames.hasUnparsed()) {
            poolsChosen = true;
            if (frames.claimsNode() && client.rights().mayCluster(AclOperation.CLUSTER_ACTION)) {
                memory.joinNodes();
            }
        }
    }

    /// Whether the frame's bytes count while its request is open. Most requests are done with them once they are
    /// decoded, and so need not wait behind producers.
    private boolean keepsFrame() {
        short key = frames.apiKey();
        if (key == ApiKey.PRODUCE.id() || memory.isStrangers()) {
            return true;
        }
        return shared.nodeRequests().serves(key) && !(memory.isNodes() && frames.length() <= SMALL_NODE_FRAME_BYTES);
    }

    /// @return false if the frame has to wait for memory
    private boolean serveNext() {
        int length = frames.length();
        boolean keeps = keepsFrame();
        if (keeps && !frames.tryKeep()) {
            awaitMemory(memory.frames());
            return false;
        }
        ByteBuf buffer = frames.take();
        var refusal =
                requests.serve(buffer, buffer.readerIndex() - length, length, keeps ? length : 0, lastActivityNanos);
        if (refusal == null) {
            if (decoded.reserved() > 0) {
                stalls().watchDecoded();
            }
        } else if (refusal.equals(RequestDispatcher.NO_MEMORY_YET)) {
            frames.putBack();
            awaitMemory(memory.decoded());
            return false;
        } else if (refusal.atOnce()) {
            drop(refusal.cause(), refusal.reason());
        } else {
            refuse(refusal.cause(), refusal.reason());
        }
        return true;
    }

    /// A response that names leaders or coordinators would go stale behind a waiting request, and a produce waits
    /// longest just when a broker has died. librdkafka then returns to the dead broker, and 2.0 can stay there.
    /// Offsets go stale too: an end offset from before the preceding fetch gives the Java consumer a negative lag.
    private boolean mustWaitForTurn() {
        if (sequencer.open() == 0) {
            return false;
        }
        short key = frames.apiKey();
        return key == ApiKey.METADATA.id()
                || key == ApiKey.FIND_COORDINATOR.id()
                || key == ApiKey.LIST_OFFSETS.id()
                || key == ApiKey.OFFSET_FOR_LEADER_EPOCH.id()
                || key == ApiKey.OFFSET_FETCH.id();
    }

    private boolean mustPause() {
        // Each step of a login rests on the one before.
        return throttle != null
                || sequencer.open()
                        >= (memory.isStrangers() ? 1 : shared.config().maxRequestsInFlight())
                || !attached().channel().isWritable()
                || (responses().isPeerBehind() && shared.memory().unsent.isOver());
    }

    /// The pool is used up; parsing goes on when some of it is free.
    private void awaitMemory(RequestMemory pool) {
        if (memoryWait == null) {
            memoryWait = new MemoryWait(executor(), deadlines(), this::resume);
        }
        memoryWait.begin(pool);
        pause();
    }

    private void pause() {
        if (state instanceof ConnectionState.Reading) {
            state = ConnectionState.PAUSED;
            shared.metrics().readingPaused(listenerName);
            attached().channel().config().setAutoRead(false);
        }
    }

    private void resume() {
        if (!(state instanceof ConnectionState.Paused)
                || (memoryWait != null && memoryWait.isWaiting())
                || mustPause()) {
            return;
        }
        state = ConnectionState.READING;
        shared.metrics().readingResumed(listenerName);
        boolean ownBurst = !inBurst;
        inBurst = true;
        parse();
        if (ownBurst) {
            endBurst();
        }
        if (state instanceof ConnectionState.Reading) {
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
        if (!isClosed()) {
            flush();
            closeIfDrained();
        }
    }

    // --- out ---

    /// An answer is there. On the event loop, in a read burst or later.
    void completed(ServerRequest request) {
        if (isClosed()) {
            ResponseEncoder.release(request.response(), request.apiVersion());
            request.dropResponse();
            return;
        }
        request.answered(deadlines().nowNanos());
        request.markReady();
        ServerRequest next;
        while (!isClosed() && (next = sequencer.pollReady()) != null) {
            send(next);
        }
        if (isClosed()) {
            return;
        }
        countWaitingResponse(request);
        if (!inBurst && !flushPosted) {
            // Whatever else completes in this round of the event loop leaves in the same flush.
            flushPosted = true;
            executor().execute(() -> {
                flushPosted = false;
                if (!isClosed()) {
                    flush();
                    resume();
                    closeIfDrained();
                }
            });
        }
    }

    /// A response behind a long poll stays on the heap, and a small request may have asked for a large one. Those of
    /// Produce and the fetches are covered by the cost of their requests.
    private void countWaitingResponse(ServerRequest request) {
        Message response = request.response();
        ApiKey api = request.api();
        if (response == null
                || api == null
                || api == ApiKey.PRODUCE
                || api == ApiKey.FETCH
                || api == ApiKey.SHARE_FETCH
                || !RequestRouter.isVersionKnown(api, request.apiVersion())) {
            return;
        }
        var size = new SizeCounter();
        try {
            response.write(size, request.apiVersion());
        } catch (RuntimeException e) {
            cannotSend(request, e);
            return;
        }
        long bytes = (long) size.size() * RESPONSE_WEIGHT;
        // It takes the place of the estimate that the request had reserved.
        decoded.release(request.takeDecodedBytes());
        decoded.hold(bytes);
        request.addDecodedBytes(bytes);
        stalls().watchDecoded();
    }

    private void release(ServerRequest request) {
        request.releaseFrame();
        decoded.release(request.takeDecodedBytes());
    }

    private void cannotSend(ServerRequest request, Throwable cause) {
        LOG.error(
                "Response cannot be sent apiKey={} version={} peer={}",
                request.api(),
                request.apiVersion(),
                client.address(),
                cause);
        drop(Closed.ERROR, "response of " + request.api() + " cannot be sent: " + cause);
    }

    private void send(ServerRequest request) {
        release(request);
        responsesSent++;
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
            } catch (ResponseEncoder.TooLarge | OutOfDirectMemoryError e) {
                shared.memory().unsent.share().countRefusal();
                drop(
                        Closed.MEMORY,
                        "the response of " + api + " does not fit into direct memory (" + e.getMessage()
                                + "). Ask for less, or restart the node with a larger MOLDAU_HEAP");
                return;
            } catch (RuntimeException | IOException e) {
                cannotSend(request, e);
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
        if (login.isFailed() && state.acceptsRequests()) {
            refuse(Closed.LOGIN_FAILED, "authentication failed");
        }
    }

    private void flush() {
        if (!responses().flush()) {
            return;
        }
        lastActivityNanos = deadlines().nowNanos();
        if (isClosed() || !responses().isPeerBehind()) {
            return;
        }
        if (shared.memory().unsent.isExhausted() && !memory.isNodes()) {
            drop(Closed.MEMORY, shared.memory().unsent.share().refuse());
        } else {
            stalls().watchResponses();
        }
    }
}
