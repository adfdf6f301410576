package io.moldau.broker.coordinator.share;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.moldau.broker.share.IfAbsentTag;
import io.moldau.broker.share.QueueTag;
import io.moldau.broker.share.QueueWriteTerms;
import io.moldau.common.Errors;
import io.moldau.testing.Seeds;
import io.moldau.wire.message.ReadShareGroupStateResponseData;
import io.moldau.wire.message.WriteShareGroupStateRequestData;
import io.moldau.wire.message.WriteShareGroupStateRequestData.StateBatch;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What one shard of the share coordinator writes, keeps and gives up. Its answers are compared with the
/// reference's in [ShareReferenceTest].
class ShareStateShardTest {

    private static final int INTERVAL_MS = 1_000;

    private final ShareHarness share = new ShareHarness(new ShareCoordinatorConfig(3, 2 * INTERVAL_MS, INTERVAL_MS, 3));
    private final ShareRequests p0 = new ShareRequests("g", ShareHarness.TOPIC, 0);
    private final ShareRequests p1 = new ShareRequests("g", ShareHarness.TOPIC, 1);

    private Errors initialize(ShareRequests requests) {
        return ShareStateApi.INITIALIZE.error(
                share.ask(ShareStateApi.INITIALIZE, requests.initialize(0, 0)).get());
    }

    private void write(ShareRequests requests, long offset) {
        var answer =
                share.ask(ShareStateApi.WRITE, requests.write(0, 0, -1, 1, ShareRequests.batch(offset, offset, 2, 1)));
        assertThat(ShareStateApi.WRITE.error(answer.get())).isEqualTo(Errors.NONE);
    }

    private ReadShareGroupStateResponseData.PartitionResult read(ShareRequests requests) {
        return share.ask(ShareStateApi.READ, requests.read(0)).get();
    }

    @Test
    void onlyTheResponseToAGroupsStartWaitsForAnFsync() {
        initialize(p1);
        share.ask(ShareStateApi.INITIALIZE, p0.initialize(0, -1)).get();
        var fsyncs = share.holdFsyncs();

        var start = share.ask(ShareStateApi.WRITE, p0.write(0, 0, 5, 0));
        write(p1, 0);

        assertThat(start.isThere()).isFalse();
        fsyncs.forEach(Runnable::run);
        assertThat(ShareStateApi.WRITE.error(start.get())).isEqualTo(Errors.NONE);
    }

    /// A group's coordinator sends the request again, in a later epoch, while the first one is still retried.
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aLateInitializationKeepsTheProgress(int stateEpoch) {
        share.ask(ShareStateApi.INITIALIZE, p0.initialize(2, -1)).get();
        share.ask(ShareStateApi.WRITE, p0.write(2, 0, 5, 0)).get();
        var late = p0.initialize(stateEpoch, -1);
        IfAbsentTag.put(late.topics().getFirst().partitions().getFirst());

        var response = share.ask(ShareStateApi.INITIALIZE, late).get();

        assertThat(ShareStateApi.INITIALIZE.error(response)).isEqualTo(Errors.NONE);
        assertThat(read(p0).startOffset()).isEqualTo(5);
        assertThat(read(p0).stateEpoch()).isEqualTo(2);
    }

    @Test
    void afterSoManyUpdatesComesASnapshot() {
        initialize(p0);
        for (int i = 0; i < 8; i++) {
            write(p0, 2 * i);
        }
        assertThat(share.shell().log().stream().map(record -> (int) record.type()))
                .containsExactly(0, 1, 1, 1, 0, 1, 1, 1, 0);
        share.shell().restart(true);
        assertThat(read(p0).stateBatches()).hasSize(8);
    }

