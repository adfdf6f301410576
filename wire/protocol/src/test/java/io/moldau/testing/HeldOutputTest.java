package io.moldau.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class HeldOutputTest {

    @Test
    void onlyATestThatFailsShowsItsLog() {
        assertThat(shown(false, 1)).isEmpty();
        assertThat(shown(true, 1)).contains("What a test logged before it failed", "line 0");
    }

    @Test
    void itIsTheEndThatIsKept() {
        String shown = shown(true, 300_000);
        assertThat(shown).contains("line 299999").doesNotContain("line 0\n");
        assertThat(shown.length()).isBetween(1 << 19, 1 << 21);
    }

    private static String shown(boolean failed, int lines) {
        PrintStream before = System.err;
        var real = new ByteArrayOutputStream();
        System.setErr(new PrintStream(real, true, StandardCharsets.UTF_8));
        try {
            HeldOutput.Held held = HeldOutput.Held.begin();
            for (int i = 0; i < lines; i++) {
                System.err.println("line " + i);
            }
            held.end("a test", failed);
        } finally {
            System.setErr(before);
        }
        return real.toString(StandardCharsets.UTF_8);
    }
}
