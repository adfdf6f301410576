package io.moldau.log.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.os.DescriptorBudget;
import io.moldau.common.os.DescriptorBudget.Use;
import io.moldau.common.os.EventLoopThreads;
import io.moldau.log.storage.LogStorage.Access;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OpenFilesTest {

    private static final int SHARE = 16;

    private final DescriptorBudget budget = new DescriptorBudget(SHARE + 4, 0);
    private final List<Runnable> closers = new CopyOnWriteArrayList<>();
    private final OpenFiles files = new OpenFiles(budget, closers::add, Duration.ofMillis(30));
    private final NioLogStorage storage = new NioLogStorage(files);

    @TempDir
    private Path directory;

    private int others;

    private LogFile written(String name, String text) throws IOException {
        LogFile file = storage.openLongLived(directory.resolve(name), Access.CREATE);
        file.admitWrite();
        file.write(bytes(text), 0);
        return file;
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String content(LogFile file) throws IOException {
        var buffer = ByteBuffer.allocate((int) file.size());
        file.read(buffer, 0);
        return new String(buffer.array(), StandardCharsets.UTF_8);
    }

    /// Opens so many other files that every idle one is closed.
    private void crowdOut() throws IOException {
        for (int i = 0; i < 3 * SHARE; i++) {
            storage.openLongLived(directory.resolve("other-" + others++), Access.CREATE);
        }
    }

    private static void onEventLoop(Callable<?> step) {
        EventLoopThreads.marked(() -> {
                    try {
                        step.call();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    } catch (Exception e) {
                        throw new AssertionError(e);
                    }
                })
                .run();
    }

    @Test
    void moreFilesThanDescriptorsKeepTheirContent() throws IOException {
        var all = new ArrayList<LogFile>();
        for (int i = 0; i < 3 * SHARE; i++) {
            all.add(written("f" + i, "text " + i));
            assertThat(budget.used(Use.SEGMENTS)).isLessThanOrEqualTo(SHARE);
        }
        for (int i = 0; i < all.size(); i++) {
            assertThat(content(all.get(i))).isEqualTo("text " + i);
        }
        assertThat(files.reopenedCount()).isPositive();
        for (LogFile file : all) {
            file.close();
        }
        assertThat(budget.used(Use.SEGMENTS)).isZero();
        assertThatThrownBy(() -> content(all.getFirst())).isInstanceOf(DiskException.class);
    }

    @Test
    void aHeldFileKeepsItsChannel() throws IOException {
        LogFile file = written("held", "abc");
        file.hold();
        FileChannel channel = file.channel();
        crowdOut();
        assertThat(channel.isOpen()).isTrue();

        file.releaseHold();
        crowdOut();
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void readersHoldAtMostHalfOfTheShare() throws IOException {
        crowdOut();
        for (int i = 0; i < SHARE / 2; i++) {
            written("f" + i, "").hold();
        }
        LogFile next = written("next", "still writable");

        assertThatThrownBy(next::hold).isInstanceOf(OutOfDescriptorsException.class);
        assertThat(budget.refusals(Use.SEGMENTS)).isOne();
    }

    @Test
    void anFsyncErrorAtClosingFailsEveryLaterFsyncAndWrite() throws IOException {
        var fsyncs = new int[1];
        LogFile file = files.open(
                Files.createDirectory(directory.resolve("t-0")).resolve("failing"),
                Access.CREATE,
                (path, access) -> new FailsFirstFsync(NioLogStorage.openNow(path, access), fsyncs));
        file.write(bytes("abc"), 0);
        crowdOut();
        assertThat(fsyncs[0]).as("fsyncs before closing").isOne();
        assertThat(FailedFsyncs.isMarked(storage, directory)).isTrue();

        assertThatThrownBy(file::force).hasMessageContaining("Input/output error");
        assertThat(content(file)).isEqualTo("abc");
        assertThatThrownBy(file::force).hasMessageContaining("Input/output error");
        assertThatThrownBy(() -> file.write(bytes("d"), 3)).hasMessageContaining("Input/output error");
    }

    @Test
    void anEventLoopIsRefusedInsteadOfWaitingForAnFsync() {
        for (int i = 0; i < SHARE; i++) {
            String name = "f" + i;
            onEventLoop(() -> written(name, "dirty"));
        }
        for (int i = 0; i < SHARE; i++) {
            String name = "refused" + i;
            assertThatThrownBy(() -> onEventLoop(() -> written(name, "x")))
                    .hasCauseInstanceOf(OutOfDescriptorsException.class);
        }
        assertThat(budget.used(Use.SEGMENTS)).isEqualTo(SHARE + 1);

        closers.getFirst().run();
        onEventLoop(() -> written("accepted", "x"));
        assertThat(directory.resolve("accepted")).hasContent("x");
    }

    @Test
    void aClosedFileFollowsRenamesAndNeverReopensItsSuccessor() throws IOException {
        storage.createDirectories(directory.resolve("t-1"));
        storage.createDirectories(directory.resolve("t-10"));
        LogFile old = written("t-1/0.log", "old");
        LogFile cleaned = written("t-1/0.cleaned", "new");
        LogFile sibling = written("t-10/0.log", "ten");
        crowdOut();

        storage.rename(directory.resolve("t-1/0.log"), directory.resolve("t-1/0.deleted"));
        storage.rename(directory.resolve("t-1/0.cleaned"), directory.resolve("t-1/0.log"));
        storage.rename(directory.resolve("t-1"), directory.resolve("t-1-delete"));
        storage.createDirectories(directory.resolve("t-1"));
        written("t-1/0.log", "3rd");

        assertThat(List.of(content(old), content(cleaned), content(sibling))).containsExactly("old", "new", "ten");
    }

    @Test
    void aClosedFileStaysReadableWhenItIsDeletedOrReplaced() throws IOException {
        storage.createDirectories(directory.resolve("tree"));
        LogFile deleted = written("deleted", "one");
        LogFile replaced = written("replaced", "two");
        LogFile inTree = written("tree/file", "three");
        crowdOut();

        storage.delete(directory.resolve("deleted"));
        storage.replace(directory.resolve("replaced"), new byte[3], false);
        storage.deleteTree(directory.resolve("tree"));
        crowdOut();

        assertThat(List.of(content(deleted), content(replaced), content(inTree)))
                .containsExactly("one", "two", "three");
    }

    @Test
    void aFileThatAnotherProcessChangedIsCorrupt() throws IOException {
        LogFile removed = written("removed", "abc");
        LogFile shortened = written("shortened", "abc");
        crowdOut();
        Files.delete(directory.resolve("removed"));
        Files.writeString(directory.resolve("shortened"), "a");

        assertThatThrownBy(() -> content(removed)).isInstanceOf(CorruptLogException.class);
        assertThatThrownBy(() -> content(shortened)).isInstanceOf(CorruptLogException.class);
    }

    @Test
    void whenTheSystemRefusesIdleFilesAreClosedAndThenTheStepFails() throws IOException {
        written("idle", "abc");
        var refusal = new FileSystemException("file", null, "Too many open files");

        assertThat(files.withDescriptor(directory, () -> {
                    if (budget.used(Use.SEGMENTS) > 0) {
                        throw refusal;
                    }
                    return "opened";
                }))
                .isEqualTo("opened");
        assertThatThrownBy(() -> files.withDescriptor(directory, () -> {
                    throw refusal;
                }))
                .isInstanceOf(OutOfDescriptorsException.class)
                .hasMessageContaining("ulimit -n");
    }

    @Test
    void connectionsTakeDescriptorsFromIdleFilesUpToTheirShare() throws IOException {
        crowdOut();
        int accepted = 0;
        while (files.tryAcquireForClient()) {
            accepted++;
        }
        assertThat(accepted).isEqualTo(SHARE * 3 / 4);
        assertThat(budget.used(Use.SEGMENTS)).isEqualTo(SHARE / 4);
    }

    @Test
    void readersSeeTheirOwnFileWhileFilesAreSwappedAndClosed() throws Exception {
        var all = new ArrayList<LogFile>();
        for (int i = 0; i < 2 * SHARE; i++) {
            all.add(written("f" + i, "%03d".formatted(i)));
        }
        try (var threads = Executors.newFixedThreadPool(3)) {
            var readers = new ArrayList<Future<?>>();
            for (int stride : new int[] {1, 3, 7}) {
                readers.add(threads.submit(() -> {
                    for (int n = 0; n < 3000; n++) {
                        int i = n * stride % all.size();
                        assertThat(content(all.get(i))).isEqualTo("%03d".formatted(i));
                    }
                    return null;
                }));
            }
            for (int n = 0; !readers.stream().allMatch(Future::isDone); n++) {
                Path one = directory.resolve("f" + n % all.size());
                Path other = directory.resolve("f" + (n + 5) % all.size());
                storage.rename(one, directory.resolve("swap"));
                storage.rename(other, one);
                storage.rename(directory.resolve("swap"), other);
            }
            for (Future<?> reader : readers) {
                reader.get();
            }
        }
    }

    /// Reports a failed write-back once, as Linux does.
    @SuppressWarnings("ArrayRecordComponent")
    private record FailsFirstFsync(LogFile file, int[] fsyncs) implements LogFile {
        @Override
        public void force() throws IOException {
            if (fsyncs[0]++ == 0) {
                throw new DiskException(path(), "fdatasync", new IOException("Input/output error"));
            }
        }

        @Override
        public Path path() {
            return file.path();
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return file.read(target, position);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            file.write(source, position);
        }

        @Override
        public void truncate(long size) throws IOException {
            file.truncate(size);
        }

        @Override
        public FileChannel channel() {
            return file.channel();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
