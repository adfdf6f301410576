package io.moldau.broker.net;

import io.netty.buffer.ByteBuf;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Cuts what one connection receives into frames: a length, and so many bytes.
///
/// Whole frames are served where they were received. One that has only begun gets a buffer of its own, which the socket
/// goes on to fill ([ReceiveAllocator]) and whose capacity is reserved in the connection's memory.
///
/// Owned by the connection's event loop.
final class FrameReceiver {

    /// What there is to do next.
    enum Next {
        /// A whole frame is there, to be [taken][#take].
        FRAME,
        /// More has to come first.
        INCOMPLETE,
        /// There is no memory to receive the rest of a frame.
        NO_MEMORY,
        /// The length is no length of a request: [#complaint] says why.
        BAD_LENGTH
    }

    static final int LENGTH_BYTES = 4;

    /// A frame of this size is received into one buffer at once; a larger one gets its full size when this much has
    /// come, so that a length alone cannot claim more.
    private static final int EAGER_FRAME_BYTES = 4 * 1024 * 1024;

    /// Before a login, or when half of the memory is taken, a buffer begins so small and grows with what has come.
    /// Peers that send lengths and nothing else can then not take the other half.
    private static final int CAUTIOUS_BYTES = 4096;

    private final ReceiveAllocator receive;
    private final ConnectionMemory memory;
    private final NetworkConfig config;

    /// The frame being received: starts with its length, writer index behind what has come. Its capacity is
    /// reserved.
    private @Nullable ByteBuf unfinished;

    /// Bytes being served, or left over when a bound stopped that.
    private @Nullable ByteBuf unparsed;

    /// Reserved for the buffer of the unfinished frame, also while that is the unparsed one.
    private int reserved;
    /// Buffers that were filled and given up, as a measure of progress.
    private long buffersDone;
    /// Of the frame that was looked at last.
    private int length;

    FrameReceiver(ReceiveAllocator receive, ConnectionMemory memory, NetworkConfig config) {
        this.receive = receive;
        this.memory = memory;
        this.config = config;
    }

    // --- in ---

    /// Whether these bytes were received into the buffer of the frame that has begun.
    boolean isUnfinished(ByteBuf buffer) {
        return buffer == unfinished;
    }

    /// The socket has put more bytes into the buffer of the frame that has begun.
    ///
    /// @return whether [#next] has something to look at
    boolean continued(ByteBuf buffer) {
        buffer.release(); // the reference the allocator took for this read; the frame's own one remains
        return finish(buffer);
    }

    /// Adds bytes that were received elsewhere to the frame that has begun, as many as belong to it.
    ///
    /// @return whether [#next] has something to look at, before the rest is added
    boolean fillFrom(ByteBuf buffer) {
        ByteBuf frame = unfinished;
        if (frame == null || !buffer.isReadable()) {
            return false;
        }
        frame.writeBytes(buffer, Math.min(frame.writableBytes(), buffer.readableBytes()));
        return finish(frame);
    }

    private boolean finish(ByteBuf frame) {
        if (frame.isWritable() && !beginsWithWholeFrame(frame)) {
            return false;
        }
        unparsed = takeUnfinished();
        return true;
    }

    private static boolean beginsWithWholeFrame(ByteBuf buffer) {
        return buffer.readableBytes() >= LENGTH_BYTES
                && buffer.readableBytes() - LENGTH_BYTES >= buffer.getInt(buffer.readerIndex());
    }

    private ByteBuf takeUnfinished() {
        ByteBuf frame = Objects.requireNonNull(unfinished);
        unfinished = null;
        receive.continueInto(null);
        return frame;
    }

    /// Takes bytes over, to be parsed where they are, behind those that are still to be parsed.
    void add(ByteBuf buffer) {
        if (!buffer.isReadable()) {
            buffer.release();
        } else {
            unparsed = unparsed == null ? buffer : join(unparsed, buffer);
        }
    }

    private static ByteBuf join(ByteBuf first, ByteBuf second) {
        ByteBuf joined = first.alloc().directBuffer(first.readableBytes() + second.readableBytes());
        joined.writeBytes(first).writeBytes(second);
        first.release();
        second.release();
        return joined;
    }

    // --- out ---

    /// Whether there are bytes that [#next] has not looked at, or could not go on with.
    boolean hasUnparsed() {
        return unparsed != null && unparsed.isReadable();
    }

    /// The frame that has begun and is being received, null if there is none.
    @Nullable
    ByteBuf unfinished() {
        return unfinished;
    }

    /// Looks at what has come. What is left behind the last whole frame becomes the unfinished frame.
    ///
    /// @param least the length of the shortest frame
    Next next(int least) {
        ByteBuf buffer = unparsed;
        if (buffer == null) {
            return Next.INCOMPLETE;
        }
        if (buffer.readableBytes() < LENGTH_BYTES) {
            return buffer.isReadable() ? receiveRest(buffer, ReceiveAllocator.SMALL_BYTES) : parsed(buffer);
        }
        length = buffer.getInt(buffer.readerIndex());
        if (length < least || length > mostBytes()) {
            return Next.BAD_LENGTH;
        }
        return buffer.readableBytes() < LENGTH_BYTES + length ? receiveRest(buffer, LENGTH_BYTES + length) : Next.FRAME;
    }

