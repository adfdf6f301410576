package io.moldau.ops.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.MoldauVersion;
import io.moldau.metadata.controller.op.UpgradeBlocker;
import io.moldau.metadata.image.VersionRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class UpgradeCommandTest {

    private static final int LATEST = MoldauVersion.LATEST.level();
    private static final VersionRange OLD = new VersionRange((short) 0, (short) 0);
    private static final VersionRange NEW = new VersionRange((short) 0, (short) LATEST);

    private final List<Versions.Node> nodes = new ArrayList<>(List.of(new Versions.Node(1, true, true, NEW)));
    private Optional<String> refusal = Optional.empty();
    private int finalized;

    private final Typed typed = new Typed(new FakeCluster() {
        @Override
        public Versions versions() {
            return new Versions() {
                @Override
                public Survey survey() {
                    return new Survey(finalized, nodes);
                }

                @Override
                public Optional<String> refusalOf(int level) {
                    return refusal;
                }

                @Override
                public void finalizeLevel(int level) {
                    finalized = level;
                }
            };
        }
    });

    @Test
    void finalizesOnceWhenNobodyBlocks() {
        assertThat(typed.run("upgrade status")).isZero();
        assertThat(typed.out()).contains("moldau.version: 0", "'moldau upgrade finalize' raises the level");
        assertThat(typed.run("upgrade finalize")).isZero();
        assertThat(finalized).isEqualTo(LATEST);
        assertThat(typed.run("upgrade finalize")).isZero();
        assertThat(typed.out()).contains("is finalized.", "was finalized already.");
    }

    @Test
    void namesWhomTheControllerNames() {
        nodes.add(new Versions.Node(2, true, false, null));
        nodes.add(new Versions.Node(3, false, true, null));
        refusal = Optional.of("These nodes block it:\n" + new UpgradeBlocker(false, 2, "is down", "Start it."));
        assertThat(typed.run("upgrade status")).isZero();
        assertThat(typed.out())
                .containsPattern("2 +broker +- +blocks")
                .containsPattern("3 +controller +- +ready")
                .contains("Broker 2 is down. Start it.");
        assertThat(typed.run("upgrade status --json")).isZero();
        assertThat(typed.out()).contains("\"canFinalize\": false", "\"remedy\": \"Start it.\"");
        assertThat(typed.run("upgrade finalize")).isEqualTo(1);
        assertThat(typed.error()).contains("these nodes block it: 2.");
        assertThat(finalized).isZero();
    }

    @Test
    void anOlderControllerNamesOneNodeAndTheOthersAreAsked() {
        nodes.add(new Versions.Node(2, true, true, OLD));
        nodes.add(new Versions.Node(3, true, true, OLD));
        nodes.add(new Versions.Node(4, false, true, null));
        refusal = Optional.of(
                "Feature moldau.version cannot go to level 1. Controller 2 runs a release without this feature.");
        assertThat(typed.run("upgrade status")).isZero();
        assertThat(typed.out())
                .contains("Broker 2 runs a release", "Broker 3 runs a release", "Further nodes may block")
                .containsPattern("4 +controller +- +unknown");
    }

    @Test
    void aRolledBackNodeBlocksEvenIfItsRegistrationConvincesTheController() {
        nodes.add(new Versions.Node(2, true, true, OLD));
        assertThat(typed.run("upgrade finalize")).isEqualTo(1);
        assertThat(finalized).isZero();
    }

    @Test
    void withoutTheControllersCheckNothingIsClaimed() {
        refusal = Optional.of("It takes ALTER on the cluster.");
        assertThat(typed.run("upgrade status")).isZero();
        assertThat(typed.out())
                .contains("No node is known to block", "It takes ALTER")
                .doesNotContain("All nodes support");
    }
}
