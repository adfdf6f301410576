package io.moldau.ops.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

class JsonLineTest {

    @Test
    void pairsBecomeFields() {
        assertThat(new JsonLine().of(0, Level.INFO, "a.B", "Left group=\"é\\\" x=1\n\" isr=[1, 2] epoch=3", null))
                .isEqualTo("""
                        {"time":"1970-01-01T00:00:00.000Z","level":"INFO","logger":"a.B",\
                        "message":"Left group=\\"\\u00e9\\\\\\" x=1\\n\\" isr=[1, 2] epoch=3",\
                        "fields":{"group":"\\u00e9\\" x=1\\n","isr":"[1, 2]","epoch":"3"}}""");
    }

    @Test
    void aStackTraceStaysInItsLine() {
        assertThat(new JsonLine().of(0, Level.ERROR, "a.B", "Failed", new IllegalStateException("why")))
                .hasLineCount(1)
                .contains("\"exception\":\"java.lang.IllegalStateException: why\\n\\tat ");
    }

    @Test
    void optionsComeFromVariablesAndProperties() {
        var properties = new Properties();
        properties.setProperty("moldau.log.level.io.netty", "loud");

        var options = LogOptions.of(Map.of("MOLDAU_LOG_FORMAT", "JSON", "MOLDAU_LOG_LEVEL", "WARN"), properties);

        assertThat(options.json()).isTrue();
        assertThat(options.valid()).containsEntry("level", "WARN").doesNotContainKey("level.io.netty");
        assertThat(options.errors()).singleElement().asString().contains("-Dmoldau.log.level.io.netty", "debug");
    }
}
