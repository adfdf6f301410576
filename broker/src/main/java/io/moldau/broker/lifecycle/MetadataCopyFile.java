package io.moldau.broker.lifecycle;

import io.moldau.common.time.Time;
import io.moldau.log.storage.LogFile;
import io.moldau.log.storage.LogStorage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.MetadataEntry;
import io.moldau.metadata.recovery.MetadataCopyFormat;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file of a [MetadataCopy], in the first log directory that can be written. It is replaced by a snapshot
/// when its entries outgrow the last one. A failure leaves the older copy and is only logged: the logs decide
/// whether a directory is full or has failed.
///
/// One thread at a time writes. Any thread may fsync meanwhile.
public final class MetadataCopyFile {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataCopyFile.class);
    static final long MIN_ENTRY_BYTES = 1 << 20;
    public static final long RETRY_MS = 5_000;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(RETRY_MS);
    private static final int BUFFER_BYTES = 8 << 10;

    private final int brokerId;
    private final LogStorage storage;
    private final List<Path> directories;
    private final Predicate<Path> stamped;
    private final Time time;
    private final AtomicLong appends = new AtomicLong();
    private final AtomicLong fsyncedAppends = new AtomicLong();
    /// Null while the file lacks changes, or may: only a snapshot can follow.
    private volatile @Nullable Path current;

    private volatile boolean failing;
    private long failedNanos;
    private long snapshotBytes;
    private long sizeBytes;
    private boolean closed;

    /// @param stamped raises the directory's stamp if that is due, and returns whether it allows this file
    public MetadataCopyFile(
            int brokerId, LogStorage storage, List<Path> directories, Predicate<Path> stamped, Time time) {
        this.brokerId = brokerId;
        this.storage = storage;
        this.directories = List.copyOf(directories);
        this.stamped = stamped;
        this.time = time;
    }

    boolean isBroken() {
        return current == null;
    }

    boolean isFailing() {
        return failing;
    }

    boolean needsFsync() {
        return current != null && fsyncedAppends.get() < appends.get();
    }

    /// @param image after the entries
    void append(List<MetadataEntry> entries, MetadataImage image) {
        Path file = current;
        if (file == null || sizeBytes - snapshotBytes > Math.max(MIN_ENTRY_BYTES, snapshotBytes)) {
            replace(image);
        } else if (!closed && !entries.isEmpty()) {
            try (LogFile open = storage.open(file, LogStorage.Access.READ_WRITE)) {
                var end = new FileOutput(open, sizeBytes);
                var out = new BufferedOutputStream(end, BUFFER_BYTES);
                for (MetadataEntry entry : entries) {
                    MetadataCopyFormat.writeEntry(entry, out);
                }
                out.flush();
                sizeBytes = end.position;
                appends.incrementAndGet();
            } catch (IOException e) {
                LOG.debug("Appending to the copy of the metadata failed file={}", file, e);
                replace(image);
            }
        }
    }

    /// Durable on return, unless it fails.
    void replace(MetadataImage image) {
        current = null;
        if (closed || (failing && time.nanoseconds() - failedNanos < RETRY_NANOS)) {
            return;
        }
        String cause = "no log directory has the stamp of moldau.version 2";
        for (Path directory : directories) {
            try {
                if (stamped.test(directory)) {
                    current = writeSnapshot(directory, image);
                    if (failing) {
                        LOG.info("The copy of the metadata is current again directory={}", directory);
                    }
                    failing = false;
                    return;
                }
            } catch (IOException e) {
                cause = e.toString();
            }
        }
        if (!failing) {
            LOG.warn(
                    "The copy of the metadata for 'moldau quorum recover' cannot be written and stays outdated; check"
                            + " the disks of log.dirs cause={}",
                    cause);
        }
        failing = true;
        failedNanos = time.nanoseconds();
    }

    private Path writeSnapshot(Path directory, MetadataImage image) throws IOException {
        Path file = directory.resolve(MetadataCopyFormat.FILE_NAME);
        Path temporary = directory.resolve(MetadataCopyFormat.FILE_NAME + ".tmp");
        try {
            // The metadata holds SCRAM keys and passwords among the settings.
            try (LogFile open = storage.createPrivate(temporary)) {
                var end = new FileOutput(open, 0);
                var out = new BufferedOutputStream(end, BUFFER_BYTES);
                MetadataCopyFormat.writeStart(brokerId, image, out);
                out.flush();
                open.force();
                snapshotBytes = end.position;
                sizeBytes = end.position;
            }
            if (isSuperseded(file, image)) {
                storage.rename(file, directory.resolve(MetadataCopyFormat.KEPT_FILE_NAME));
            }
            storage.rename(temporary, file);
        } catch (IOException e) {
            storage.delete(temporary);
            throw e;
        }
        storage.syncDirectory(directory);
        fsyncedAppends.set(appends.get());
        return file;
    }

    private boolean isSuperseded(Path file, MetadataImage image) throws IOException {
        if (image.history().recovery().isNone() || !storage.existsOrThrow(file)) {
            return false;
        }
        try (LogFile open = storage.open(file, LogStorage.Access.READ)) {
            ByteBuffer start = ByteBuffer.allocate(BUFFER_BYTES);
            open.read(start, 0);
            return image.history().recovery().supersedes(MetadataCopyFormat.incarnation(start.array()));
        }
    }

    /// Makes durable what was appended before the call.
    void fsync() {
        long appended = appends.get();
        Path file = current;
        if (file == null || fsyncedAppends.get() >= appended) {
            return;
        }
        try (LogFile open = storage.open(file, LogStorage.Access.READ_WRITE)) {
            open.force();
            fsyncedAppends.accumulateAndGet(appended, Math::max);
        } catch (IOException e) {
            LOG.warn(
                    "The copy of the metadata cannot be fsynced and will be rewritten file={} cause={}",
                    file,
                    e.toString());
            current = null;
        }
    }

    void close() {
        fsync();
        closed = true;
    }

    private static final class FileOutput extends OutputStream {
        private final LogFile file;
        private long position;

        FileOutput(LogFile file, long position) {
            this.file = file;
            this.position = position;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            file.write(ByteBuffer.wrap(bytes, from, length), position);
            position += length;
        }
    }
}
