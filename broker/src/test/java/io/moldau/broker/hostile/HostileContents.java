package io.moldau.broker.hostile;

import io.moldau.common.Uuid;
import io.moldau.testing.RandomBatches;
import io.moldau.wire.message.JoinGroupRequestData;
import io.moldau.wire.parity.RandomMessages;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.Message;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.Compression;
import io.moldau.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// What requests may hold, from one source of randomness: mostly values that lead on, some without any sense, and some
/// that are damaged.
final class HostileContents {

    /// What names may be, so that requests are about something.
    static final List<String> NAMES = List.of(
            "here",
            "there",
            "user",
            "group",
            "",
            "range",
            "consumer",
            "User",
            "x".repeat(300),
            "__consumer_offsets",
            "retention.ms",
            "cleanup.policy",
            "compact",
            "-1");

    private static final int BOMB_BYTES = 32 << 20;
    private static final int RECORD_BYTES = 1 << 20;
    private static final Map<Compression, byte[]> BOMBS = new EnumMap<>(Compression.class);

    static {
        for (Compression codec : Compression.values()) {
            if (codec != Compression.NONE) {
                BOMBS.put(codec, bomb(codec, BOMB_BYTES / RECORD_BYTES, RECORD_BYTES));
            }
        }
    }

    private final SplittableRandom random;
    private final List<Uuid> ids;
    private final List<String> names = new ArrayList<>(NAMES);
    private boolean produces;

    /// @param ids of topics
    HostileContents(SplittableRandom random, List<Uuid> ids) {
        this.random = random;
        this.ids = ids;
    }

    /// A sound batch that holds far more than it is.
    static byte[] bomb(Compression codec, int records, int recordBytes) {
        var builder = new BatchBuilder().compression(codec);
        byte[] value = new byte[recordBytes];
        for (int i = 0; i < records; i++) {
            builder.append(1_700_000_000_000L, new byte[] {(byte) (i >> 8), (byte) i}, value);
        }
        return bytes(builder.build());
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    /// From now on, this is a name too, and the one that members have.
    void learn(String name) {
        names.add(name);
    }

    Uuid id() {
        return ids.get(random.nextInt(ids.size()));
    }

    /// Batches of any codec, bombs among them, and bytes that are none.
    byte[] records() {
        int kind = random.nextInt(40);
        byte[] bytes;
        if (kind == 0 && produces) {
            bytes = BOMBS.get(Compression.forId(random.nextInt(1, Compression.values().length)));
        } else if (kind > 10) {
            bytes = bytes(new RandomBatches(random).batch(0));
        } else {
            bytes = new byte[random.nextInt(100)];
            random.nextBytes(bytes);
        }
        return random.nextInt(3) == 0 ? sealed(damaged(bytes)) : bytes;
    }

    /// Often with the length and the checksum that belong to the bytes: else nobody would look behind them.
    private byte[] sealed(byte[] bytes) {
        if (bytes.length >= RecordBatch.HEADER_SIZE && random.nextInt(4) > 0) {
            ByteBuffer batch = ByteBuffer.wrap(bytes);
            batch.putInt(RecordBatch.LENGTH_OFFSET, bytes.length - RecordBatch.LOG_OVERHEAD);
            batch.put(RecordBatch.MAGIC_OFFSET, RecordBatch.MAGIC_V2);
            batch.putInt(RecordBatch.CRC_OFFSET, (int) RecordBatch.at(batch).computeCrc());
        }
        return bytes;
    }

    byte[] body(ApiKey api, short version) {
        // A group whose members say a megabyte gets UNKNOWN_SERVER_ERROR, as from Kafka: no failure to be found here.
        produces = api == ApiKey.PRODUCE;
        Message message = api.newRequest();
        var known = new RandomMessages.Known(names, ids, this::records, 20);
        new RandomMessages(random, random.nextInt(5) == 0 ? null : known).fill(message, version);
        if (message instanceof JoinGroupRequestData join && random.nextInt(4) > 0) {
            // Else hardly anybody would get in. The last name is the newest member's.
            join.setGroupId("group")
                    .setProtocolType("consumer")
                    .setSessionTimeoutMs(200)
                    .setMemberId(random.nextBoolean() || names.size() == NAMES.size() ? "" : names.getLast());
        }
        return Requests.bytes(message, version);
    }

    /// Flipped bits, numbers at their ends, cut, or longer than it should be.
    byte[] damaged(byte[] bytes) {
        byte[] damaged = bytes.clone();
        if (damaged.length == 0) {
            return damaged;
        }
        int at = random.nextInt(damaged.length);
        switch (random.nextInt(4)) {
            case 0 -> damaged[at] ^= (byte) (1 << random.nextInt(8));
            case 1 ->
                Arrays.fill(
                        damaged,
                        at,
                        Math.min(damaged.length, at + 4),
                        random.nextBoolean() ? (byte) 0xFF : (byte) 0x7F);
            case 2 -> damaged = Arrays.copyOf(damaged, at);
            default -> damaged = Arrays.copyOf(damaged, damaged.length + 1 + random.nextInt(20));
        }
        return damaged;
    }

    /// A request for the message of a failure, without the rest of what is long.
    static String shown(ApiKey api, short version, String listener, byte[] body) {
        return api + " version " + version + " to " + listener + ": "
                + HexFormat.of().formatHex(body, 0, Math.min(body.length, 2000));
    }
}
