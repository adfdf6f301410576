package io.moldau.metadata.image;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.common.InvariantViolation;
import io.moldau.common.disk.NewerFormatException;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.snapshot.CorruptSnapshotException;
import io.moldau.metadata.image.snapshot.ImageReader;
import io.moldau.metadata.image.snapshot.ImageWriter;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.testing.Seeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;

/// Records and snapshots whose checksums are right and whose contents are not: they are read, or refused as declared.
class HostileRecordsTest {

    private static final int MAGIC_BYTES = 8;
    private static final int FRAME_HEADER_BYTES = 9;

    private static byte[] damaged(RandomGenerator random, byte[] bytes) {
        byte[] damaged = bytes.clone();
        if (damaged.length == 0) {
            return damaged;
        }
        int at = random.nextInt(damaged.length);
        return switch (random.nextInt(4)) {
            case 0 -> {
                damaged[at] ^= (byte) (1 << random.nextInt(8));
                yield damaged;
            }
            case 1 -> {
                Arrays.fill(damaged, at, Math.min(damaged.length, at + 5), (byte) random.nextInt());
                yield damaged;
            }
            case 2 -> Arrays.copyOf(damaged, at);
            default -> {
                damaged[at] = (byte) random.nextInt(0x20);
                yield damaged;
            }
        };
    }

    @Seeds(count = 100)
    void recordsApplyOrAreRefused(long seed) {
        var random = new SplittableRandom(seed);
        var records = new RandomRecords(random);
        MetadataImage image = TestImages.withBrokers(3);
        for (int i = 0; i < 60; i++) {
            List<MetadataRecord> next = records.next(image);
            for (MetadataRecord record : next) {
                byte[] bytes = damaged(random, record.toByteArray());
                replay(image, bytes);
            }
            image = TestImages.apply(image, next);
        }
    }

    private static void replay(MetadataImage image, byte[] bytes) {
        try {
            var delta = new MetadataDelta(image);
            delta.replay(MetadataRecord.parseFrom(bytes));
            assertThat(delta.current()).isNotNull();
        } catch (InvalidProtocolBufferException | InvariantViolation e) {
            // As declared.
        } catch (RuntimeException | Error e) {
            throw new AssertionError(HexFormat.of().formatHex(bytes), e);
        }
    }

    @Seeds(count = 100)
    void snapshotsAreReadOrRefused(long seed) throws IOException {
        var random = new SplittableRandom(seed);
        var records = new RandomRecords(random);
        MetadataImage image = TestImages.withBrokers(3);
        for (int i = 0; i < 40; i++) {
            image = TestImages.apply(image, records.next(image));
        }
        var written = new ByteArrayOutputStream();
        ImageWriter.write(image, 77, 5, written);
        List<ByteBuffer> frames = frames(written.toByteArray());
        for (int i = 0; i < 20; i++) {
            byte[] snapshot = withOneDamaged(random, written.toByteArray(), frames);
            try {
                assertThat(ImageReader.read(new ByteArrayInputStream(snapshot)).image())
                        .isNotNull();
            } catch (CorruptSnapshotException e) {
                // As declared.
            } catch (NewerFormatException e) {
                // The change has raised the level in the header, and its checksum was computed again.
                assertThat(e).hasMessageContaining("moldau.version");
            } catch (RuntimeException | Error e) {
                throw new AssertionError(HexFormat.of().formatHex(snapshot), e);
            }
        }
    }

    /// Each with its kind, length and checksum.
    private static List<ByteBuffer> frames(byte[] snapshot) {
        List<ByteBuffer> frames = new ArrayList<>();
        int at = MAGIC_BYTES;
        while (at < snapshot.length) {
            int size = FRAME_HEADER_BYTES + ByteBuffer.wrap(snapshot).getInt(at + 1);
            frames.add(ByteBuffer.wrap(snapshot, at, size).slice());
            at += size;
        }
        return frames;
    }

    private static byte[] withOneDamaged(RandomGenerator random, byte[] snapshot, List<ByteBuffer> frames) {
        var out = new ByteArrayOutputStream();
        out.write(snapshot, 0, MAGIC_BYTES);
        int which = random.nextInt(frames.size());
        for (int i = 0; i < frames.size(); i++) {
            ByteBuffer frame = frames.get(i);
            byte[] payload = new byte[frame.capacity() - FRAME_HEADER_BYTES];
            frame.get(FRAME_HEADER_BYTES, payload);
            if (i == which) {
                payload = damaged(random, payload);
            }
            int kind = frame.get(0);
            var crc = new CRC32C();
            crc.update(kind);
            crc.update(payload);
            out.writeBytes(ByteBuffer.allocate(FRAME_HEADER_BYTES + payload.length)
                    .put((byte) kind)
                    .putInt(payload.length)
                    .putInt((int) crc.getValue())
                    .put(payload)
                    .array());
        }
        return out.toByteArray();
    }
}
