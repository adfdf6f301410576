package io.moldau.ops.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AddressSharesTest {

    @Test
    void anAddressOverItsShareLeavesOthersTheirs() {
        var shares = new AddressShares(2);
        assertThat(shares.tryEnter("a")).isTrue();
        assertThat(shares.tryEnter("a")).isTrue();
        assertThat(shares.tryEnter("a")).isFalse();
        assertThat(shares.tryEnter("b")).isTrue();

        shares.leave("a");
        assertThat(shares.tryEnter("a")).isTrue();
    }
}
