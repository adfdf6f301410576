package io.moldau.metadata.image;

import io.moldau.metadata.record.RunProgressRecord;

/// A point that every complete log directory of a broker has reached. One that comes back with less is an older copy.
///
/// @param brokerEpoch of an earlier registration while the current one cannot have acknowledged a record
public record RunProgress(long brokerEpoch, long writeCount) {

    public static RunProgress startOf(long brokerEpoch) {
        return new RunProgress(brokerEpoch, 0);
    }

    static RunProgress from(RunProgressRecord record) {
        return new RunProgress(record.getBrokerEpoch(), record.getWriteCount());
    }

    public RunProgressRecord toRecord() {
        return RunProgressRecord.newBuilder()
                .setBrokerEpoch(brokerEpoch)
                .setWriteCount(writeCount)
                .build();
    }

    /// This, or that point if it is later.
    public RunProgress advancedTo(long epoch, long count) {
        return epoch > brokerEpoch || (epoch == brokerEpoch && count > writeCount)
                ? new RunProgress(epoch, count)
                : this;
    }
}
