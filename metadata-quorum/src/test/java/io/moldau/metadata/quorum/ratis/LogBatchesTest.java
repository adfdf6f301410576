package io.moldau.metadata.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataHistory;
import io.moldau.metadata.quorum.AppliedMetadata;
import io.moldau.metadata.record.MetadataBatch;
import java.io.IOException;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A log has a character for each entry: `/` is an election, `+` a change of voters, a capital letter an activation,
/// and a small letter a later batch.
class LogBatchesTest {

    /// The follower has no batch since the histories split, and the leader has purged its own.
    @ParameterizedTest
    @CsvSource({"/Aa//, /Aa/Bb, 5", "/Aa///, /Aa/B/C, 5", "/Aa/+, /Aa/B+/C, 5"})
    void aPurgedActivationThatTheFollowerLacksIsFound(String follower, String leader, int leaderStart)
            throws IOException {
        int last = follower.length() - 1;

        BatchIdentity own = log(follower, 0, last).identityAt(last);
        BatchIdentity theirs = log(leader, leaderStart, leader.length() - 1).identityAt(last);

        assertThat(own.contradicts(theirs)).as("%s contradicts %s", own, theirs).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/Aa//+Bb+b/C/D//", "/aa/Bb/cc//Dd"})
    void aLogAgreesWithItselfHoweverMuchIsPurgedOrApplied(String entries) throws IOException {
        int last = entries.length() - 1;
        LogBatches whole = log(entries, 0, last);
        for (int start = 0; start <= last + 1; start++) {
            for (int applied = start - 1; applied <= last; applied++) {
                LogBatches part = log(entries, start, applied);
                for (int index = 0; index <= last; index++) {
                    assertThat(part.identityAt(index).contradicts(whole.identityAt(index)))
                            .as("entry %d, log start %d, applied up to %d", index, start, applied)
                            .isFalse();
                }
            }
        }
    }

    @Test
    void uncommittedEntriesSayNothingAboutFetchedMetadata() throws IOException {
        var fetched = new AppliedMetadata();
        LogBatches leader = log("/A+/Bb", 0, 5, fetched);
        LogBatches formerVoter = log("/A+a", 3, 2, fetched);

        assertThat(formerVoter.identityAt(2).contradicts(leader.identityAt(2))).isFalse();
    }

    private static LogBatches log(String entries, long start, long lastApplied) {
        return log(entries, start, lastApplied, new AppliedMetadata());
    }

    private static LogBatches log(String entries, long start, long lastApplied, AppliedMetadata applied) {
        var log = new TreeMap<Long, LogEntryProto>();
        int term = 0;
        long lastBatch = -1;
        for (int index = 0; index < entries.length(); index++) {
            char kind = entries.charAt(index);
            term += kind == '/' ? 1 : 0;
            var entry = LogEntryProto.newBuilder().setIndex(index).setTerm(term);
            if (Character.isLetter(kind)) {
                var batch = MetadataBatch.newBuilder().setEpoch(term).setCreatedMs(index);
                if (Character.isUpperCase(kind)) {
                    batch.addRecords(MetadataHistory.activation(new Uuid(7, kind), lastBatch));
                }
                lastBatch = index;
                entry.setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder().setLogData(EntryFormat.encode(batch.build())));
                if (index <= lastApplied) {
                    applied.apply(index, term, batch.build(), 1);
                }
            } else if (index <= lastApplied) {
                applied.skip(index, term);
            }
            log.put((long) index, entry.build());
        }
        log.headMap(start).clear();
        return new LogBatches(
                applied,
                log::get,
                index -> log.get(index) instanceof LogEntryProto entry ? entry.getTerm() : -1,
                () -> lastApplied);
    }
}
