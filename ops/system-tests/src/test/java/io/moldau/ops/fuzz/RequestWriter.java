package io.moldau.ops.fuzz;

import io.moldau.common.Uuid;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.ByteBufferWritable;
import io.moldau.wire.record.RecordBatch;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.jspecify.annotations.Nullable;

/// Writes one well-formed request by Kafka's schema. Each value is plausible or, with a given probability, hostile.
/// It writes bytes directly, because a message class cannot hold invalid UTF-8.
final class RequestWriter {

    private static final List<Integer> REPEATS =
            List.of(2, 2, 2, 2, 2, 2, 3, 3, 3, 3, 100, 100, 100, 5000, 5000, 200_000);

    /// Offsets of the header fields of a batch, and their sizes.
    private static final List<List<Integer>> BATCH_FIELDS = List.of(
            List.of(RecordBatch.BASE_OFFSET_OFFSET, 8),
            List.of(RecordBatch.PARTITION_LEADER_EPOCH_OFFSET, 4),
            List.of(RecordBatch.ATTRIBUTES_OFFSET, 2),
            List.of(RecordBatch.LAST_OFFSET_DELTA_OFFSET, 4),
            List.of(RecordBatch.BASE_TIMESTAMP_OFFSET, 8),
            List.of(RecordBatch.MAX_TIMESTAMP_OFFSET, 8),
            List.of(RecordBatch.PRODUCER_ID_OFFSET, 8),
            List.of(RecordBatch.PRODUCER_EPOCH_OFFSET, 2),
            List.of(RecordBatch.BASE_SEQUENCE_OFFSET, 4),
            List.of(RecordBatch.RECORD_COUNT_OFFSET, 4),
            List.of(RecordBatch.HEADER_SIZE, 4));

    /// A loopback address from which no client of the test connects.
    private static final String IDLE_ADDRESS = "127.0.0.9";

    private final RandomGenerator random;
    private final ApiKey api;
    private final short version;
    private final boolean flexible;
    private final Hostility hostility;
    private final PlausibleValues plausible;
    private final List<String> names;
    private final int sinkPort;
    private final StringBuilder description = new StringBuilder();
    private ByteBufferWritable out = new ByteBufferWritable();
    private long budgetBytes;
    private boolean ofAddress;
    private boolean expectsResponse = true;

    /// @param names of things that exist, for fields that expect another kind of name
    RequestWriter(
            RandomGenerator random,
            ApiKey api,
            short version,
            Hostility hostility,
            Actor actor,
            FuzzedNode node,
            List<String> names) {
        this.random = random;
        this.api = api;
        this.version = version;
        this.flexible = api.isFlexible(version);
        this.hostility = hostility;
        this.plausible = new PlausibleValues(random, api, actor, node);
        this.names = names;
        this.sinkPort = node.ports().sink();
    }

    /// @param description the values in the order of the schema, abbreviated
    @SuppressWarnings("ArrayRecordComponent")
    record Request(ApiKey api, short version, byte[] frame, boolean expectsResponse, String description) {}

    /// @param bytes about how large repeats may make the request
    Request write(int bytes) {
        budgetBytes = bytes;
        out.writeInt(0);
        out.writeShort(api.id());
        out.writeShort(version);
        out.writeInt(0);
        // Only this client may produce to internal topics.
        String honest = api == ApiKey.PRODUCE && random.nextBoolean() ? "__admin_client" : "fuzz";
        byte[] clientId = isHostile() ? Extremes.string(random) : honest.getBytes(StandardCharsets.UTF_8);
        out.writeShort(clientId.length);
        out.writeBytes(clientId);
        describe("clientid", clientId);
        if (api.requestHeaderVersion(version) >= 2) {
            out.writeByte(0);
        }
        struct("", ApiMessageType.fromApiKey(api.id()).requestSchemas()[version]);
        byte[] frame = out.toByteArray();
        ByteBuffer.wrap(frame).putInt(frame.length - Integer.BYTES);
        return new Request(api, version, frame, expectsResponse, api + " v" + version + description);
    }

