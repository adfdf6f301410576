package io.moldau.ops.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NewerDirectoriesTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "log dump DATA/t-0",
                "log dump DATA/t-0/00000000000000000000.log",
                "metadata dump DATA",
                "metadata accept DATA --confirm",
                "quorum found --data DATA",
                "quorum resume --data DATA"
            })
    void anOfflineCommandRefusesAndCreatesNoFile(String command, @TempDir Path data) throws IOException {
        Files.writeString(data.resolve("meta.properties"), "version=01\nmoldau.version=999\n");
        Files.createFile(Files.createDirectory(data.resolve("t-0")).resolve("00000000000000000000.log"));
        var typed = new Typed(new FakeCluster());

        assertThat(typed.run(command.replace("DATA", data.toString()))).isEqualTo(Tool.REFUSED);

        assertThat(typed.error()).contains("newer release", "moldau.version 999");
        assertThat(data.toFile().list()).containsExactlyInAnyOrder("meta.properties", "t-0");
    }
}
