package io.moldau.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.OutOfDescriptorsException;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

@StagesFaults
class UnsavedEntriesTest {
    private static final Path DIRECTORY = Path.of("/data");
    private static final Path OFFSETS = DIRECTORY.resolve("00000000000000000000.index");

    private final SimulatedStorage storage = new SimulatedStorage(new MockTime(), new Random(1));

    @Test
    void aFullDiskMakesTheIndexSparser() throws IOException {
        storage.createDirectories(DIRECTORY);
        var segment = LogSegment.create(storage, DIRECTORY, 0, 0);
        storage.capacity(100);
        checkShortage(segment, () -> storage.capacity(1 << 30));
    }

    @Test
    void aLackOfDescriptorsMakesTheIndexSparser() throws IOException {
        storage.createDirectories(DIRECTORY);
        var refusing = new AtomicBoolean();
        var limited = (LogStorage) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {LogStorage.class}, (_, method, arguments) -> {
                    if (refusing.get() && method.getName().equals("open")) {
                        throw new OutOfDescriptorsException(OFFSETS, null);
                    }
                    return method.invoke(storage, arguments);
                });
        var segment = LogSegment.create(limited, DIRECTORY, 0, 0);
        refusing.set(true);
        checkShortage(segment, () -> refusing.set(false));
    }

    private void checkShortage(LogSegment segment, Runnable endShortage) throws IOException {
        enter(segment, 0, 10_000);
        assertThat(segment.offsetIndexSizeInBytes()).isEqualTo(4_096 * 8);
        endShortage.run();
        enter(segment, 10_000, 13_000);
        assertThat(storage.size(OFFSETS)).isGreaterThan(5_000 * 8L);
    }

    private static void enter(LogSegment segment, int from, int to) throws IOException {
        for (int i = from; i < to; i++) {
            segment.index(i, i, i, i * 70, 70, 0);
            segment.limitUnsavedEntries();
        }
    }
}
