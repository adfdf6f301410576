package io.moldau.ops.bench.node;

import io.moldau.ops.bench.load.BenchFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;

/// Brings the operating system's page cache into a known state. Needs no rights.
public final class PageCache {

    private static final int BLOCK_BYTES = 16 << 10;

    private PageCache() {}

    /// Fills so much of the cache and frees it again. The host of a virtual machine may take free memory back, and
    /// whoever touches it next pays several times the cost of a write. That must not be one broker or the other, by
    /// chance.
    ///
    /// @param folder gets a file for the moment
    public static void touch(Path folder, long bytes) throws IOException {
        ByteBuffer block = ByteBuffer.allocateDirect(BLOCK_BYTES);
        try (var file = FileChannel.open(
                folder.resolve("touched"),
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)) {
            for (long written = 0; written < bytes; ) {
                written += file.write(block.clear());
            }
        }
    }

    /// Writes all dirty pages to the disk. The kernel would otherwise write one broker's records while the other broker
    /// is measured.
    public static void writeBack() throws IOException, InterruptedException {
        if (new ProcessBuilder("sync").start().waitFor() != 0) {
            throw new BenchFailure("the command sync failed");
        }
    }

    /// Evicts the segments of a topic's first partition, wherever in the folder a broker keeps them. Needs GNU's `dd`.
    ///
    /// @throws BenchFailure if there are none, or this system cannot do it
    public static void evict(Path folder, String topic) throws IOException, InterruptedException {
        evict(folder, topic, 0);
    }

    /// The same for any partition.
    public static void evict(Path folder, String topic, int partition) throws IOException, InterruptedException {
        String directory = "/" + topic + "-" + partition + "/";
        List<Path> segments = new ArrayList<>();
        Files.walkFileTree(folder, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (file.toString().contains(directory) && file.toString().endsWith(".log")) {
                    segments.add(file);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                // A running broker replaces its checkpoint files.
                return failure instanceof NoSuchFileException
                        ? FileVisitResult.CONTINUE
                        : super.visitFileFailed(file, failure);
            }
        });
        if (segments.isEmpty()) {
            throw new BenchFailure("no segment file of topic " + topic + " is in " + folder);
        }
        for (Path segment : segments) {
            // Pages that are not written yet would stay.
            try (var channel = FileChannel.open(segment)) {
                channel.force(false);
            }
            var dd = new ProcessBuilder("dd", "if=" + segment, "iflag=nocache", "count=0", "status=none");
            if (dd.start().waitFor() != 0) {
                throw new BenchFailure("this system's dd cannot empty the page cache (iflag=nocache)");
            }
        }
    }
}
