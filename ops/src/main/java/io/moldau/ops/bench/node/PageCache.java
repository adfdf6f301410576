package io.moldau.ops.bench.node;

import io.moldau.ops.bench.load.BenchFailure;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Takes files out of the operating system's page cache, so that who reads them next waits for the disk. Needs GNU's
/// `dd`, and no rights.
public final class PageCache {

    private PageCache() {}

    /// Evicts the segments of a topic's first partition, wherever in the folder a broker keeps them.
    ///
    /// @throws BenchFailure if there are none, or this system cannot do it
    public static void evict(Path folder, String topic) throws IOException, InterruptedException {
        List<Path> segments;
        try (Stream<Path> files = Files.walk(folder)) {
            segments = files.filter(file -> file.toString().contains("/" + topic + "-0/"))
                    .filter(file -> file.toString().endsWith(".log"))
                    .toList();
        }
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
