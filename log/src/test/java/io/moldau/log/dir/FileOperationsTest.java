package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.recovery.PartitionMetadataFile;
import io.moldau.log.storage.LogFile;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// How many calls to the file system the work for each partition takes.
@StagesFaults
class FileOperationsTest {

    private static final Path DIRECTORY = Path.of("/logs");
    private static final Uuid TOPIC_ID = new Uuid(1, 2);

    private final MockTime time = new MockTime();
    private final SimulatedStorage simulated = new SimulatedStorage(time, new Random(3));
    private final List<String> calls = new ArrayList<>();

    private <T> T recorded(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
                    calls.add(method.getName());
                    try {
                        Object result = method.invoke(target, arguments);
                        return result instanceof LogFile file ? recorded(LogFile.class, file) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    private LogDirs open() throws IOException {
        return LogDirs.open(
                List.of(DIRECTORY),
                recorded(LogStorage.class, simulated),
                time,
                LogDirsConfig.defaults(new Random(1)),
                LogMetrics.NONE);
    }

    private static PartitionLog log(LogDirs dirs, int partition) {
        return dirs.getOrCreate(
                new TopicIdPartition(TOPIC_ID, new TopicPartition("topic", partition)), LogConfig.DEFAULTS);
    }

    private void append(PartitionLog log) {
        var batch = new BatchBuilder()
                .append(time.milliseconds(), null, new byte[10])
                .build();
        log.appendAsLeader(batch, 1, AppendOrigin.CLIENT, time.milliseconds());
    }

    @Test
    void theFirstAppendCreatesADirectoryAndTwoFilesAndNothingElse() throws IOException {
        try (var dirs = open()) {
            PartitionLog log = log(dirs, 0);
            calls.clear();

            append(log);

            assertThat(calls)
                    .containsOnlyOnce("createDirectories", "open", "openLongLived")
                    .doesNotContain("replace", "rename", "delete", "force", "syncDirectory");
        }
    }

    @Test
    void aKillBeforeTheTopicIdIsWrittenLeavesAUsableLog() throws IOException {
        for (int step = 1; step <= 6; step++) {
            var dirs = open();
            PartitionLog log = log(dirs, step);
            simulated.crashAt(step);
            var _ = catchThrowable(() -> append(log));
            simulated.killProcess();

            try (var again = open()) {
                append(log(again, step));
                assertThat(PartitionMetadataFile.read(simulated, log.directory()))
                        .isEqualTo(TOPIC_ID);
            }
        }
    }

    @Test
    void aCheckpointOfManyLogsTakesFewWritesAndSurvivesAKill() throws IOException {
        var dirs = open();
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < 300; i++) {
                append(log(dirs, i));
                log(dirs, i).setHighWatermark(round + 1);
            }
            calls.clear();
            dirs.saveChanged();
        }
        assertThat(calls).filteredOn("write"::equals).hasSizeBetween(1, 5);

        simulated.killProcess();
        try (var again = open()) {
            assertThat(again.logs()).hasSize(300).allMatch(log -> log.highWatermark() == 2);
        }
    }
}
