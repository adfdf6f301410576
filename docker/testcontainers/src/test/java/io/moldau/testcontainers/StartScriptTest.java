package io.moldau.testcontainers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.util.Map;
import org.junit.jupiter.api.Test;

@RunsIn(Part.VERIFY)
class StartScriptTest {

    @Test
    void aShellPassesEachSettingUnchanged() throws Exception {
        String script = MoldauContainer.startScript(Map.of("broker.rack", "it's $HOME"), "localhost:1234", "node:19092")
                .replace("exec /opt/moldau/bin/container", "printf '%s\\n'");

        Process shell = new ProcessBuilder("sh", "-c", script).start();

        assertThat(new String(shell.getInputStream().readAllBytes(), UTF_8).lines())
                .startsWith("start", "-o", "broker.rack=it's $HOME")
                .containsSequence("-o", "advertised.listeners=OUTSIDE://localhost:1234,INSIDE://node:19092");
        assertThat(shell.waitFor()).isZero();
    }
}
