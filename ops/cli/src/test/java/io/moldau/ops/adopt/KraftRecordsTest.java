package io.moldau.ops.adopt;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.wire.parity.KafkaTwin;
import io.moldau.wire.parity.RandomMessages;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import org.apache.kafka.common.metadata.MetadataRecordType;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Every version of every record of Kafka's metadata log, as Kafka's classes write it.
class KraftRecordsTest {

    private static final int SAMPLES_PER_VERSION = 30;

    @ParameterizedTest
    @EnumSource
    void isDecodedToTheSameFields(MetadataRecordType type) {
        var random = new RandomMessages(new SplittableRandom(type.id()));
        for (short version = type.lowestSupportedVersion(); version <= type.highestSupportedVersion(); version++) {
            assertDecoded(type.newMetadataRecord(), version);
            for (int i = 0; i < SAMPLES_PER_VERSION; i++) {
                assertDecoded(random.fillKafkas(type.newMetadataRecord(), version), version);
            }
        }
    }

    private static void assertDecoded(ApiMessage theirs, short version) {
        var record = new ApiMessageAndVersion(theirs, version);
        var cache = new ObjectSerializationCache();
        var bytes = ByteBuffer.allocate(MetadataRecordSerde.INSTANCE.recordSize(record, cache));
        MetadataRecordSerde.INSTANCE.write(record, cache, new ByteBufferAccessor(bytes));

        var ours = KraftRecords.decode(bytes.flip());

        assertThat(ours.getClass().getSimpleName()).isEqualTo(theirs.getClass().getSimpleName());
        KafkaTwin.assertSame("version " + version, ours, theirs);
    }
}
