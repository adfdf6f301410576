package io.moldau.broker.coordinator.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.TestMetadata;
import io.moldau.broker.peer.BrokerRequests;
import io.moldau.common.ApiError;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.time.HashedWheelTimer;
import io.moldau.testing.MockTime;
import io.moldau.wire.message.ReadShareGroupStateRequestData;
import io.moldau.wire.message.ReadShareGroupStateResponseData;
import io.moldau.wire.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Who is asked for the state of share groups, what goes together, and when somebody is asked again.
class CoordinatedShareStateTest {

    private static final int PATIENCE_MS = 30_000;

    private record Open(
            int broker,
            ReadShareGroupStateRequestData request,
            CompletableFuture<ReadShareGroupStateResponseData> answer) {}

    private final class Brokers implements BrokerRequests {
        private final List<Open> open = new ArrayList<>();
        private boolean respondsAtOnce;

        @Override
        public <R extends Message> CompletableFuture<R> send(
                int brokerId, short apiVersion, Message request, Class<R> response, long timeoutMs) {
            var answer = new CompletableFuture<ReadShareGroupStateResponseData>();
            open.add(new Open(brokerId, (ReadShareGroupStateRequestData) request, answer));
            if (respondsAtOnce) {
                answer(take(), Errors.NONE);
            }
            return answer.thenApply(response::cast);
        }

        Open take() {
            return open.removeFirst();
        }
    }

    private final TestMetadata metadata = new TestMetadata()
            .broker(1, false, "PLAINTEXT")
            .broker(2, false, "PLAINTEXT")
            .topic("t", 3)
            .publish();
    private final MockTime time = new MockTime();
    private final HashedWheelTimer timer = new HashedWheelTimer(time.nanoseconds(), () -> {});
    private final Brokers brokers = new Brokers();
    private int created;
    private boolean creatable = true;
    private final CoordinatedShareState state = new CoordinatedShareState(new CoordinatedShareState.Services(
            brokers, metadata.cache()::image, this::create, time, timer, Runnable::run, 10_000, PATIENCE_MS));

    private CompletableFuture<?> create(long deadlineNanos) {
        created++;
        if (creatable) {
            stateTopic(1);
        }
        return CompletableFuture.completedFuture(ApiError.NONE);
    }

    /// One partition, so that one broker has all of it.
    private void stateTopic(int leader) {
        if (metadata.cache().image().topics().topic(ShareStateTopic.NAME) == null) {
            metadata.topic(ShareStateTopic.NAME);
        }
        metadata.partition(ShareStateTopic.NAME, 0, leader, List.of(1, 2), List.of(1, 2))
                .publish();
    }

    private void advance(long ms) {
        for (long i = 0; i < ms; i += 10) {
            time.advanceMillis(10);
            timer.advanceTo(time.nanoseconds());
        }
    }

    private static ReadShareGroupStateRequestData read(String group, int... partitions) {
        var rows = new ArrayList<ShareStateApi.Row<ReadShareGroupStateRequestData.PartitionData>>();
        for (int partition : partitions) {
            rows.add(new ShareStateApi.Row<>(
                    TestMetadata.id("t"),
                    partition,
                    new ReadShareGroupStateRequestData.PartitionData().setPartition(partition)));
        }
        return ShareStateApi.READ.ask(group, rows);
    }

    private static void answer(Open open, Errors error) {
        open.answer().complete(ShareStateApi.READ.refused(open.request(), ApiError.of(error)));
    }

    private static List<Errors> errors(CompletableFuture<ReadShareGroupStateResponseData> answer) {
        return ShareStateApi.READ.answers(answer.getNow(new ReadShareGroupStateResponseData())).stream()
                .map(row -> ShareStateApi.READ.error(row.data()))
                .toList();
    }

    private static List<Integer> partitions(Open open) {
        return ShareStateApi.READ.questions(open.request()).stream()
                .map(ShareStateApi.Row::partition)
                .toList();
    }

    @Test
    void theFirstQuestionCreatesTheTopic() {
        var answer = state.read(read("g", 0, 1));
        assertThat(created).isPositive();
        var open = brokers.take();
        assertThat(open.broker()).isEqualTo(1);
        answer(open, Errors.NONE);
        answer(brokers.take(), Errors.NONE);
        assertThat(errors(answer)).containsExactly(Errors.NONE, Errors.NONE);
    }

