package io.moldau.ops.adopt;

import io.moldau.common.Uuid;
import io.moldau.ops.adopt.kraft.ConfigRecord;
import io.moldau.ops.adopt.kraft.FeatureLevelRecord;
import io.moldau.ops.adopt.kraft.PartitionRecord;
import io.moldau.ops.adopt.kraft.RegisterBrokerRecord;
import io.moldau.ops.adopt.kraft.TopicRecord;
import io.moldau.wire.protocol.ByteBufferWritable;
import io.moldau.wire.protocol.Message;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/// The files of a stopped combined node of Kafka with one topic, without running Kafka.
final class KafkaFiles {

    static final Uuid CLUSTER = new Uuid(7, 7);
    static final Uuid DIRECTORY = new Uuid(8, 8);
    static final Uuid ORDERS = new Uuid(9, 9);

    final Path data;
    final Path segment;
    private long nextOffset;

    KafkaFiles(Path data) throws IOException {
        this.data = data;
        this.segment =
                Files.createDirectories(data.resolve("__cluster_metadata-0")).resolve("%020d.log".formatted(0));
        Files.writeString(data.resolve(".kafka_cleanshutdown"), "{\"version\":0,\"brokerEpoch\":1}");
        Files.writeString(
                data.resolve("meta.properties"),
                "version=1\nnode.id=1\ncluster.id=" + CLUSTER + "\ndirectory.id=" + DIRECTORY + "\n");
        append(12, new FeatureLevelRecord().setName("metadata.version").setFeatureLevel((short) 21));
        append(0, new RegisterBrokerRecord().setBrokerId(1).setBrokerEpoch(1).setLogDirs(List.of(DIRECTORY)));
        createTopic("orders", ORDERS);
    }

    /// @return where the first segment of its only partition belongs
    Path createTopic(String name, Uuid id) throws IOException {
        append(2, new TopicRecord().setName(name).setTopicId(id));
        append(
                3,
                new PartitionRecord()
                        .setTopicId(id)
                        .setPartitionId(0)
                        .setReplicas(List.of(1))
                        .setIsr(List.of(1))
                        .setLeader(1)
                        .setLeaderEpoch(0)
                        .setPartitionEpoch(0)
                        .setDirectories(List.of(DIRECTORY)));
        return Files.createDirectory(data.resolve(name + "-0")).resolve("%020d.log".formatted(0));
    }

    void configureOrders(String name, String value) throws IOException {
        append(
                4,
                new ConfigRecord()
                        .setResourceType((byte) 2)
                        .setResourceName("orders")
                        .setName(name)
                        .setValue(value));
    }

    void append(int type, Message record) throws IOException {
        var value = new ByteBufferWritable();
        value.writeBytes(new byte[] {1, (byte) type, (byte) record.highestSupportedVersion()});
        record.write(value, record.highestSupportedVersion());
        ByteBuffer batch = new BatchBuilder()
                .baseOffset(nextOffset++)
                .partitionLeaderEpoch(1)
                .append(0, null, value.toByteArray())
                .build();
        append(segment, batch);
    }

    /// Writes a snapshot of everything so far.
    void snapshot() throws IOException {
        Path file = Files.copy(segment, segment.resolveSibling("%020d-%010d.checkpoint".formatted(nextOffset, 1)));
        append(
                file,
                new BatchBuilder()
                        .control(true)
                        .append(0, new byte[] {0, 0, 0, 4}, new byte[3])
                        .build());
    }

    static void append(Path file, ByteBuffer batch) throws IOException {
        byte[] bytes = new byte[batch.remaining()];
        batch.get(bytes);
        Files.write(file, bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
}
