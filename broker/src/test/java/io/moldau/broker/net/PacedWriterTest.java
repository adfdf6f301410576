package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.wire.protocol.FileRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What is sent, and on which thread it is read, by a clock that the test turns.
class PacedWriterTest {

    private static final int SIZE = 3_000_000;
    private static final long FAST = 1_000;
    private static final long SLOW = 2_000_000;

    private final byte[] bytes = new byte[SIZE];
    private final Deque<Runnable> elsewhere = new ArrayDeque<>();
    private final AtomicInteger held = new AtomicInteger();
    private final EmbeddedChannel channel = new EmbeddedChannel(new PacedWriter(elsewhere::add, this::nanos));
    private long now;
    private long readTakes = FAST;

    @TempDir
    private Path directory;

    private FileChannel file;

    @BeforeEach
    void write() throws IOException {
        new Random(3).nextBytes(bytes);
        file = FileChannel.open(Files.write(directory.resolve("records"), bytes), StandardOpenOption.READ);
    }

    @AfterEach
    void close() throws IOException {
        channel.finishAndReleaseAll();
        file.close();
        assertThat(held).hasValue(0);
    }

    /// Each look at the clock comes as late as a read takes.
    private long nanos() {
        now += readTakes;
        return now;
    }

    private RecordsRegion region(int from, int length) {
        held.incrementAndGet();
        return new RecordsRegion(new FileRecords() {
            @Override
            public FileChannel channel() {
                return file;
            }

            @Override
            public long position() {
                return from;
            }

            @Override
            public int sizeInBytes() {
                return length;
            }

            @Override
            public FileRecords retain() {
                held.incrementAndGet();
                return this;
            }

            @Override
            public void release() {
                held.decrementAndGet();
            }
        });
    }

    /// Everything that has left until now.
    private byte[] sent() {
        ByteBuf all = Unpooled.buffer();
        ByteBuf next;
        while ((next = channel.readOutbound()) != null) {
            assertThat(next.readableBytes()).isLessThanOrEqualTo(PacedWriter.PIECE_BYTES);
            all.writeBytes(next);
            next.release();
        }
        byte[] sent = new byte[all.readableBytes()];
        all.readBytes(sent);
        all.release();
        return sent;
    }

    @Test
    void whatIsInThePageCacheIsReadAtOnce() {
        channel.write(Unpooled.wrappedBuffer(bytes, 0, 10));
        channel.write(region(10, SIZE - 20));
        channel.writeAndFlush(Unpooled.wrappedBuffer(bytes, SIZE - 10, 10));
        channel.runPendingTasks();
        assertThat(elsewhere).isEmpty();
        assertThat(sent()).isEqualTo(bytes);
        assertThat(channel.isWritable()).isTrue();
    }

    @Test
    void whatComesFromADiskIsReadElsewhere() {
        readTakes = SLOW;
        channel.write(region(0, SIZE - 10));
        channel.writeAndFlush(Unpooled.wrappedBuffer(bytes, SIZE - 10, 10));
        int reads = 0;
        assertThat(channel.isWritable()).isFalse();
        while (!elsewhere.isEmpty()) {
            reads++;
            elsewhere.remove().run();
            channel.runPendingTasks();
        }
        assertThat(reads).isEqualTo((SIZE - 10) / PacedWriter.PIECE_BYTES);
        assertThat(sent()).isEqualTo(bytes);
        assertThat(channel.isWritable()).isTrue();
    }

    @Test
    void aConnectionThatEndsWhileAPieceIsReadHoldsNothing() {
        readTakes = SLOW;
        channel.writeAndFlush(region(0, SIZE));
        assertThat(elsewhere).hasSize(1);
        channel.close();
        elsewhere.remove().run();
        channel.runPendingTasks();
        assertThat(elsewhere).isEmpty();
        assertThat(held).hasValue(0);
    }

    @Test
    void aFileThatEndsTooEarlyEndsTheConnection() {
        channel.writeAndFlush(region(SIZE - 100, 500_000));
        assertThat(channel.isOpen()).isFalse();
        try {
            channel.checkException();
        } catch (Exception e) {
            assertThat(e).isInstanceOf(EOFException.class);
            return;
        }
        throw new AssertionError("nobody was told");
    }
}
