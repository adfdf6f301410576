package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CopyBudgetTest {

    @Test
    void copiesTogetherTakeHalfOfTheFreeSpace() {
        var budget = new CopyBudget(100);
        budget.add(20);

        assertThat(budget.admit(20)).isTrue();
        assertThat(budget.admit(11)).isFalse();
        assertThat(budget.admit(10)).isTrue();
    }

    @Test
    void oneCopyOfAnySizeMayBegin() {
        var budget = new CopyBudget(0);

        assertThat(budget.admit(1_000)).isTrue();
        assertThat(budget.admit(1)).isFalse();
    }
}
