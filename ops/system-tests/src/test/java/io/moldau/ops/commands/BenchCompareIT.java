package io.moldau.ops.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.moldau.ops.node.NodeProcess;
import io.moldau.testing.LongForm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `moldau bench compare` with Moldau as its own peer.
class BenchCompareIT {

    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path folder;

    @Test
    @LongForm(shortForm = "whatCannotBeMeasuredIsToldAndTheRestGoesOn")
    void bothGetTheSameLoadAndEveryRoundIsTold() throws Exception {
        Path out = folder.resolve("result.json");
        String peer = NodeProcess.launcher()
                + " start --data {dir}/data -o listeners=PLAINTEXT://127.0.0.1:{port} -o admin.listener=";

        Launch launch = Launch.of(
                folder,
                "",
                "bench",
                "compare",
                "--quick",
                "--seconds",
                "1",
                "--cells",
                "P4,F1",
                "--folder",
                folder.toString(),
                "--out",
                out.toString(),
                "--peer-command",
                peer);

        assertThat(launch.status()).as(launch.error()).isZero();
        assertThat(launch.out().lines().findFirst().orElse("")).matches("cell +measure +unit +Moldau .* peer +ratio");
        JsonNode json = JSON.readTree(Files.readString(out));
        assertThat(json.at("/conditions/processors").asInt()).isPositive();
        assertThat(json.get("cells")).hasSize(2).allSatisfy(cell -> {
            assertThat(cell.get("rounds"))
                    .extracting(
                            it -> it.get("broker").asText() + it.get("round").asInt())
                    .containsExactly("moldau1", "peer1");
            assertThat(cell.get("rounds")).noneMatch(it -> it.has("failure"));
        });
        for (String measure : List.of("/cells/0/measures/2", "/cells/1/measures/1")) {
            JsonNode found = json.at(measure);
            double moldau = found.at("/moldau/median").asDouble();
            double other = found.at("/peer/median").asDouble();
            assertThat(moldau).isPositive();
            assertThat(found.get("ratio").asDouble())
                    .isEqualTo(found.get("better").asText().equals("less") ? other / moldau : moldau / other);
        }
        try (Stream<Path> left = Files.list(folder)) {
            assertThat(left.map(it -> it.getFileName().toString()))
                    .as("the nodes' folders are removed")
                    .noneMatch(it -> it.startsWith("moldau-bench"));
        }
    }

    @Test
    void everyCellHasFigures() throws Exception {
        assumeTrue(Boolean.getBoolean("moldau.long"), "a long run");

        Launch launch = Launch.of(
                folder,
                "",
                1200,
                "bench",
                "compare",
                "--quick",
                "--seconds",
                "1",
                "--json",
                "--folder",
                folder.toString());

        assertThat(launch.status()).as(launch.error()).isZero();
        assertThat(JSON.readTree(launch.out()).get("cells"))
                .allSatisfy(cell -> assertThat(cell.get("measures"))
                        .as(cell.get("name").asText())
                        .isNotEmpty());
    }

    @Test
    void whatCannotBeMeasuredIsToldAndTheRestGoesOn() throws Exception {
        Launch launch = Launch.of(
                folder,
                "",
                "bench",
                "compare",
                "--quick",
                "--seconds",
                "1",
                "--cells",
                "P4",
                "--folder",
                folder.toString(),
                "--peer-command",
                "sh -c 'echo no broker here; exit 3'");

        assertThat(launch.status()).isEqualTo(1);
        assertThat(launch.out())
                .contains("produce-single-records failed with peer: peer exited unexpectedly: no broker here");
        assertThat(launch.out())
                .containsPattern("produce-single-records +processor time +cpu-µs/request +[0-9.]+ +- +-");
    }
}
