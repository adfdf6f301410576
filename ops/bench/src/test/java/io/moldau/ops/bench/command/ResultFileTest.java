package io.moldau.ops.bench.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.ops.bench.Report;
import io.moldau.ops.cli.ToolException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResultFileTest {

    @TempDir
    private Path directory;

    private final List<String> notes = new ArrayList<>();

    @Test
    void aRunThatIsStoppedInItsFirstRoundKeepsTheEarlierResult() throws IOException {
        Path path = Files.writeString(directory.resolve("result.json"), "earlier");
        var file = new ResultFile(path, notes::add);
        var empty = new Report(Map.of(), List.of("Moldau"), List.of(), List.of());

        file.saveSoFar(empty);
        file.saveFinal(empty);

        assertThat(path).hasContent("earlier");
        assertThat(notes).singleElement().asString().contains("is not written");
    }

    @Test
    void aDirectoryIsRefused() {
        assertThatThrownBy(() -> new ResultFile(directory, notes::add))
                .isInstanceOf(ToolException.class)
                .hasMessageContaining("is a directory");
    }
}
