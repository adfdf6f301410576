package io.moldau.ops.parity.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.clients.ClientScript;
import io.moldau.ops.parity.Cluster;
import io.moldau.ops.parity.Observations;
import io.moldau.ops.parity.Script;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.GroupState;

/// Asks `parity/libraries.txt` through one client library.
public final class LibraryScript implements Script {

    private static final Path LIST = Path.of("src/test/resources/parity/libraries.txt");

    private final String name;
    private final Optional<Supplier<ClientScript>> process;

    /// @param process empty for the Java client, which runs here
    private LibraryScript(String name, Optional<Supplier<ClientScript>> process) {
        this.name = name;
        this.process = process;
    }

    public static List<Script> all() {
        return List.of(
                new LibraryScript("java", Optional.empty()),
                inProcess("librdkafka", () -> ClientScript.currentPython("confluent_parity.py")),
                inProcess("kafka-python", () -> ClientScript.python("kafka", "kafka_python_parity.py")),
                inProcess("kafkajs", () -> ClientScript.node("kafkajs_parity.cjs")),
                inProcess("platformatic", () -> ClientScript.node("platformatic_parity.cjs")));
    }

    private static Script inProcess(String name, Supplier<ClientScript> script) {
        return new LibraryScript(name, Optional.of(script));
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void checkInstalled() {
        process.ifPresent(script -> assertThat(script.get().command()).isNotEmpty());
    }

    @Override
    public void run(Cluster cluster, Observations seen) throws Exception {
        var transcript = new Transcript(seen);
        try (var barrier = new Barrier(cluster.bootstrap());
                Driver driver = process.isEmpty()
                        ? new JavaDriver(cluster)
                        : new ProcessDriver(process.get().get(), cluster)) {
            barrier.awaitCoordinators();
            var unused = new HashSet<>(driver.operations());
            for (String paragraph : Files.readString(LIST).split("\n\n", -1)) {
                List<Step> steps = Step.parse(paragraph);
                if (!steps.stream().map(Step::operation).allMatch(driver.operations()::contains)) {
                    assertThat(process)
                            .as("the Java client has every operation of %s", steps)
                            .isPresent();
                    continue;
                }
                for (Step step : steps) {
                    unused.remove(step.operation());
                    String line = step.text().replace("@", name + "-").replace(" N ", " " + cluster.size() + " ");
                    String answer = driver.ask(line);
                    boolean succeeded = answer.startsWith("ok");
                    transcript.add(step, succeeded, List.of(answer.split("\t")));
                    if (succeeded) {
                        settle(barrier, line.split(" "));
                    }
                }
            }
            assertThat(unused).as("operations that no paragraph has used").isEmpty();
        }
        transcript.checkOutcomes();
    }

    private static void settle(Barrier barrier, String[] words) throws Exception {
        switch (words[0]) {
            case "createTopic",
                    "addPartitions",
                    "deleteTopic",
                    "setConfig",
                    "createAcl",
                    "deleteAcls",
                    "setGroupConfig",
                    "setQuota",
                    "setPassword",
                    "deletePassword" -> barrier.awaitMetadata();
            case "end" -> barrier.awaitTransactions();
            case "leave", "leaveShare" -> barrier.awaitGroup(words[1], GroupState.EMPTY);
            default -> {}
        }
    }
}
