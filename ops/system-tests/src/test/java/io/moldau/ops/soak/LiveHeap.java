package io.moldau.ops.soak;

import io.moldau.ops.node.Ran;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// The objects of a JVM that survive a full collection.
public record LiveHeap(Map<String, Long> bytesByClass) {
    private static final Pattern ROW = Pattern.compile("(?m)^ *\\d+: +\\d+ +(\\d+) +(\\S+)");

    /// Pauses the process for the collection.
    public static LiveHeap of(long pid) throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        var command = new ProcessBuilder(
                jcmd, "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", Long.toString(pid), "GC.class_histogram");
        String histogram = Ran.of(command, "").succeeded();
        Map<String, Long> bytes = new HashMap<>();
        ROW.matcher(histogram)
                .results()
                // A collector leaves fillers where it does not compact.
                .filter(row -> !row.group(2).contains("jdk.internal.vm.Filler"))
                .forEach(row -> bytes.merge(row.group(2), Long.parseLong(row.group(1)), Long::sum));
        if (bytes.isEmpty()) {
            throw new IOException("jcmd printed no histogram:\n" + histogram);
        }
        return new LiveHeap(bytes);
    }

    public long bytes() {
        return bytesByClass.values().stream().mapToLong(Long::longValue).sum();
    }

    /// The classes that have grown most, with their growth in bytes.
    public List<Map.Entry<String, Long>> grownSince(LiveHeap earlier, int count) {
        return bytesByClass.entrySet().stream()
                .map(it -> Map.entry(it.getKey(), it.getValue() - earlier.bytesByClass.getOrDefault(it.getKey(), 0L)))
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(count)
                .toList();
    }
}
