package io.moldau.ops.chaos.share;

import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.share.ShareChecker.Kind;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Each kind of violation is planted, beside the nearest history that is allowed.
class ShareCheckerTest {
    private static final Place PLACE = new Place(0, 7);
    private static final int LIMIT = 3;
    private static final int LOCK = 100;

    private final ShareHistory history = new ShareHistory();
    private boolean strict;

    @BeforeEach
    void write() {
        history.written().put(PLACE, "job");
    }

    private void confirmed(int count, long at, AcknowledgeType answer) {
        history.add(new Delivery(PLACE, count, new Interval(at, at + 1), at + 2, answer, at + 3));
    }

    private void held(int count, long at, long until) {
        history.add(new Delivery(PLACE, count, new Interval(at, at + 1), until, null, Delivery.NEVER));
    }

    private void kill(long at) {
        history.kills().add(new Interval(at, at));
    }

    private List<Kind> found(Letter... letters) {
        return new ShareChecker(history, LIMIT, Duration.ofNanos(LOCK), strict)
                .check(List.of(letters)).stream()
                        .map(ShareChecker.Violation::kind)
                        .toList();
    }

    @Test
    void whatIsWrittenIsDeliveredAndNothingElse() {
        assertThat(found()).contains(Kind.NEVER_DELIVERED);
        confirmed(1, 0, ACCEPT);
        assertThat(found()).isEmpty();
        history.written().clear();
        assertThat(found()).containsExactly(Kind.NEVER_WRITTEN);
    }

    @Test
    void noCountIsAboveTheLimit() {
        confirmed(LIMIT, 0, RELEASE);
        confirmed(LIMIT + 1, 10, ACCEPT);
        assertThat(found()).containsExactly(Kind.ABOVE_LIMIT);
    }

    @Test
    void aKillExcusesOneRepeatedCount() {
        held(1, 0, 2);
        confirmed(1, 20, ACCEPT);
        kill(30);
        assertThat(found()).containsExactly(Kind.COUNT_REPEATED);
        kill(5);
        assertThat(found()).isEmpty();
        held(1, 10, 12);
        assertThat(found()).containsExactly(Kind.COUNT_REPEATED);
    }

    @Test
    void aStrictCountIsNeverRepeated() {
        strict = true;
        held(1, 0, 2);
        kill(5);
        confirmed(1, 20, ACCEPT);
        assertThat(found()).containsExactly(Kind.COUNT_REPEATED);
    }

    @Test
    void noKillExcusesAForgottenRelease() {
        confirmed(1, 0, RELEASE);
        kill(5);
        confirmed(1, 10, ACCEPT);
        assertThat(found()).containsExactly(Kind.COUNT_FORGOTTEN);
    }

    @ParameterizedTest
    @EnumSource(names = {"ACCEPT", "REJECT"})
    void noKillExcusesADeliveryAfterTheEnd(AcknowledgeType end) {
        confirmed(1, 0, end);
        kill(5);
        confirmed(2, 10, ACCEPT);
        assertThat(found()).containsExactly(Kind.DELIVERED_AFTER_DONE);
    }

    @Test
    void anAnswerThatWasNotConfirmedPromisesNothing() {
        history.add(new Delivery(PLACE, 1, new Interval(0, 1), 2, ACCEPT, Delivery.NEVER));
        confirmed(2, 10, ACCEPT);
        assertThat(found()).isEmpty();
    }

    @Test
    void aLockLastsItsTime() {
        held(1, 0, 500);
        held(2, LOCK, 500);
        assertThat(found()).doesNotContain(Kind.LOCK_BROKEN);
        confirmed(3, LOCK + 50, ACCEPT);
        assertThat(found()).containsExactly(Kind.LOCK_BROKEN);
    }

    @Test
    void whatIsRejectedHasItsOwnLetter() {
        confirmed(1, 0, REJECT);
        assertThat(found(new Letter(PLACE, 1, true, "job"))).isEmpty();
        assertThat(found()).containsExactly(Kind.DROPPED_WITHOUT_LETTER);
        assertThat(found(new Letter(PLACE, 1, true, "another"))).containsExactly(Kind.WRONG_LETTER);
        assertThat(found(new Letter(PLACE, LIMIT, false, "job"))).containsExactly(Kind.WRONG_LETTER);
    }

    @Test
    void whatIsReleasedDiesAtTheLimitOnly() {
        confirmed(2, 0, RELEASE);
        assertThat(found(new Letter(PLACE, LIMIT, false, "job"))).isEmpty();
        assertThat(found(new Letter(PLACE, 2, false, "job"))).containsExactly(Kind.WRONG_LETTER);
        assertThat(found(new Letter(PLACE, 2, true, "job"))).containsExactly(Kind.WRONG_LETTER);
    }
}
