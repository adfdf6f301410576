package io.moldau.metadata.controller.op;

import io.moldau.common.MoldauVersion;
import io.moldau.metadata.controller.BrokerProcesses;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.record.BrokerRegistrationChangeRecord;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import java.util.ArrayList;
import java.util.List;

/// Stores the write counts of the brokers' heartbeats, so that another controller recognises an old snapshot too.
public final class StoreWriteCounts {

    /// Every change of the metadata costs each node an fsync.
    public static final long INTERVAL_MS = 300_000;

    private StoreWriteCounts() {}

    /// Empty if no broker has written since the last time.
    public static List<MetadataRecord> records(MetadataImage image, BrokerProcesses processes) {
        if (!image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_7)) {
            return List.of();
        }
        var records = new ArrayList<MetadataRecord>();
        for (BrokerRegistration broker : image.cluster().brokers()) {
            long count = processes.writeCount(broker.id(), broker.epoch());
            if (count > 0
                    && !broker.progress().advancedTo(broker.epoch(), count).equals(broker.progress())) {
                records.add(MetadataRecords.of(BrokerRegistrationChangeRecord.newBuilder()
                        .setBrokerId(broker.id())
                        .setBrokerEpoch(broker.epoch())
                        .setWriteCount(count)
                        .build()));
            }
        }
        return records;
    }
}
