package io.moldau.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Closes a connection unless its first request comes soon and has a node's client id, `moldau-` and a node id. This
/// keeps ordinary clients out of the nodes' file descriptors; it is no authentication and grants no right.
///
/// Owned by the connection's event loop.
final class NodeProbation extends ChannelInboundHandlerAdapter {

    private static final long TIMEOUT_MS = 2000;

    private static final String PREFIX = "moldau-";

    /// Behind the frame's size, the API key, the version and the correlation id.
    private static final int CLIENT_ID_LENGTH_AT = 12;

    private static final int CLIENT_ID_AT = CLIENT_ID_LENGTH_AT + Short.BYTES;

    private final Runnable onPassed;
    private final Runnable onRefused;
    private final ByteBuffer start = ByteBuffer.allocate(CLIENT_ID_AT + PREFIX.length() + 1);
    private @Nullable Future<?> timeout;

    NodeProbation(Runnable onPassed, Runnable onRefused) {
        this.onPassed = onPassed;
        this.onRefused = onRefused;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        timeout = ctx.executor().schedule(() -> refuse(ctx), TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }

    /// Passes nothing on before the decision, which the first read brings as a rule.
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        int earlier = start.position();
        for (int i = bytes.readerIndex(); i < bytes.writerIndex() && start.hasRemaining(); i++) {
            start.put(bytes.getByte(i));
        }
        boolean tooShort = start.position() >= CLIENT_ID_AT && start.getShort(CLIENT_ID_LENGTH_AT) <= PREFIX.length();
        if (tooShort || (!start.hasRemaining() && !isOfNode())) {
            bytes.release();
            refuse(ctx);
        } else if (start.hasRemaining()) {
            bytes.release();
        } else {
            onPassed.run();
            ctx.pipeline().remove(this);
            ctx.fireChannelRead(earlier == 0 ? bytes : withEarlier(ctx, earlier, bytes));
        }
    }

    private ByteBuf withEarlier(ChannelHandlerContext ctx, int earlier, ByteBuf bytes) {
        try {
            return ctx.alloc()
                    .directBuffer(earlier + bytes.readableBytes())
                    .writeBytes(start.array(), 0, earlier)
                    .writeBytes(bytes);
        } finally {
            bytes.release();
        }
    }

    private boolean isOfNode() {
        String id = new String(start.array(), CLIENT_ID_AT, PREFIX.length() + 1, StandardCharsets.US_ASCII);
        return id.startsWith(PREFIX) && Character.isDigit(id.charAt(PREFIX.length()));
    }

    private void refuse(ChannelHandlerContext ctx) {
        if (ctx.channel().isOpen()) {
            onRefused.run();
            var _ = ctx.close();
        }
    }
}