    private boolean isHostile() {
        return budgetBytes > 0 && random.nextDouble() < hostility.ofOthers();
    }

    private void describe(String field, @Nullable Object value) {
        if (description.length() < 1000) {
            String text = value instanceof byte[] bytes
                    ? "'"
                            + new String(bytes, 0, Math.min(bytes.length, 40), StandardCharsets.ISO_8859_1)
                                    .replaceAll("[^ -~]", "?")
                            + "'" + (bytes.length > 40 ? "(" + bytes.length + ")" : "")
                    : String.valueOf(value);
            description.append(' ').append(field).append('=').append(text);
        }
    }

    private void struct(String parent, Schema schema) {
        for (BoundField bound : schema.fields()) {
            if (bound.def.type instanceof TaggedFields tagged) {
                taggedFields(parent, tagged);
            } else {
                value(parent, name(bound.def.name), bound.def.type);
            }
        }
    }

    private static String name(String inSchema) {
        return inSchema.replace("_", "").replace("v3andbelow", "");
    }

    private void taggedFields(String parent, TaggedFields tagged) {
        var present = new TreeMap<Integer, byte[]>();
        new TreeMap<>(tagged.fields()).forEach((tag, field) -> {
            if (isHostile()) {
                present.put(tag, separately(() -> value(parent, name(field.name), field.type)));
            }
        });
        if (isHostile()) {
            present.put(Extremes.pick(random, List.of(1000, Integer.MAX_VALUE)), Extremes.noise(random, 9));
        }
        out.writeUnsignedVarint(present.size());
        present.forEach((tag, bytes) -> {
            out.writeUnsignedVarint(tag);
            out.writeUnsignedVarint(bytes.length);
            out.writeBytes(bytes);
        });
    }

    private byte[] separately(Runnable writer) {
        var outer = out;
        out = new ByteBufferWritable();
        writer.run();
        byte[] bytes = out.toByteArray();
        out = outer;
        return bytes;
    }

    private void value(String parent, String field, Type type) {
        boolean isString = type.toString().endsWith("STRING") && !type.isArray();
        // A default quota for addresses would also hit the quiet client.
        boolean mayBeNull = type.isNullable() && !(ofAddress && field.equals("entityname"));
        if (mayBeNull && (isHostile() ? random.nextInt(4) == 0 : plausible.isNull(field))) {
            describe(field, null);
            if (type instanceof Schema) {
                out.writeByte(-1);
            } else {
                length(-1, isString);
            }
        } else if (type.isArray()) {
            array(field, type.arrayElementType().orElseThrow());
        } else if (type instanceof Schema schema) {
            if (type.isNullable()) {
                out.writeByte(1);
            }
            struct(field, schema);
        } else if (isString
                || type.toString().endsWith("BYTES")
                || type.toString().endsWith("RECORDS")) {
            byte[] bytes =
                    isString ? string(parent, field) : type.toString().endsWith("BYTES") ? bytes(field) : records();
            describe(field, bytes);
            budgetBytes -= bytes.length;
            length(bytes.length, isString);
            out.writeBytes(bytes);
        } else {
            scalar(field, type);
        }
    }

    private void length(int length, boolean ofString) {
        if (flexible) {
            out.writeUnsignedVarint(length + 1);
        } else if (ofString) {
            out.writeShort(length);
        } else {
            out.writeInt(length);
        }
    }

    private void array(String field, Type element) {
        boolean hostile = isHostile();
        if (hostile && random.nextBoolean()) {
            byte[] one = separately(() -> value(field, field, element));
            int count = Math.clamp(budgetBytes / Math.max(1, one.length), 1, Extremes.pick(random, REPEATS));
            describe(field + ".repeated", count);
            budgetBytes -= (long) count * one.length;
            length(count, false);
            for (int i = 0; i < count; i++) {
                out.writeBytes(one);
            }
            return;
        }
        int count = hostile ? Extremes.pick(random, List.of(0, 0, 2, 3, 30)) : plausible.count(field);
        describe(field + ".count", count);
        length(count, false);
        for (int i = 0; i < count; i++) {
            budgetBytes -= 1000;
            value(field, field, element);
        }
    }