    @Test
    void nobodyIsAnsweredBeforeWhatTheAnswerRestsOnIsCommitted() {
        initialize(p0);
        share.shell().holdCommits();
        var written = share.ask(ShareStateApi.WRITE, p0.write(0, 0, 5, 0));
        var read = share.ask(ShareStateApi.READ, p0.read(0));
        var summary = share.ask(ShareStateApi.SUMMARY, p0.summary());
        assertThat(written.isThere() || read.isThere() || summary.isThere()).isFalse();
        share.shell().rejectWrites(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(ShareStateApi.WRITE.error(written.get())).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(ShareStateApi.READ.error(read.get())).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(ShareStateApi.SUMMARY.error(summary.get())).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(read(p0).startOffset()).isZero();
    }

    private Errors writeQueue(
            long sequence, QueueWriteTerms terms, long start, WriteShareGroupStateRequestData.StateBatch... batches) {
        var request = p0.write(0, 0, start, 0, batches);
        var data = request.topics().getFirst().partitions().getFirst();
        var state = ByteBuffer.allocate(16).order(ByteOrder.LITTLE_ENDIAN).putLong(1, sequence);
        QueueTag.put(ByteString.copyFrom(state), data::addUnknownTaggedField);
        terms.put(data::addUnknownTaggedField);
        return ShareStateApi.WRITE.error(share.ask(ShareStateApi.WRITE, request).get());
    }

    @Test
    void theQueueOfADeletedGroupIsKeptOutOfANewGroupWithItsName() {
        initialize(p0);
        assertThat(writeQueue(1, QueueWriteTerms.NONE, 50)).isEqualTo(Errors.NONE);
        assertThat(writeQueue(2, QueueWriteTerms.CONTINUES, 100)).isEqualTo(Errors.NONE);

        share.ask(ShareStateApi.DELETE, p0.delete()).get();
        assertThat(writeQueue(3, QueueWriteTerms.CONTINUES, 101)).isEqualTo(Errors.FENCED_STATE_EPOCH);
        initialize(p0);
        assertThat(writeQueue(4, QueueWriteTerms.CONTINUES, 102)).isEqualTo(Errors.FENCED_STATE_EPOCH);

        assertThat(read(p0).startOffset()).isZero();
    }

    @Test
    void aQueueForgetsWhatAnUncleanElectionHasTruncated() {
        initialize(p0);
        writeQueue(1, QueueWriteTerms.NONE, 90, ShareRequests.batch(95, 120, 4, 1));

        writeQueue(3, new QueueWriteTerms(true, 100), 90);
        assertThat(read(p0).stateBatches()).extracting(it -> it.lastOffset()).containsExactly(99L);

        writeQueue(2, new QueueWriteTerms(true, 10), 10);
        assertThat(read(p0).startOffset()).as("after an overtaken request").isEqualTo(90);

        writeQueue(4, new QueueWriteTerms(true, 50), 50);
        share.shell().restart(true);
        assertThat(read(p0).startOffset()).isEqualTo(50);
        assertThat(read(p0).stateBatches()).isEmpty();
    }

    @Test
    void aBatchThatEndsBeforeItBeginsIsRefused() {
        initialize(p0);
        var answer = share.ask(ShareStateApi.WRITE, p0.write(0, 0, 0, 0, ShareRequests.batch(5, 4, 2, 1)));
        assertThat(ShareStateApi.WRITE.error(answer.get())).isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void aShardRemembersSoManyPartitionsAndNoMore() {
        for (int i = 0; i < 3; i++) {
            assertThat(initialize(new ShareRequests("g" + i, ShareHarness.TOPIC, 0)))
                    .isEqualTo(Errors.NONE);
        }
        assertThat(initialize(p0)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(initialize(new ShareRequests("g0", ShareHarness.TOPIC, 0))).isEqualTo(Errors.NONE);
    }

    @Test
    void whatIsRememberedOfATopicEndsWithIt() {
        share.createTopic(ShareHarness.GONE);
        initialize(p0);
        initialize(new ShareRequests("g", ShareHarness.GONE, 1));
        share.deleteTopic(ShareHarness.GONE);
        assertThat(share.shell().shard().size()).isEqualTo(2);
        share.shell().run(share.shell().shard().forgetDeletedTopics());
        assertThat(share.shell().shard().size()).isEqualTo(1);
        assertThat(share.shell().lastRecord().isTombstone()).isTrue();
    }

    @Test
    void aTopicMayGoWhileNobodyCoordinates() {
        share.createTopic(ShareHarness.GONE);
        initialize(new ShareRequests("g", ShareHarness.GONE, 1));
        share.deleteTopic(ShareHarness.GONE);
        share.shell().restart(true);
        assertThat(share.shell().shard().size()).isZero();
    }

    @Test
    void theLogIsNeededFromTheOldestOfTheNewestSnapshots() {
        initialize(p0);
        initialize(p1);
        for (int i = 0; i < 6; i++) {
            write(p0, i);
        }
        // 0: p0, 1: p1, 2 to 4: updates, 5: p0 anew, 6 and 7: updates.
        assertThat(share.advance(INTERVAL_MS - 1)).isEqualTo(-1);
        assertThat(share.advance(1)).isEqualTo(1);
        assertThat(share.shell().logStart()).isEqualTo(1);
    }

    @Test
    void aStateThatDoesNotChangeLetsTheLogGoAllTheSame() {
        initialize(p0);
        initialize(p1);
        share.advance(INTERVAL_MS);
        for (int i = 0; i < 4; i++) {
            write(p0, i);
            share.advance(INTERVAL_MS);
        }
        assertThat(share.shell().logStart()).isGreaterThan(2);
        share.shell().restart(true);
        assertThat(read(p0).stateBatches()).hasSize(1);
        assertThat(read(p1).startOffset()).isZero();
    }

    @Test
    void aShardThatNobodyUsesIsSilent() {
        initialize(p0);
        share.advance(3 * INTERVAL_MS);
        long end = share.shell().logEnd();
        share.advance(100 * INTERVAL_MS);
        assertThat(share.shell().logEnd()).isEqualTo(end);
    }

    @Test
    void aSnapshotThatMayStillBeLostGivesNothingUp() {
        initialize(p0);
        write(p0, 1);
        share.shell().holdCommits();
        for (int i = 2; i < 5; i++) {
            share.ask(ShareStateApi.WRITE, p0.write(0, 0, -1, 1, ShareRequests.batch(i, i, 2, 1)));
        }
        assertThat((int) share.shell().lastRecord().type()).isZero();
        assertThat(share.advance(INTERVAL_MS)).isZero();
        share.shell().commitAll();
        assertThat(share.advance(INTERVAL_MS)).isPositive();
    }

    /// The latest word about each record, and the start offset.
    private static final class Model {
        private final TreeMap<Long, Integer> words = new TreeMap<>();
        private long start;

        Model copy() {
            var copy = new Model();
            copy.words.putAll(words);
            copy.start = start;
            return copy;
        }

        void write(long newStart, StateBatch... batches) {
            start = Math.max(start, newStart);
            for (var batch : batches) {
                for (long offset = batch.firstOffset(); offset <= batch.lastOffset(); offset++) {
                    words.merge(offset, 10 * batch.deliveryCount() + batch.deliveryState(), Math::max);
                }
            }
            words.headMap(start).clear();
        }

        boolean says(ReadShareGroupStateResponseData.PartitionResult answer) {
            var told = new TreeMap<Long, Integer>();
            for (var batch : answer.stateBatches()) {
                for (long offset = batch.firstOffset(); offset <= batch.lastOffset(); offset++) {
                    told.put(offset, 10 * batch.deliveryCount() + batch.deliveryState());
                }
            }
            return answer.startOffset() == start && told.equals(words);
        }
    }

    /// Writes, snapshots, deletions from the log, writes that are lost, and new coordinators at any time.
    @Seeds(count = 60)
    void whatIsReadIsWhatWasWritten(long seed) {
        var random = new SplittableRandom(seed);
        Map<Integer, Model> latest = new HashMap<>();
        Map<Integer, Model> committed = new HashMap<>();
        for (int i = 0; i < 400; i++) {
            int index = random.nextInt(3);
            var requests = new ShareRequests("g", ShareHarness.TOPIC, index);
            var model = latest.get(index);
            switch (random.nextInt(20)) {
                case 0 -> {
                    share.ask(ShareStateApi.DELETE, requests.delete());
                    latest.remove(index);
                }
                case 1 -> {
                    share.ask(ShareStateApi.INITIALIZE, requests.initialize(i, i));
                    var fresh = new Model();
                    fresh.start = i;
                    latest.put(index, fresh);
                }
                case 2 -> share.shell().holdCommits();
                case 3 -> {
                    share.shell().commitAll();
                    assertThat(share.shell().hasUncommitted()).isFalse();
                }
                case 4 -> {
                    boolean kept = random.nextBoolean();
                    share.shell().restart(kept);
                    if (!kept) {
                        latest = copy(committed);
                    }
                }
                case 5 -> {
                    if (share.shell().hasUncommitted()) {
                        share.shell().rejectWrites(Errors.NOT_LEADER_OR_FOLLOWER);
                        latest = copy(committed);
                    }
                }
                case 6 -> share.advance(random.nextInt(2 * INTERVAL_MS));
                case 7, 8 -> {
                    var answer = share.ask(ShareStateApi.READ, requests.read(i));
                    if (answer.isThere()) {
                        assertThat(model == null || model.says(answer.get()))
                                .as("%s of %s", answer.get(), requests)
                                .isTrue();
                        assertThat(ShareStateApi.READ.error(answer.get()))
                                .isEqualTo(model == null ? Errors.INVALID_REQUEST : Errors.NONE);
                    }
                }
                default -> {
                    long first = i + random.nextInt(20);
                    var batch = ShareRequests.batch(
                            first, first + random.nextInt(5), 2 * random.nextInt(3), random.nextInt(1, 4));
                    long start = random.nextInt(4) == 0 ? i : -1;
                    share.ask(ShareStateApi.WRITE, requests.write(i, i, start, 0, batch));
                    if (model != null) {
                        model.write(start, batch);
                    }
                }
            }
            if (!share.shell().hasUncommitted()) {
                committed = copy(latest);
            }
        }
        assertThat(share.shell().logStart()).as("something was deleted").isPositive();
    }

    private static Map<Integer, Model> copy(Map<Integer, Model> models) {
        var copy = new HashMap<Integer, Model>();
        models.forEach((index, model) -> copy.put(index, model.copy()));
        return copy;
    }
}
