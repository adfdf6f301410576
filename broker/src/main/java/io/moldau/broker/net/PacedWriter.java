package io.moldau.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Hands large answers to TLS piece by piece, as the peer takes them: what is encrypted is in memory twice, and a
/// region of a file has to be read first, since the kernel cannot send it by itself. Owned by the connection's
/// event loop.
///
/// A piece is read on the event loop while reads are as fast as from the page cache. One that is slower came from the
/// disk; the next ones are then read on threads that may wait for it.
final class PacedWriter extends ChannelDuplexHandler {

    /// As much as answers read from files at a time without TLS.
    static final int PIECE_BYTES = 128 * 1024;

    /// Bytes that may be encrypted and not sent yet.
    private static final int WINDOW_BYTES = 4 * PIECE_BYTES;

    /// So many pieces leave before other connections of the loop have their turn.
    private static final int PIECES_AT_A_TIME = 8;

    /// A page cache gives a piece in a tenth of that.
    private static final long SLOW_READ_NANOS = 500_000;

    private static final int READS_ELSEWHERE = 16;
    private static final int WRITABILITY_INDEX = 1;

    private final Executor readers;
    private final LongSupplier nanos;
    private final Deque<Part> waiting = new ArrayDeque<>();
    private long underWay;
    private int readsElsewhere;
    private boolean reading;
    private boolean sending;
    private boolean turnPosted;
    private boolean closed;

    /// Something to send, and how far it is.
    private static final class Part {
        final Object content;
        final ChannelPromise promise;
        final long size;
        long sent;

        Part(Object content, ChannelPromise promise, long size) {
            this.content = content;
            this.promise = promise;
            this.size = size;
        }

        int next() {
            return (int) Math.min(PIECE_BYTES, size - sent);
        }

        void fail(Throwable cause) {
            ReferenceCountUtil.release(content);
            if (!promise.isVoid()) { // that one would tell the whole connection, which knows
                promise.tryFailure(cause);
            }
        }
    }

    /// @param readers threads that may wait for a disk
    PacedWriter(Executor readers, LongSupplier nanos) {
        this.readers = readers;
        this.nanos = nanos;
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        long size = message instanceof RecordsRegion region ? region.count() : ((ByteBuf) message).readableBytes();
        if (closed) {
            new Part(message, promise, size).fail(new ClosedChannelException());
        } else if (waiting.isEmpty() && !(message instanceof RecordsRegion) && size <= PIECE_BYTES) {
            ctx.write(message, promise);
        } else {
            if (waiting.isEmpty()) {
                writable(ctx, false);
            }
            waiting.add(new Part(message, promise, size));
        }
    }

    /// What waits here counts as unsent: no further request is served meanwhile.
    private static void writable(ChannelHandlerContext ctx, boolean writable) {
        ChannelOutboundBuffer outbound = ctx.channel().unsafe().outboundBuffer();
        if (outbound != null) {
            outbound.setUserDefinedWritability(WRITABILITY_INDEX, writable);
        }
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        ctx.flush();
        send(ctx);
    }

    private void send(ChannelHandlerContext ctx) {
        if (sending) {
            return; // a piece has left while the next ones are being made
        }
        sending = true;
        int pieces = 0;
        while (!closed && !reading && !waiting.isEmpty() && underWay < WINDOW_BYTES) {
            if (pieces++ == PIECES_AT_A_TIME) {
                postTurn(ctx);
                break;
            }
            sendNext(ctx, waiting.getFirst());
        }
        sending = false;
    }

    private void postTurn(ChannelHandlerContext ctx) {
        if (!turnPosted) {
            turnPosted = true;
            ctx.executor().execute(() -> {
                turnPosted = false;
                send(ctx);
            });
        }
    }

    private void sendNext(ChannelHandlerContext ctx, Part part) {
        int length = part.next();
        if (part.content instanceof ByteBuf bytes) {
            send(ctx, part, bytes.readRetainedSlice(length));
            return;
        }
        RecordsRegion region = (RecordsRegion) part.content;
        ByteBuf piece = ctx.alloc().directBuffer(Math.max(1, length), Math.max(1, length));
        if (readsElsewhere > 0) {
            readElsewhere(ctx, part, region, piece, length);
            return;
        }
        try {
            read(region, part.sent, piece, length);
        } catch (IOException e) {
            failed(ctx, piece, e);
            return;
        }
        send(ctx, part, piece);
    }

    private void readElsewhere(ChannelHandlerContext ctx, Part part, RecordsRegion region, ByteBuf piece, int length) {
        reading = true;
        long from = part.sent;
        region.retain();
        try {
            readers.execute(() -> {
                IOException failure = null;
                try {
                    read(region, from, piece, length);
                } catch (IOException e) {
                    failure = e;
                }
                IOException outcome = failure;
                try {
                    ctx.executor().execute(() -> wasRead(ctx, part, piece, outcome));
                } catch (RejectedExecutionException e) {
                    piece.release(); // the event loop has stopped, and the connection with it
                } finally {
                    region.release();
                }
            });
        } catch (RejectedExecutionException e) {
            region.release();
            reading = false;
            failed(ctx, piece, new IOException("this node is stopping"));
        }
    }

    private void wasRead(ChannelHandlerContext ctx, Part part, ByteBuf piece, @Nullable IOException failure) {
        reading = false;
        if (closed) {
            piece.release();
        } else if (failure != null) {
            failed(ctx, piece, failure);
        } else {
            send(ctx, part, piece);
            send(ctx);
        }
    }

    /// On the event loop, or elsewhere while the loop leaves `readsElsewhere` alone.
    private void read(RecordsRegion region, long from, ByteBuf piece, int length) throws IOException {
        long began = nanos.getAsLong();
        region.read(from, piece, length);
        if (nanos.getAsLong() - began > SLOW_READ_NANOS) {
            readsElsewhere = READS_ELSEWHERE;
        } else if (readsElsewhere > 0) {
            readsElsewhere--;
        }
    }

    private void send(ChannelHandlerContext ctx, Part part, ByteBuf piece) {
        int length = piece.readableBytes();
        part.sent += length;
        underWay += length;
        boolean last = part.sent == part.size;
        if (last) {
            waiting.remove();
            ReferenceCountUtil.release(part.content);
        }
        ctx.write(piece).addListener(sent -> {
            underWay -= length;
            if (!sent.isSuccess()) {
                part.promise.tryFailure(sent.cause());
            } else if (last) {
                part.promise.trySuccess();
            }
            send(ctx);
        });
        ctx.flush();
        if (last && waiting.isEmpty()) {
            writable(ctx, true);
        }
    }

    /// The answer cannot be finished, so nothing behind it can be sent either.
    private void failed(ChannelHandlerContext ctx, ByteBuf piece, IOException cause) {
        piece.release();
        ctx.fireExceptionCaught(cause);
        giveUp(cause);
        ctx.close();
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        giveUp(new ClosedChannelException());
        ctx.close(promise);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        giveUp(new ClosedChannelException());
        super.channelInactive(ctx);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        giveUp(new ClosedChannelException());
    }

    private void giveUp(IOException cause) {
        closed = true;
        Part part;
        while ((part = waiting.poll()) != null) {
            part.fail(cause);
        }
    }
}
