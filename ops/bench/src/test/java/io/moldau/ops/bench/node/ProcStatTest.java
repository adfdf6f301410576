package io.moldau.ops.bench.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class ProcStatTest {

    @Test
    void timesOfAProcessAndItsChildrenWhateverItsName() {
        var stat = ProcStat.parse("4711 (a (b) c) S 1 4711 4711 0 -1 4194560 19 0 0 0 120 30 7 5 20 0 13 0 1 2 3 4");

        assertThat(stat).isEqualTo(new ProcStat("a (b) c", 150, 12));
        assertThat(stat.compiles()).isFalse();
    }

    @Test
    void compilerThreads() {
        assertThat(new ProcStat("C2 CompilerThre", 1, 0).compiles()).isTrue();
        assertThat(new ProcStat("C1 CompilerThre", 1, 0).compiles()).isTrue();
        assertThat(new ProcStat("GC Thread#0", 1, 0).compiles()).isFalse();
    }

    @Test
    void switchesAndMemory() {
        String status = """
                Name:\tjava
                VmRSS:\t  2048 kB
                voluntary_ctxt_switches:\t40
                nonvoluntary_ctxt_switches:\t2
                """;

        assertThat(ProcStat.switches(status)).isEqualTo(42);
        assertThat(ProcStat.residentBytes(status)).isEqualTo(2 << 20);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void whatThisProcessUsesOnlyGrows() {
        var meter = new UsageMeter(ProcessHandle.current());
        Usage first = meter.read().orElseThrow();
        Optional<Usage> second = meter.read();

        assertThat(first.cpuSeconds()).isPositive();
        assertThat(first.compilerSeconds()).isLessThan(first.cpuSeconds());
        assertThat(first.residentBytes()).isGreaterThan(10 << 20);
        assertThat(first.threads()).isGreaterThan(5);
        assertThat(second).hasValueSatisfying(now -> {
            assertThat(now.since(first).cpuSeconds()).isNotNegative();
            assertThat(now.since(first).switches()).isNotNegative();
        });
    }
}
