package io.moldau.log.dir;

import io.moldau.common.disk.FileFormat;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `moldau-leader-epoch` in each log directory: a leader epoch that the broker's metadata has reached, for when older
/// metadata is accepted. The logs do not keep it: recovery drops the epoch of one whose records are all deleted or
/// tiered. It never falls. Thread-safe.
public final class LeaderEpochMark {

    static final String FILE_NAME = "moldau-leader-epoch";

    private static final Logger LOG = LoggerFactory.getLogger(LeaderEpochMark.class);
    private static final Pattern LINE = Pattern.compile("version=1 leaderEpoch=(\\d{1,10})\n");
    private static final int MAX_BYTES = 64;

    private final LogStorage storage;
    private final AtomicInteger highest = new AtomicInteger(-1);

    // Guarded by this.
    private final Map<LogDirectory, Integer> stored = new LinkedHashMap<>();
    private boolean warned;

    LeaderEpochMark(LogStorage storage, Collection<LogDirectory> directories) {
        this.storage = storage;
        directories.forEach(directory -> stored.put(directory, read(directory.path())));
        stored.values().forEach(this::raise);
    }

    /// -1 if there is none.
    public int get() {
        return highest.get();
    }

    /// Does not wait for a disk: the next round of maintenance writes it.
    public void raise(int leaderEpoch) {
        highest.accumulateAndGet(leaderEpoch, Math::max);
    }

    /// To every directory that lacks it. A failure is retried at the next call.
    synchronized void write() {
        int epoch = get();
        stored.replaceAll((directory, before) ->
                before < epoch && directory.isOnline() && write(directory.path(), epoch) ? epoch : before);
    }

    private boolean write(Path directory, int epoch) {
        String line = "version=" + FileFormat.LEADER_EPOCH_MARK.version() + " leaderEpoch=" + epoch + "\n";
        try {
            storage.replace(directory.resolve(FILE_NAME), line.getBytes(StandardCharsets.UTF_8), true);
            return true;
        } catch (IOException e) {
            if (!warned) {
                LOG.warn(
                        "Writing the leader epoch failed and will be retried path={} cause={}",
                        directory,
                        e.toString());
            }
            warned = true;
            return false;
        }
    }

    private int read(Path directory) {
        Path file = directory.resolve(FILE_NAME);
        try {
            if (!storage.existsOrThrow(file)) {
                return -1;
            }
            var line = LINE.matcher(
                    storage.size(file) > MAX_BYTES ? "" : new String(storage.readAll(file), StandardCharsets.UTF_8));
            if (!line.matches()) {
                throw new IOException("it is corrupt");
            }
            return Integer.parseInt(line.group(1));
        } catch (IOException | NumberFormatException e) {
            LOG.warn("The leader epoch cannot be read and is ignored file={} cause={}", file, e.toString());
            return -1;
        }
    }
}
