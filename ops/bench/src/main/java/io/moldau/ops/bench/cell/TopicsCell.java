package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.load.Question;
import io.moldau.ops.bench.node.BenchNode;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Target;
import io.moldau.wire.message.MetadataRequestData;
import io.moldau.wire.protocol.ApiKey;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Makes topics on the shared node, asks for all metadata, and deletes them.
record TopicsCell(String name, String description, int topics, int partitions) implements Cell {

    private static final short METADATA = 8;
    private static final int QUESTIONS = 50;

    /// Logs may be made after the topic shows.
    private static final Duration SETTLE = Duration.ofSeconds(2);

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        Target target = stage.shared();
        BenchNode node = target.node();
        int run = 0;
        while (!node.isFirst("topics " + run)) {
            run++;
        }
        String prefix = "m" + run + "-";
        List<String> names =
                IntStream.range(0, topics).mapToObj(i -> prefix + i).toList();
        double[] seconds = new double[2];
        var made = Metered.of(node, () -> {
            long began = stage.clock().nanos();
            target.asker().create(names, partitions, 1, Map.of());
            await(stage, target, prefix, topics);
            seconds[0] = stage.clock().secondsSince(began);
            stage.clock().pause(SETTLE);
            return names;
        });
        var findings = new Findings()
                .put(
                        Measure.less("to make a partition", "cpu-ms"),
                        made.usage(),
                        it -> it.workSeconds() * 1e3 / topics / partitions)
                .put(Measure.more("topics made", "per s"), topics / seconds[0]);
        askForAll(stage, node, findings);
        long began = stage.clock().nanos();
        target.asker().delete(names);
        await(stage, target, prefix, 0);
        return findings.put(
                Measure.more("topics deleted", "per s"), topics / stage.clock().secondsSince(began));
    }

    private static void await(Stage stage, Target target, String prefix, int count) {
        stage.clock()
                .await(
                        count + " topics in the metadata",
                        Duration.ofSeconds(120),
                        () -> target.asker().countLed(prefix) == count);
    }

    private static void askForAll(Stage stage, BenchNode node, Findings findings) throws IOException {
        var all = new MetadataRequestData().setTopics(null).setAllowAutoTopicCreation(false);
        try (var question = Question.open(node.address(), stage.clock(), ApiKey.METADATA, METADATA, all)) {
            long[] nanos = new long[QUESTIONS];
            for (int i = 0; i < nanos.length; i++) {
                nanos[i] = question.askNanos();
            }
            Arrays.sort(nanos);
            findings.put(Measure.less("answer with all metadata, median", "µs"), nanos[nanos.length / 2] / 1e3)
                    .put(Measure.told("its size", "kB"), question.bytes() / 1e3);
        }
    }
}
