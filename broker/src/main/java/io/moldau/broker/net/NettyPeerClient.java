package io.moldau.broker.net;

import io.moldau.broker.delayed.Deadlines.Deadline;
import io.moldau.broker.peer.PeerClient;
import io.moldau.broker.peer.PeerResponse;
import io.moldau.broker.peer.PeerVersions;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Failures;
import io.moldau.common.MoldauVersion;
import io.moldau.wire.message.ApiVersionsResponseData;
import io.moldau.wire.message.RequestHeaderData;
import io.moldau.wire.netty.ByteBufReadable;
import io.moldau.wire.netty.ByteBufWritable;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.protocol.Message;
import io.moldau.wire.protocol.UnsupportedFieldException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One connection to another node. Requests are encoded by whoever sends them; everything else is owned by one event
/// loop, over all connections this client makes one after the other.
final class NettyPeerClient implements PeerClient {

    private static final Logger LOG = LoggerFactory.getLogger(NettyPeerClient.class);

    private static final long LOGIN_STEP_TIMEOUT_MS = 10_000;

    /// A session is renewed when so much of it is over: what is under way at the other node has to be answered first.
    private static final int SESSION_TENTHS = 7;

    private final EventLoops loops;
    private final EventLoop loop;
    private final PeerAddresses addresses;
    private final String host;
    private final int port;
    private final byte[] clientId;
    private final PeerLimits limits;
    private final @Nullable PeerTls tls;
    private final @Nullable PeerLogin login;
    private final boolean negotiates;
    private final AtomicInteger correlationIds = new AtomicInteger();
    private final AtomicInteger open = new AtomicInteger();

    // Event loop
    private final Deque<Pending> unsent = new ArrayDeque<>();
    private final Deque<Pending> sent = new ArrayDeque<>();
    private @Nullable Link link;
    private boolean connecting;

    /// Requests wait as long as this node logs in on the connection, also when it does so again.
    private boolean loggingIn;

    private @Nullable Deadline nextLogin;
    private String lastRefusal = "";
    private boolean closed;

    NettyPeerClient(
            EventLoops loops,
            EventLoop loop,
            PeerAddresses addresses,
            String host,
            int port,
            String clientId,
            PeerLimits limits,
            @Nullable PeerTls tls,
            @Nullable PeerLogin login,
            boolean negotiates) {
        this.negotiates = negotiates;
        this.tls = tls;
        this.login = login;
        this.loops = loops;
        this.loop = loop;
        this.addresses = addresses;
        this.host = host;
        this.port = port;
        this.clientId = clientId.getBytes(StandardCharsets.UTF_8);
        this.limits = limits;
    }

    // --- Any thread.

    @Override
    public CompletableFuture<PeerResponse> send(short apiVersion, Message request, long timeoutMs) {
        ApiKey api = ApiKey.forId(request.apiKey());
        if (api == null) {
            throw new IllegalArgumentException("no request: " + request.getClass());
        }
        var pending = new KafkaPending(api, apiVersion, correlationIds.getAndIncrement());
        return submit(pending, timeoutMs, () -> encode(api, apiVersion, pending.correlationId, request)).answer;
    }

    @Override
    public CompletableFuture<ByteBuffer> call(short apiKey, ByteBuffer body, long timeoutMs) {
        return call(apiKey, MoldauVersion.OLDEST, body, timeoutMs);
    }

    @Override
    public CompletableFuture<ByteBuffer> call(short apiKey, MoldauVersion needed, ByteBuffer body, long timeoutMs) {
        var pending = new OwnPending(needed, correlationIds.getAndIncrement());
        return submit(pending, timeoutMs, () -> encode(apiKey, pending.correlationId, body)).answer;
    }

    private interface Encoder {
        ByteBuf encode();
    }

