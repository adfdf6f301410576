package io.moldau.metadata.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.ActivationIds;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataHistory;
import io.moldau.metadata.image.MetadataProvenance;
import io.moldau.metadata.quorum.AppliedMetadata;
import io.moldau.metadata.record.MetadataBatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A log has a character for each entry: `/` is an election, `+` a change of voters, a capital letter an activation,
/// and a small letter a later batch. `X` is an activation by an earlier release, whose id has no timestamp.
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
    @ValueSource(strings = {"/Aa//+Bb+b/C/D//", "/aa/Bb/cc//Dd", "/Aa/Xx//Cc"})
    void aLogAgreesWithItselfHoweverMuchIsPurgedOrApplied(String entries) throws IOException {
        int last = entries.length() - 1;
        LogBatches whole = log(entries, 0, last);
        List<LogEntryProto> all = entries(entries);
        LeaderHistory history = history(entries);
        for (int start = 0; start <= last + 1; start++) {
            for (int applied = start - 1; applied <= last; applied++) {
                LogBatches part = log(entries, start, applied);
                LeaderHistory.Batch own = part.lastBatchUpTo(applied);
                assertThat(history.lacks(own) || history.mayLack(own, provenance(entries)))
                        .as("snapshot, log start %d, applied up to %d", start, applied)
                        .isFalse();
                for (int index = 0; index <= last; index++) {
                    assertThat(part.identityAt(index).contradicts(whole.identityAt(index)))
                            .as("entry %d, log start %d, applied up to %d", index, start, applied)
                            .isFalse();
                    assertThat(part.contradictsActivationIn(all.subList(index + 1, last + 1), index))
                            .as("append after %d, log start %d, applied up to %d", index, start, applied)
                            .isFalse();
                }
            }
        }
    }

    /// Both logs have the same term and activation at the follower's end.
    @ParameterizedTest
    @CsvSource({"/Aaa/, /Aa//Bb", "/Aa//, /Aaa/Bb", "/Aaa/, /Aa///B"})
    void anActivationShowsElectionsInPlaceOfBatches(String follower, String leader) throws IOException {
        int last = follower.length() - 1;
        List<LogEntryProto> following = entries(leader).subList(last + 1, leader.length());

        for (int start = 0; start <= last + 1; start++) {
            assertThat(log(follower, start, last).contradictsActivationIn(following, last))
                    .as("log start %d", start)
                    .isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({"/Aaa/, /Aa//Bb, true", "/Aaa, /Aa/Bb, true", "/Aa/, /Aa/Bb, false", "/Aa, /Aaa/Bb, false"})
    void aSnapshotShowsWhetherItsLeaderLacksAPurgedBatch(String follower, String leader, boolean lacks)
            throws IOException {
        int last = follower.length() - 1;

        LeaderHistory.Batch own = log(follower, last + 1, last).lastBatchUpTo(last);

        assertThat(history(leader).lacks(own)).isEqualTo(lacks);
    }

    /// The leader's log is `/Aa//B`, and it started from a snapshot at the second election.
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aSnapshotShowsAnElectionInPlaceOfABatchInTheLog(int lastApplied) throws IOException {
        var next = new MetadataHistory.Activation(ActivationIds.after(2, new Random(1)), 3);
        var leader = new LeaderHistory(List.of(history("/A").activations().getFirst(), next), 5);

        assertThat(leader.lacks(log("/Aaa", 0, lastApplied).lastBatchUpTo(3))).isTrue();
        assertThat(leader.lacks(log("/Aa/", 0, lastApplied).lastBatchUpTo(3))).isFalse();
    }

    /// The follower's last batch has offset and timestamp 3.
    @ParameterizedTest
    @CsvSource({"4, 2, true", "4, 3, true", "3, 2, true", "4, 4, false", "3, 3, false", "-1, -1, false"})
    void aLeaderWithoutALaterActivationIsComparedByItsLastBatch(long offset, long timestampMs, boolean inDoubt)
            throws IOException {
        LeaderHistory.Batch own = log("/Aaa", 0, 3).lastBatchUpTo(3);

        assertThat(history("/A").mayLack(own, new MetadataProvenance(offset, 1, timestampMs)))
                .isEqualTo(inDoubt);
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
        for (LogEntryProto entry : entries(entries)) {
            log.put(entry.getIndex(), entry);
        }
        for (LogEntryProto entry : log.headMap(lastApplied, true).values()) {
            int term = (int) entry.getTerm();
            if (entry.hasStateMachineLogEntry()) {
                applied.apply(
                        entry.getIndex(),
                        term,
                        EntryFormat.decode(entry.getStateMachineLogEntry().getLogData()),
                        1);
            } else if (entry.getIndex() == start - 1) {
                // As from a snapshot, which does not store the index of its last batch.
                var snapshot = new MetadataProvenance(
                        start - 1, term, applied.image().provenance().timestampMs());
                applied.reset(new MetadataDelta(applied.image()).apply(snapshot), start - 1, term);
            } else {
                applied.skip(entry.getIndex(), term);
            }
        }
        log.headMap(start).clear();
        return new LogBatches(
                applied,
                log::get,
                index -> log.get(index) instanceof LogEntryProto entry ? entry.getTerm() : -1,
                () -> lastApplied);
    }

    private static MetadataProvenance provenance(String entries) {
        var applied = new AppliedMetadata();
        log(entries, 0, entries.length() - 1, applied);
        return applied.image().provenance();
    }

    private static LeaderHistory history(String entries) {
        var applied = new AppliedMetadata();
        log(entries, 0, entries.length() - 1, applied);
        return new LeaderHistory(applied.image().history().activations(), entries.length() - 1);
    }

    /// A batch's timestamp is its index.
    private static List<LogEntryProto> entries(String kinds) {
        List<LogEntryProto> entries = new ArrayList<>();
        int term = 0;
        long lastBatch = -1;
        for (int index = 0; index < kinds.length(); index++) {
            char kind = kinds.charAt(index);
            term += kind == '/' ? 1 : 0;
            var entry = LogEntryProto.newBuilder().setIndex(index).setTerm(term);
            if (Character.isLetter(kind)) {
                var batch = MetadataBatch.newBuilder().setEpoch(term).setCreatedMs(index);
                if (Character.isUpperCase(kind)) {
                    var random = new Random(kind);
                    Uuid id = kind == 'X' ? Uuid.random(random) : ActivationIds.after(lastBatch, random);
                    batch.addRecords(MetadataHistory.activation(id, lastBatch));
                }
                lastBatch = index;
                entry.setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder().setLogData(EntryFormat.encode(batch.build())));
            }
            entries.add(entry.build());
        }
        return entries;
    }
}