    private int mostBytes() {
        return memory.isStrangers()
                ? config.strangers().requestMaxBytes()
                : (int) Math.min(config.requestMaxBytes(), memory.largestFrameBytes());
    }

    /// Copies the beginning of a frame to a buffer of its own, which the next reads fill.
    private Next receiveRest(ByteBuf buffer, int needed) {
        int capacity = reserve(needed, buffer.readableBytes());
        if (capacity == 0) {
            return Next.NO_MEMORY;
        }
        int before = reserved;
        reserved += capacity;
        ByteBuf frame = buffer.alloc().directBuffer(capacity, capacity);
        frame.writeBytes(buffer);
        unfinished = frame;
        receive.continueInto(frame);
        unparsed = null;
        buffer.release();
        reserved = capacity;
        memory.release(before);
        return Next.INCOMPLETE;
    }

    /// @return the capacity that was reserved for the frame's next buffer, 0 if there is no memory
    private int reserve(int needed, int received) {
        RequestMemory pool = memory.frames();
        int doubled = (int) Math.min(needed, Math.max(CAUTIOUS_BYTES, 2L * received));
        if (reserved >= CAUTIOUS_BYTES && received >= reserved) {
            int capacity = received >= EAGER_FRAME_BYTES && !memory.isStrangers() ? needed : doubled;
            // Frames that fill the share together and all have to grow would wait for each other: one at a time may
            // exceed it.
            return pool.tryOverdraw(capacity, pool.limit() + reserved) ? capacity : 0;
        }
        releaseReserved();
        int eager = Math.max(doubled, Math.min(needed, EAGER_FRAME_BYTES));
        if (!memory.isStrangers() && pool.share().tryReserveWithin(eager, pool.limit() / 2)) {
            return eager;
        }
        return pool.tryReserve(doubled) ? doubled : 0;
    }

    private void releaseReserved() {
        if (reserved > 0) {
            int bytes = reserved;
            reserved = 0;
            buffersDone++;
            memory.release(bytes);
        }
    }

    /// Whether memory is reserved for a frame that has not been served.
    boolean hasReserved() {
        return reserved > 0;
    }

    /// Changes with each frame, and with each 64 KiB of one: a trickle is no progress.
    long progress() {
        return (buffersDone << 16) + (unfinished == null ? 0 : unfinished.writerIndex() >> 16);
    }

    /// Whether the next frame says that it comes from another node.
    boolean claimsNode() {
        return unparsed != null && NodeFrames.claimsNode(unparsed);
    }

    /// The API key of the frame that [#next] has found, or -1 if it is too short for one.
    short apiKey() {
        ByteBuf buffer = Objects.requireNonNull(unparsed);
        return length < Short.BYTES ? -1 : buffer.getShort(buffer.readerIndex() + LENGTH_BYTES);
    }

    /// Reserves the frame that [#next] has found for as long as its request needs it.
    boolean tryKeep() {
        if (reserved == 0) {
            return memory.tryReserve(length);
        }
        memory.frames().reserve(length); // takes the place of the buffer's own reservation
        return true;
    }

    private Next parsed(ByteBuf buffer) {
        unparsed = null;
        buffer.release();
        releaseReserved();
        return Next.INCOMPLETE;
    }

    /// Whether the length that was looked at last is within the settings, and too large for this node's memory.
    boolean exceedsMemory() {
        return !memory.isStrangers() && length > mostBytes() && length <= config.requestMaxBytes();
    }

    /// What is wrong with the length that was looked at last.
    String complaint() {
        if (exceedsMemory()) {
            return "a frame of " + length + " bytes, and half of the node's direct memory is " + mostBytes()
                    + ". Send smaller requests, or restart the node with a larger MOLDAU_HEAP";
        }
        return "a frame of " + length + " bytes, "
                + (memory.isStrangers() ? "sasl.server.max.receive.size" : "socket.request.max.bytes") + " is "
                + mostBytes() + ForeignProtocol.hint(length);
    }

    /// How long the frame is that [#next] has found, without the length itself.
    int length() {
        return length;
    }

    /// Goes on behind the frame that [#next] has found.
    ///
    /// @return the buffer with the frame, which ends at its reader index
    ByteBuf take() {
        ByteBuf buffer = Objects.requireNonNull(unparsed);
        buffer.skipBytes(LENGTH_BYTES + length);
        return buffer;
    }

    /// Takes back [#take]: the frame is to be served later.
    void putBack() {
        ByteBuf buffer = Objects.requireNonNull(unparsed);
        buffer.readerIndex(buffer.readerIndex() - LENGTH_BYTES - length);
    }

    /// Gives up what has not been parsed.
    void dropUnparsed() {
        if (unparsed != null) {
            unparsed.release();
            unparsed = null;
        }
        if (unfinished == null) {
            releaseReserved();
        }
    }

    /// Gives everything back.
    void close() {
        if (unfinished != null) {
            takeUnfinished().release();
        }
        dropUnparsed();
    }
}