    private <P extends Pending> P submit(P pending, long timeoutMs, Encoder encoder) {
        if (open.incrementAndGet() > limits.maxInFlight()) {
            pending.fail(Errors.NETWORK_EXCEPTION, "more than " + limits.maxInFlight() + " requests are open");
            return pending;
        }
        try {
            pending.frame = encoder.encode();
        } catch (RuntimeException e) {
            open.decrementAndGet();
            throw e;
        }
        execute(() -> add(pending, timeoutMs), () -> {
            pending.releaseFrame();
            pending.fail(Errors.NETWORK_EXCEPTION, "this node is stopping");
        });
        return pending;
    }

    private ByteBuf encode(ApiKey api, short apiVersion, int correlationId, Message request) {
        ByteBuf frame = loops.allocator().directBuffer(256);
        try {
            header(frame, api.id(), apiVersion, correlationId, api.requestHeaderVersion(apiVersion));
            request.write(new ByteBufWritable(frame), apiVersion);
            return frame.setInt(0, frame.readableBytes() - Integer.BYTES);
        } catch (RuntimeException e) {
            frame.release();
            throw e;
        }
    }

    private ByteBuf encode(short apiKey, int correlationId, ByteBuffer body) {
        ByteBuf frame = loops.allocator().directBuffer(64 + clientId.length + body.remaining());
        header(frame, apiKey, (short) 0, correlationId, (short) 2);
        frame.writeBytes(body.duplicate());
        return frame.setInt(0, frame.readableBytes() - Integer.BYTES);
    }

    private void header(ByteBuf frame, short apiKey, short apiVersion, int correlationId, short headerVersion) {
        frame.writeInt(0)
                .writeShort(apiKey)
                .writeShort(apiVersion)
                .writeInt(correlationId)
                .writeShort(clientId.length)
                .writeBytes(clientId);
        if (headerVersion >= 2) {
            frame.writeByte(0); // no tagged fields
        }
    }

    @Override
    public void close() {
        execute(
                () -> {
                    closed = true;
                    giveUp("this node closed the connection");
                },
                () -> {});
    }

