package io.moldau.broker.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.request.AccessEvents.Attempt;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;
import org.junit.jupiter.api.Test;

class RepeatedDenialsTest {

    private final RepeatedDenials denials = new RepeatedDenials(1_000);

    private static Attempt on(String topic) {
        return new Attempt("User:eve", "10.0.0.1", "OUT", "FETCH", AclOperation.READ, ResourceType.TOPIC, topic);
    }

    @Test
    void theFirstIsToldAtOnceAndTheOthersAsANumber() {
        assertThat(denials.waitMs(0)).isEqualTo(-1);
        assertThat(denials.isNew(on("a"), 0)).isTrue();
        assertThat(denials.isNew(on("a"), 10)).isFalse();
        assertThat(denials.isNew(on("b"), 20)).isTrue();
        assertThat(denials.isNew(on("a"), 30)).isFalse();
        assertThat(denials.due(999)).isEmpty();
        assertThat(denials.waitMs(999)).isEqualTo(1);
        assertThat(denials.due(1_000)).containsExactly(new RepeatedDenials.Repeated(on("a"), 0, 2));
        assertThat(denials.isNew(on("a"), 1_001)).isTrue();
        assertThat(denials.due(1_020)).as("b, which came once").isEmpty();
    }

    @Test
    void whoAsksForEverNewThingsFillsNoMemory() {
        for (int i = 0; i < 3 * RepeatedDenials.MAX_KINDS; i++) {
            assertThat(denials.isNew(on("t" + i), 0)).isTrue();
        }
        assertThat(denials.isNew(on("t0"), 0)).isFalse();
        assertThat(denials.isNew(on("t" + RepeatedDenials.MAX_KINDS), 0)).isTrue();
    }
}