    /// Whatever a node might resolve or dial is a loopback address, however hostile the request is.
    private byte[] string(String parent, String field) {
        String text;
        if (field.equals("host") || field.equals("hostfilter")) {
            text = FuzzedNode.HOST;
        } else if (ofAddress && (field.equals("entityname") || field.equals("match"))) {
            text = IDLE_ADDRESS;
        } else if (field.equals("value") && parent.endsWith("configs")) {
            text = plausible.settingValue();
        } else if (!isHostile()) {
            text = plausible.string(parent, field);
        } else if (random.nextInt(3) == 0) {
            text = Extremes.pick(random, names);
        } else {
            byte[] bytes = Extremes.string(random);
            ofAddress |= new String(bytes, StandardCharsets.ISO_8859_1).equals("ip");
            return bytes;
        }
        ofAddress |= text.equals("ip");
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private byte[] bytes(String field) {
        if (field.equals("clienthostaddress")) {
            return InetAddress.getLoopbackAddress().getAddress();
        }
        byte[] bytes = plausible.bytes(field);
        if (!isHostile()) {
            return bytes;
        }
        if (bytes.length < Long.BYTES || random.nextBoolean()) {
            return Extremes.bytes(random);
        }
        overwrite(bytes, random.nextInt(bytes.length - 3), 1 << random.nextInt(3));
        return bytes;
    }

    /// A batch with a valid checksum, so that the node looks at its other fields.
    private byte[] records() {
        byte[] batch = plausible.records();
        if (random.nextDouble() < 2 * hostility.ofNumbers()) {
            for (int i = random.nextInt(1, 3); i > 0; i--) {
                var field = Extremes.pick(random, BATCH_FIELDS);
                overwrite(batch, field.getFirst(), field.getLast());
            }
            var buffer = ByteBuffer.wrap(batch);
            buffer.putInt(RecordBatch.CRC_OFFSET, (int) RecordBatch.at(buffer).computeCrc());
        }
        return isHostile() && random.nextInt(4) == 0 ? Extremes.bytes(random) : batch;
    }

    private void overwrite(byte[] bytes, int at, int size) {
        long value = random.nextInt(4) == 0 ? random.nextInt(128) : Extremes.pick(random, Extremes.NUMBERS);
        describe("at" + at, value);
        for (int i = 0; i < size; i++) {
            bytes[at + i] = (byte) (value >> (8 * (size - 1 - i)));
        }
    }

    private void scalar(String field, Type type) {
        if (type.equals(Type.BOOLEAN)) {
            boolean value = isHostile() ? random.nextBoolean() : plausible.flag(field);
            describe(field, value);
            out.writeBoolean(value);
        } else if (type.equals(Type.UUID)) {
            Uuid value = isHostile()
                    ? Extremes.pick(random, List.of(Uuid.ZERO, new Uuid(0, 1), new Uuid(0, 2), new Uuid(-1, -1)))
                    : plausible.id(field);
            describe(field, value);
            out.writeUuid(value);
        } else if (type.equals(Type.FLOAT64)) {
            double value = Extremes.pick(random, Extremes.DOUBLES);
            describe(field, value);
            out.writeDouble(value);
        } else {
            integer(field, type.sizeOf(0));
        }
    }

    private void integer(String field, int size) {
        int unused = Long.SIZE - size * Byte.SIZE;
        long value = plausible.number(field);
        if (field.equals("port")) {
            value = sinkPort;
        } else if (random.nextDouble() < hostility.ofNumbers()) {
            value = random.nextInt(4) == 0
                    ? value + random.nextInt(-1, 2)
                    : Math.clamp(
                            Extremes.pick(random, Extremes.NUMBERS),
                            Long.MIN_VALUE >> unused,
                            Long.MAX_VALUE >> unused);
        }

        expectsResponse &= !(field.equals("acks") && value == 0);
        describe(field, value);
        for (int shift = (size - 1) * Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
            out.writeByte((int) (value >> shift));
        }
    }
}
