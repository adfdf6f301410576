package io.moldau.ops.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.node.NodeProcess;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// `moldau bench compare` with Moldau as its own peer.
@RunsIn({Part.CI, Part.BENCH})
class BenchCompareIT {

    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path folder;

    @Test
    @RunsIn(Part.BENCH)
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
                "P4,read-large",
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
                            it -> it.get("broker").asString() + it.get("round").asInt())
                    .containsExactly("moldau1", "peer1");
            assertThat(cell.get("rounds")).noneMatch(it -> it.has("failure"));
        });
        for (String measure : List.of("/cells/0/measures/2", "/cells/1/measures/1")) {
            JsonNode found = json.at(measure);
            double moldau = found.at("/moldau/median").asDouble();
            double other = found.at("/peer/median").asDouble();
            assertThat(moldau).isPositive();
            assertThat(found.get("ratio").asDouble())
                    .isEqualTo(found.get("better").asString().equals("less") ? other / moldau : moldau / other);
        }
        try (Stream<Path> left = Files.list(folder)) {
            assertThat(left.map(it -> it.getFileName().toString()))
                    .as("the nodes' folders are removed")
                    .noneMatch(it -> it.startsWith("moldau-bench"));
        }
    }

    @Test
    @RunsIn(Part.BENCH)
    void clustersOfBothAreMeasuredWarmAndInTheirFirstMinute() throws Exception {
        List<String> cells = List.of("replicated", "replicated-max", "backlog", "replicated-idle", "replicated-tls");
        String peer = NodeProcess.launcher()
                + " start {settings} --data {dir}/data -o node.id={id} -o process.roles=broker,controller"
                + " -o listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controllerPort}"
                + " -o controller.listener.names=CONTROLLER -o controller.quorum.voters={voters} -o admin.listener=";

        Launch launch = Launch.of(
                folder,
                "",
                900,
                "bench",
                "compare",
                "--quick",
                "--first-minute",
                "--json",
                "--cells",
                String.join(",", cells),
                "--folder",
                folder.toString(),
                "--peer-command",
                peer);

        assertThat(launch.status()).as(launch.error()).isZero();
        JsonNode found = JSON.readTree(launch.out()).get("cells");
        assertThat(found).extracting(it -> it.get("title").asString()).containsExactlyElementsOf(cells);
        assertThat(measuresWithRatio(found.get(0)))
                .contains("acknowledged, p99", "end to end, p50", "first minute with JIT: end to end, p99");
        assertThat(found.at("/0/rounds")).hasSize(2).allMatch(it -> it.has("sustained"));
        assertThat(measuresWithRatio(found.get(1)))
                .as("it finds the cluster of the first cell")
                .contains("throughput")
                .noneMatch(it -> it.startsWith("first minute"));
        assertThat(measuresWithRatio(found.get(2))).contains("acknowledged, p99", "backlog read");
        assertThat(measuresWithRatio(found.get(4))).contains("first minute with JIT: acknowledged, p50");
    }

    private static List<String> measuresWithRatio(JsonNode cell) {
        return StreamSupport.stream(cell.get("measures").spliterator(), false)
                .filter(it -> it.get("ratio").asDouble() > 0)
                .map(it -> it.get("name").asString())
                .toList();
    }

    @Test
    @RunsIn(Part.BENCH)
    void everyCellHasFigures() throws Exception {

        Launch launch = Launch.of(
                folder,
                "",
                1800,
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
                        .as(cell.get("name").asString())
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

    @Test
    void aPathThatCannotBeUsedIsRefusedBeforeAnythingIsMeasured() throws Exception {
        Path missing = folder.resolve("missing");

        Launch out = Launch.of(folder, "", "bench", "compare", "--cells", "P4", "--out", missing + "/result.json");
        Launch data = Launch.of(folder, "", "bench", "compare", "--cells", "P4", "--folder", missing.toString());

        assertThat(out.status()).isEqualTo(1);
        assertThat(out.error())
                .contains("is in a directory that does not exist")
                .doesNotContain("cell 1 of 1");
        assertThat(data.status()).isEqualTo(1);
        assertThat(data.error()).contains("it is not a directory", "--folder").doesNotContain("Exception");
    }
}
