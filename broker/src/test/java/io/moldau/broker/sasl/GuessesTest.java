package io.moldau.broker.sasl;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class GuessesTest {

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long MILLISECOND = TimeUnit.MILLISECONDS.toNanos(1);

    private long now = -3 * SECOND;
    private final Guesses guesses = new Guesses(new Random(1), now);

    /// How many guesses are judged within a time if somebody tries every millisecond.
    private int judged(String user, String address, long nanos) {
        int judged = 0;
        for (long end = now + nanos; now < end; now += MILLISECOND) {
            if (guesses.waitNanos(user, address, now) == 0) {
                guesses.wrong(user, address, now);
                judged++;
            }
        }
        return judged;
    }

    @Test
    void tenASecondAreJudgedForAnAddress() {
        assertThat(judged("alice", "a", SECOND)).isEqualTo(10);
        assertThat(judged("bob", "a", 10 * SECOND)).isEqualTo(100);
    }

    @Test
    void tenASecondAreJudgedForAUser() {
        int judged = 0;
        for (int i = 0; i < 100; i++) {
            judged += judged("alice", "address" + i, 100 * MILLISECOND);
        }
        assertThat(judged).isEqualTo(100);
    }

    @Test
    void rightPasswordsCostNothing() {
        for (int i = 0; i < 1000; i++) {
            assertThat(guesses.waitNanos("alice", "a", now)).isZero();
            guesses.right("alice", "a", now);
        }
    }

    @Test
    void whoWasThereBeforeIsNotLockedOutByStrangers() {
        guesses.right("alice", "home", now);
        for (int i = 0; i < 50; i++) {
            guesses.wrong("alice", "stranger" + i, now);
        }
        assertThat(guesses.waitNanos("alice", "elsewhere", now)).isGreaterThan(4 * SECOND);
        assertThat(guesses.waitNanos("alice", "home", now)).isZero();
        // And does not guess faster for that.
        assertThat(judged("alice", "home", SECOND)).isEqualTo(10);
    }
}