    @Test
    void aTopicThatCannotBeCreatedIsNoCoordinator() {
        creatable = false;
        var answer = state.read(read("g", 0));
        advance(PATIENCE_MS / 2);
        assertThat(answer).isNotDone();
        advance(PATIENCE_MS);
        assertThat(errors(answer)).containsExactly(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(created).isBetween(20, 100);
    }

    @Test
    void whatIsAskedMeanwhileGoesTogetherAndNamesAPartitionOnce() {
        stateTopic(2);
        var first = state.read(read("g", 0));
        var second = state.read(read("g", 1, 2));
        var third = state.read(read("g", 1));
        var other = state.read(read("h", 0));
        assertThat(brokers.open).hasSize(2);
        assertThat(state.open()).isEqualTo(5);
        var open = brokers.take();
        answer(brokers.take(), Errors.NONE);
        assertThat(errors(other)).containsExactly(Errors.NONE);
        answer(open, Errors.NONE);
        assertThat(errors(first)).containsExactly(Errors.NONE);
        open = brokers.take();
        assertThat(partitions(open)).containsExactly(1, 2);
        answer(open, Errors.FENCED_LEADER_EPOCH);
        assertThat(errors(second)).containsExactly(Errors.FENCED_LEADER_EPOCH, Errors.FENCED_LEADER_EPOCH);
        assertThat(third).isNotDone();
        open = brokers.take();
        assertThat(partitions(open)).containsExactly(1);
        answer(open, Errors.NONE);
        assertThat(errors(third)).containsExactly(Errors.NONE);
    }

    @ParameterizedTest
    @EnumSource(
            value = Errors.class,
            names = {
                "NOT_COORDINATOR",
                "COORDINATOR_LOAD_IN_PROGRESS",
                "COORDINATOR_NOT_AVAILABLE",
                "UNKNOWN_TOPIC_OR_PARTITION",
                "NETWORK_EXCEPTION"
            })
    void whoeverIsTheCoordinatorThenIsAskedAgain(Errors error) {
        stateTopic(1);
        var answer = state.read(read("g", 0));
        if (error == Errors.NETWORK_EXCEPTION) {
            brokers.take().answer().completeExceptionally(new ApiException(error, "broken"));
        } else {
            answer(brokers.take(), error);
        }
        assertThat(brokers.open).isEmpty();
        stateTopic(2);
        advance(20);
        var open = brokers.take();
        assertThat(open.broker()).isEqualTo(2);
        answer(open, Errors.NONE);
        assertThat(errors(answer)).containsExactly(Errors.NONE);
    }

    @Test
    void aTopicThatThisNodeDoesNotKnowEitherIsUnknown() {
        stateTopic(1);
        var answer = state.read(read("g", 7));
        answer(brokers.take(), Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(errors(answer)).containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void theWaitForACoordinatorHasAnEnd() {
        stateTopic(1);
        var answer = state.read(read("g", 0));
        int asked = 0;
        while (!answer.isDone()) {
            while (!brokers.open.isEmpty()) {
                asked++;
                answer(brokers.take(), Errors.NOT_COORDINATOR);
            }
            advance(10);
        }
        assertThat(errors(answer)).containsExactly(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(asked).isBetween(20, 100);
    }

    @Test
    void aNodeThatStopsAnswersWhoWaits() {
        stateTopic(1);
        var waiting = state.read(read("g", 0));
        answer(brokers.take(), Errors.NOT_COORDINATOR);
        var open = state.read(read("g", 1));
        state.close();
        brokers.take().answer().completeExceptionally(new ApiException(Errors.BROKER_NOT_AVAILABLE, "closed"));
        advance(20);
        assertThat(errors(waiting)).containsExactly(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(errors(open)).containsExactly(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(state.open()).isZero();
    }

    @Test
    void manyRepeatsOfOnePartitionDoNotExhaustTheStack() {
        stateTopic(1);
        var answer = state.read(read("g", new int[20_000]));
        brokers.respondsAtOnce = true;
        answer(brokers.take(), Errors.NONE);
        assertThat(errors(answer)).hasSize(20_000).containsOnly(Errors.NONE);
    }

    @Test
    void aKeyIsPlacedByTheHashOfItsText() {
        for (String group : List.of("", "g", "\u8a9e:x", "g".repeat(30_000))) {
            var key = new SharePartitionKey(group, TestMetadata.id("t"), 17);
            assertThat(key.statePartition(9973))
                    .isEqualTo(Math.abs(key.toString().hashCode() % 9973));
        }
    }
}
