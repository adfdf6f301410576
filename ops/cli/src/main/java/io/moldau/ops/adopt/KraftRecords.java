package io.moldau.ops.adopt;

import io.moldau.ops.adopt.kraft.AbortTransactionRecord;
import io.moldau.ops.adopt.kraft.AccessControlEntryRecord;
import io.moldau.ops.adopt.kraft.BeginTransactionRecord;
import io.moldau.ops.adopt.kraft.BrokerRegistrationChangeRecord;
import io.moldau.ops.adopt.kraft.ClearElrRecord;
import io.moldau.ops.adopt.kraft.ClientQuotaRecord;
import io.moldau.ops.adopt.kraft.ConfigRecord;
import io.moldau.ops.adopt.kraft.DelegationTokenRecord;
import io.moldau.ops.adopt.kraft.EndTransactionRecord;
import io.moldau.ops.adopt.kraft.FeatureLevelRecord;
import io.moldau.ops.adopt.kraft.FenceBrokerRecord;
import io.moldau.ops.adopt.kraft.NoOpRecord;
import io.moldau.ops.adopt.kraft.PartitionChangeRecord;
import io.moldau.ops.adopt.kraft.PartitionRecord;
import io.moldau.ops.adopt.kraft.ProducerIdsRecord;
import io.moldau.ops.adopt.kraft.RegisterBrokerRecord;
import io.moldau.ops.adopt.kraft.RegisterControllerRecord;
import io.moldau.ops.adopt.kraft.RemoveAccessControlEntryRecord;
import io.moldau.ops.adopt.kraft.RemoveDelegationTokenRecord;
import io.moldau.ops.adopt.kraft.RemoveTopicRecord;
import io.moldau.ops.adopt.kraft.RemoveUserScramCredentialRecord;
import io.moldau.ops.adopt.kraft.TopicRecord;
import io.moldau.ops.adopt.kraft.UnfenceBrokerRecord;
import io.moldau.ops.adopt.kraft.UnregisterBrokerRecord;
import io.moldau.ops.adopt.kraft.UnregisterControllerRecord;
import io.moldau.ops.adopt.kraft.UserScramCredentialRecord;
import io.moldau.ops.adopt.kraft.ZkMigrationStateRecord;
import io.moldau.wire.protocol.ByteBufferReadable;
import io.moldau.wire.protocol.Message;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Decodes the records of Kafka's metadata log (KIP-631). Pure.
final class KraftRecords {

    private static final int FRAME_VERSION = 1;

    private KraftRecords() {}

    /// @param value three varints (frame version, type, version) and the fields
    /// @throws IllegalArgumentException if the type or version is unknown
    static Message decode(ByteBuffer value) {
        var in = new ByteBufferReadable(value);
        int frame = in.readUnsignedVarint();
        int type = in.readUnsignedVarint();
        int version = in.readUnsignedVarint();
        Message record = frame == FRAME_VERSION ? ofType(type) : null;
        if (record == null || version < record.lowestSupportedVersion() || version > record.highestSupportedVersion()) {
            throw new IllegalArgumentException("record type " + type + " of version " + version + " is unknown");
        }
        record.read(in, (short) version);
        return record;
    }

    private static @Nullable Message ofType(int type) {
        return switch (type) {
            case 0 -> new RegisterBrokerRecord();
            case 1 -> new UnregisterBrokerRecord();
            case 2 -> new TopicRecord();
            case 3 -> new PartitionRecord();
            case 4 -> new ConfigRecord();
            case 5 -> new PartitionChangeRecord();
            case 7 -> new FenceBrokerRecord();
            case 8 -> new UnfenceBrokerRecord();
            case 9 -> new RemoveTopicRecord();
            case 10 -> new DelegationTokenRecord();
            case 11 -> new UserScramCredentialRecord();
            case 12 -> new FeatureLevelRecord();
            case 14 -> new ClientQuotaRecord();
            case 15 -> new ProducerIdsRecord();
            case 17 -> new BrokerRegistrationChangeRecord();
            case 18 -> new AccessControlEntryRecord();
            case 19 -> new RemoveAccessControlEntryRecord();
            case 20 -> new NoOpRecord();
            case 21 -> new ZkMigrationStateRecord();
            case 22 -> new RemoveUserScramCredentialRecord();
            case 23 -> new BeginTransactionRecord();
            case 24 -> new EndTransactionRecord();
            case 25 -> new AbortTransactionRecord();
            case 26 -> new RemoveDelegationTokenRecord();
            case 27 -> new RegisterControllerRecord();
            case 28 -> new ClearElrRecord();
            case 29 -> new UnregisterControllerRecord();
            default -> null;
        };
    }
}
