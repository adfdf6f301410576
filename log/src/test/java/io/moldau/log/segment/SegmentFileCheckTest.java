package io.moldau.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/// The scrubber compares a segment's file with its size while the log appends to it.
class SegmentFileCheckTest {

    private static final Path DIRECTORY = Path.of("/topic-0");

    @Test
    void anAppendDuringTheCheckIsNoTruncation() throws IOException {
        var disk = new SimulatedStorage(new MockTime(), new Random(1));
        disk.createDirectories(DIRECTORY);
        var growing = new AtomicReference<LogSegment>();
        var storage = (LogStorage) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {LogStorage.class}, (_, method, arguments) -> {
                    Object result = method.invoke(disk, arguments);
                    LogSegment appended = growing.get();
                    if (appended != null && method.getName().equals("size")) {
                        appended.write(ByteBuffer.allocate(100));
                        appended.publish(appended.sizeInBytes() + 100);
                    }
                    return result;
                });
        var segment = LogSegment.create(storage, DIRECTORY, 0, 0);
        growing.set(segment);

        assertThat(segment.missingOrChangedFile()).isNull();

        growing.set(null);
        segment.file().truncate(50);
        assertThat(segment.missingOrChangedFile()).contains("is missing or truncated");
    }
}
