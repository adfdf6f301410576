package io.moldau.ops.bench.load;

import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.Compression;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;

/// What the record batches of a load are like. Every batch of a load has the same bytes.
///
/// @param records in each batch
/// @param recordBytes size of a value; there are no keys
public record Batches(int records, int recordBytes, Compression compression) {

    private static final long SEED = 20_260_704;

    /// Values look like small JSON documents, which codecs shrink to a third or so.
    private static final String[] WORDS = {
        "\"customer\":",
        "\"item\":",
        "\"price\":",
        "\"state\":\"paid\",",
        "\"state\":\"open\",",
        "\"country\":\"CZ\",",
        "\"country\":\"DE\",",
        "\"note\":null,",
        "{",
        "},",
        "\"at\":\"2026-",
        "\"quantity\":1,",
        "\"gift\":false,",
    };

    public static Batches of(int records, int recordBytes) {
        return new Batches(records, recordBytes, Compression.NONE);
    }

    public Batches compressed(Compression codec) {
        return new Batches(records, recordBytes, codec);
    }

    /// The batch of a producer without an id.
    public ByteBuffer encode(long nowMs) {
        return encode(nowMs, Producer.NONE);
    }

    ByteBuffer encode(long nowMs, Producer producer) {
        var random = new SplittableRandom(SEED);
        var builder = new BatchBuilder()
                .compression(compression)
                .producer(producer.id(), producer.epoch(), producer.id() < 0 ? -1 : 0)
                .transactional(producer.transactional());
        for (int i = 0; i < records; i++) {
            builder.append(nowMs, null, value(random));
        }
        return builder.build();
    }

    private byte[] value(SplittableRandom random) {
        var value = ByteBuffer.allocate(recordBytes);
        while (value.hasRemaining()) {
            String text = random.nextInt(3) > 0
                    ? WORDS[random.nextInt(WORDS.length)]
                    : Integer.toString(random.nextInt(1_000, 10_000));
            byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
            value.put(bytes, 0, Math.min(bytes.length, value.remaining()));
        }
        return value.array();
    }

    /// Who sends, as batches say it.
    ///
    /// @param id negative for a producer that asks for no duplicates to be found
    record Producer(long id, short epoch, boolean transactional) {
        static final Producer NONE = new Producer(-1, (short) -1, false);
    }
}