    private void execute(Runnable task, Runnable ifStopped) {
        if (loop.inEventLoop()) {
            task.run();
            return;
        }
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            ifStopped.run();
        }
    }

    // --- Event loop.

    private void add(Pending pending, long timeoutMs) {
        if (closed) {
            pending.releaseFrame();
            pending.fail(Errors.NETWORK_EXCEPTION, "the connection was closed by this node");
            return;
        }
        pending.deadline = loops.deadlinesOf(loop)
                .after(TimeUnit.MILLISECONDS.toNanos(timeoutMs), () -> timedOut(pending, timeoutMs));
        Link now = link;
        if (now == null) {
            unsent.add(pending);
            connect();
        } else if (loggingIn || now.negotiating) {
            unsent.add(pending);
        } else if (mustNegotiate(now, pending)) {
            unsent.add(pending);
            negotiate(now);
        } else {
            now.sendAgreed(pending);
        }
    }

    private void timedOut(Pending pending, long timeoutMs) {
        if (unsent.remove(pending)) {
            pending.releaseFrame();
            if (link != null && link.negotiating) {
                giveUp("a request before this one got no response within " + timeoutMs + " ms");
            }
        } else if (sent.remove(pending)) {
            // What comes behind it cannot come before it does.
            giveUp("a request before this one got no response within " + timeoutMs + " ms");
        }
        pending.fail(Errors.REQUEST_TIMED_OUT, "no response within " + timeoutMs + " ms");
    }

    /// Ends the connection and fails what is open.
    private void giveUp(String reason) {
        Link now = link;
        if (now != null) {
            now.end(reason);
        } else {
            failAll(Errors.NETWORK_EXCEPTION, reason);
        }
    }

    private void failAll(Errors error, String reason) {
        // A caller may send again when it hears of the failure: that request is none of these.
        List<Pending> failed = new ArrayList<>(sent);
        sent.clear();
        for (Pending pending : unsent) {
            pending.releaseFrame();
            failed.add(pending);
        }
        unsent.clear();
        failed.forEach(pending -> pending.fail(error, reason));
    }

    private void connect() {
        if (connecting) {
            return;
        }
        connecting = true;
        addresses
                .resolve(host, port)
                .whenComplete((found, failure) -> execute(
                        () -> {
                            if (failure != null) {
                                notConnected(failure);
                            } else {
                                connect(found, 0);
                            }
                        },
                        () -> {}));
    }

    private void connect(List<InetSocketAddress> found, int index) {
        var attempt = new Link();
        ChannelFuture outcome = loops.client(loop, limits.connectTimeoutMs())
                .handler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        attempt.open(channel);
                    }
                })
                .connect(found.get(index));
        outcome.addListener((ChannelFutureListener) connected -> {
            if (connected.isSuccess()) {
                connected(attempt);
            } else if (index + 1 < found.size() && !closed && !unsent.isEmpty()) {
                connect(found, index + 1);
            } else {
                notConnected(connected.cause());
            }
        });
    }

    private void connected(Link attempt) {
        connecting = false;
        if (closed || !attempt.isOpen()) {
            attempt.end("the connection was closed by this node");
            failAll(Errors.NETWORK_EXCEPTION, "the connection closed right after it opened");
            return;
        }
        link = attempt;
        PeerLogin needed = login;
        if (needed == null) {
            sendWaiting(attempt);
        } else {
            logIn(needed, attempt);
        }
    }

    private void sendWaiting(Link ready) {
        Pending next;
        while (link == ready && !ready.negotiating && (next = unsent.peek()) != null) {
            if (mustNegotiate(ready, next)) {
                negotiate(ready);
                return;
            }
            ready.sendAgreed(unsent.remove());
        }
    }

    /// Every release serves the nodes' own requests of level 0. Elections and heartbeats therefore do not wait
    /// for ApiVersions, which older releases throttle by client quotas.
    private boolean mustNegotiate(Link on, Pending pending) {
        return negotiates
                && on.versions == null
                && !(pending instanceof OwnPending own && own.needed == MoldauVersion.OLDEST);
    }

    /// Once for each connection: the other node may have been restarted with another release since the last
    /// one.
    private void negotiate(Link on) {
        on.negotiating = true;
        var _ = askAhead(on, PeerVersions.REQUEST_VERSION, PeerVersions.request(), ApiVersionsResponseData.class)
                .whenComplete((response, failure) -> {
                    if (failure != null) {
                        on.end("it did not report its API versions: " + failure.getMessage());
                    } else if (response.errorCode() != Errors.NONE.code()) {
                        on.end("it refuses ApiVersions with " + Errors.forCode(response.errorCode()));
                    } else {
                        on.versions = new PeerVersions(response);
                        on.negotiating = false;
                        sendWaiting(on);
                    }
                });
    }

    /// Logs in, and again before the session ends (KIP-368). What is under way goes on meanwhile.
    private void logIn(PeerLogin needed, Link on) {
        loggingIn = true;
        needed.run(host, new PeerLogin.Wire() {
                    @Override
                    public <R extends Message> CompletableFuture<R> ask(
                            short version, Message request, Class<R> response) {
                        return askAhead(on, version, request, response);
                    }
                })
                .whenComplete(
                        (sessionMs, failure) -> execute(() -> loggedIn(needed, on, sessionMs, failure), () -> {}));
    }

    /// For the requests that set a connection up, while all others wait.
    private <R extends Message> CompletableFuture<R> askAhead(
            Link on, short version, Message request, Class<R> response) {
        ApiKey api = Objects.requireNonNull(ApiKey.forId(request.apiKey()));
        var pending = new KafkaPending(api, version, correlationIds.getAndIncrement());
        open.incrementAndGet();
        pending.frame = encode(api, version, pending.correlationId, request);
        execute(
                () -> {
                    if (link != on) {
                        pending.releaseFrame();
                        pending.fail(Errors.NETWORK_EXCEPTION, "the connection closed during authentication");
                        return;
                    }
                    pending.deadline = loops.deadlinesOf(loop)
                            .after(
                                    TimeUnit.MILLISECONDS.toNanos(LOGIN_STEP_TIMEOUT_MS),
                                    () -> timedOut(pending, LOGIN_STEP_TIMEOUT_MS));
                    on.send(pending);
                },
                pending::releaseFrame);
        return pending.answer.thenApply(answer -> {
            try (answer) {
                return answer.as(response);
            }
        });
    }

    private void loggedIn(PeerLogin as, Link on, @Nullable Long sessionMs, @Nullable Throwable failure) {
        if (link != on) {
            return; // it ended, and whoever waited was told
        }
        if (failure != null || sessionMs == null) {
            Throwable cause = failure == null ? null : Failures.cause(failure);
            String refusal = "authentication as " + as.mechanism().user() + " by "
                    + as.mechanism().name() + " failed: " + (cause == null ? "" : cause.getMessage());
            if (!refusal.equals(lastRefusal)) {
                lastRefusal = refusal;
                LOG.warn("Authentication to another node failed host={} port={} reason=\"{}\"", host, port, refusal);
            }
            on.end(refusal);
            return;
        }
        lastRefusal = "";
        loggingIn = false;
        if (sessionMs > 0) {
            nextLogin = loops.deadlinesOf(loop)
                    .after(TimeUnit.MILLISECONDS.toNanos(sessionMs) / 10 * SESSION_TENTHS, () -> {
                        if (link == on) {
                            logIn(as, on);
                        }
                    });
        }
        sendWaiting(on);
    }

    private void notConnected(Throwable cause) {
        connecting = false;
        boolean slow = cause instanceof ConnectTimeoutException;
        String reason = cause instanceof UnknownHostException
                ? "the host name is not known: " + cause.getMessage()
                : String.valueOf(cause.getMessage());
        failAll(slow ? Errors.REQUEST_TIMED_OUT : Errors.NETWORK_EXCEPTION, reason);
    }

    private void lost(Link ended, String reason) {
        if (link == ended) {
            link = null;
            loggingIn = false;
            if (nextLogin != null) {
                nextLogin.cancel();
                nextLogin = null;
            }
            LOG.debug("connection ended host={} port={} reason=\"{}\"", host, port, reason);
            failAll(Errors.NETWORK_EXCEPTION, reason);
        }
    }

    /// One connection while it lasts.
    private final class Link implements PeerFrames.Receiver {
        private @Nullable Channel channel;
        private @Nullable PeerFrames frames;
        private boolean negotiating;
        private @Nullable PeerVersions versions;

        void open(SocketChannel opened) {
            var receive = new ReceiveAllocator();
            PeerTls secured = tls;
            if (secured == null) {
                opened.config().setRecvByteBufAllocator(receive);
            } else {
                // What is sent before the two have agreed waits in there.
                TlsPipeline.connect(opened, secured, host, port);
            }
            frames = new PeerFrames(limits.maxFrameBytes(), receive, this);
            channel = opened;
            opened.pipeline().addLast(frames);
        }

        boolean isOpen() {
            return channel != null && channel.isActive();
        }

        /// Sends in a form that the other node serves, or fails this request alone.
        void sendAgreed(Pending pending) {
            try {
                if (versions != null) {
                    pending.adapt(versions);
                }
            } catch (ApiException e) {
                pending.releaseFrame();
                pending.fail(e.error(), String.valueOf(e.getMessage()));
                return;
            }
            send(pending);
        }

        void send(Pending pending) {
            ByteBuf frame = pending.takeFrame();
            sent.add(pending);
            if (channel == null) {
                throw new IllegalStateException("not open");
            }
            channel.writeAndFlush(frame, channel.voidPromise());
        }

        void end(String reason) {
            if (channel != null && frames != null) {
                frames.end(channel, reason);
            }
        }

        @Override
        public void frame(ByteBuf frame) {
            int correlationId = frame.readInt();
            Pending first = sent.peek();
            if (first == null || first.correlationId != correlationId) {
                end("it responded to request " + correlationId + ", " + (first == null ? "none" : first.correlationId)
                        + " was due");
                return;
            }
            sent.remove();
            try {
                first.complete(frame);
            } catch (MalformedMessageException | IndexOutOfBoundsException e) {
                first.fail(Errors.NETWORK_EXCEPTION, "its response cannot be parsed: " + e.getMessage());
                end("an earlier response could not be parsed");
            }
        }

        @Override
        public void ended(String reason) {
            lost(this, reason);
        }
    }

    /// A request that has no answer yet.
    private abstract class Pending {
        final int correlationId;

        @Nullable
        ByteBuf frame;

        @Nullable
        Deadline deadline;

        Pending(int correlationId) {
            this.correlationId = correlationId;
        }

        /// Makes the frame fit the other node.
        ///
        /// @throws ApiException if it cannot
        abstract void adapt(PeerVersions versions);

        /// Reads the answer behind its correlation id.
        abstract void read(ByteBuf body);

        abstract void failWith(ApiException failure);

        void complete(ByteBuf body) {
            finish();
            read(body);
        }

        void fail(Errors error, String reason) {
            finish();
            failWith(new ApiException(error, host + ":" + port + ": " + reason));
        }

        private boolean finished;

        private void finish() {
            if (!finished) {
                finished = true;
                open.decrementAndGet();
                if (deadline != null) {
                    deadline.cancel();
                }
            }
        }

        ByteBuf takeFrame() {
            ByteBuf taken = frame;
            if (taken == null) {
                throw new IllegalStateException("sent already");
            }
            frame = null;
            return taken;
        }

        void releaseFrame() {
            takeFrame().release();
        }
    }

    private final class KafkaPending extends Pending {
        private final ApiKey api;
        private short version;
        final CompletableFuture<PeerResponse> answer = new CompletableFuture<>();

        KafkaPending(ApiKey api, short version, int correlationId) {
            super(correlationId);
            this.api = api;
            this.version = version;
        }

        /// The sender has encoded the request before the connection existed, and may have reused its objects
        /// since.
        @Override
        void adapt(PeerVersions versions) {
            short agreed = versions.choose(api, version);
            if (agreed == version) {
                return;
            }
            var in = new ByteBufReadable(
                    Objects.requireNonNull(frame).duplicate().skipBytes(Integer.BYTES));
            new RequestHeaderData().read(in, api.requestHeaderVersion(version));
            Message request = api.newRequest();
            request.read(in, version);
            ByteBuf older;
            try {
                older = encode(api, agreed, correlationId, request);
            } catch (UnsupportedFieldException e) {
                throw new ApiException(
                        Errors.UNSUPPORTED_VERSION,
                        "it serves " + api + " up to version " + agreed + ": " + e.getMessage());
            }
            releaseFrame();
            frame = older;
            version = agreed;
        }

        @Override
        void read(ByteBuf body) {
            var in = new ByteBufReadable(body);
            if (api.responseHeaderVersion(version) >= 1) {
                in.skipTaggedFields();
            }
            int size = body.readableBytes();
            Message response = api.newResponse();
            response.read(in, version);
            body.retain();
            if (!answer.complete(new PeerResponse(response, size, body::release))) {
                body.release();
            }
        }

        @Override
        void failWith(ApiException failure) {
            answer.completeExceptionally(failure);
        }
    }

    private final class OwnPending extends Pending {
        final CompletableFuture<ByteBuffer> answer = new CompletableFuture<>();

        private final MoldauVersion needed;

        OwnPending(MoldauVersion needed, int correlationId) {
            super(correlationId);
            this.needed = needed;
        }

        @Override
        void adapt(PeerVersions versions) {
            versions.require(needed);
        }

        @Override
        void read(ByteBuf body) {
            var in = new ByteBufReadable(body);
            in.skipTaggedFields();
            short code = in.readShort();
            if (code == Errors.NONE.code()) {
                answer.complete(ByteBuffer.wrap(in.readBytes(in.remaining())));
            } else {
                answer.completeExceptionally(new ApiException(Errors.forCode(code), in.readString(in.remaining())));
            }
        }

        @Override
        void failWith(ApiException failure) {
            answer.completeExceptionally(failure);
        }
    }
}
