package io.moldau.log.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A file whose descriptor [OpenFiles] may take while nobody uses it, and that reopens on its next use.
///
/// It is never closed with unsynced writes: the kernel may forget a failed write-back once a file has no descriptor.
/// A failed fsync is remembered and fails every later write and fsync, because the kernel reports it only once.
///
/// Any thread. Using an open file takes no lock, only a count. The monitor guards opening, closing and the name.
final class ReopenableFile implements LogFile {

    private static final Logger LOG = LoggerFactory.getLogger(ReopenableFile.class);

    private static final int NO_DESCRIPTOR = -1;
    private static final AtomicIntegerFieldUpdater<ReopenableFile> USERS =
            AtomicIntegerFieldUpdater.newUpdater(ReopenableFile.class, "users");
    private static final AtomicIntegerFieldUpdater<ReopenableFile> HOLDERS =
            AtomicIntegerFieldUpdater.newUpdater(ReopenableFile.class, "holders");

    private final OpenFiles files;
    private final OpenFiles.Opener opener;
    private final Path firstPath;
    private final LogStorage.Access reopenAccess;
    private final Object fsyncLock = new Object();

    private volatile LogFile file;
    // Calls under way and holders, or NO_DESCRIPTOR.
    private volatile int users;
    private volatile int holders;
    private volatile boolean used = true;
    private volatile boolean dirty;
    // False at first: the process that wrote the file may not have fsynced it.
    private volatile boolean everSynced;
    private volatile @Nullable IOException syncFailure;
    private volatile boolean unlinked;
    private volatile boolean closed;

    private Path path;
    private @Nullable Path renamingTo;
    private long sizeWhenClosed;
    private boolean heldForUnlink;

    ReopenableFile(OpenFiles files, OpenFiles.Opener opener, Path path, LogStorage.Access access, LogFile file) {
        this.files = files;
        this.opener = opener;
        this.firstPath = path;
        this.path = path;
        this.reopenAccess = access == LogStorage.Access.READ ? access : LogStorage.Access.READ_WRITE;
        this.file = file;
    }

    @Override
    public Path path() {
        return firstPath;
    }

    @Override
    public long size() throws IOException {
        LogFile open = use();
        try {
            return open.size();
        } finally {
            done();
        }
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        LogFile open = use();
        try {
            return open.read(target, position);
        } finally {
            done();
        }
    }

    @Override
    public void admitWrite() throws IOException {
        if (!dirty) {
            use();
            try {
                files.admitWrite(firstPath);
            } finally {
                done();
            }
        }
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        checkSynced();
        LogFile open = use();
        try {
            open.write(source, position);
        } finally {
            changed();
        }
    }

    @Override
    public void truncate(long size) throws IOException {
        LogFile open = use();
        try {
            open.truncate(size);
        } finally {
            changed();
        }
    }

    /// After the system call, so that an fsync which began before it does not count for it.
    private void changed() {
        if (!dirty) {
            dirty = true;
        }
        done();
    }

    @Override
    public void force() throws IOException {
        if (!tryUse()) {
            if (!closed && hasNothingToSync()) {
                checkSynced();
                return;
            }
            reopen();
        }
        try {
            sync();
        } finally {
            done();
        }
    }

    private synchronized boolean hasNothingToSync() {
        return users == NO_DESCRIPTOR && (everSynced || unlinked || syncFailure != null);
    }

    /// One at a time: of two concurrent fsyncs only one would see an error.
    private void sync() throws IOException {
        synchronized (fsyncLock) {
            dirty = false;
            checkSynced();
            try {
                file.force();
                everSynced = true;
            } catch (IOException e) {
                syncFailure = e;
                throw e;
            }
        }
    }

    private void checkSynced() throws IOException {
        IOException failure = syncFailure;
        if (failure != null) {
            throw new DiskException(firstPath, "an earlier fdatasync", failure);
        }
    }

    // ---- holding

    @Override
    public boolean mayHold() {
        return holders > 0 || files.mayHold();
    }

    @Override
    public void hold() throws IOException {
        if (!mayHold()) {
            throw files.refusal(firstPath, null);
        }
        use();
        countHolder();
    }

    @Override
    public void holdAgain() {
        USERS.incrementAndGet(this);
        countHolder();
    }

    private void countHolder() {
        if (HOLDERS.getAndIncrement(this) == 0) {
            files.heldChanged(1);
        }
    }

    @Override
    public void releaseHold() {
        if (HOLDERS.decrementAndGet(this) == 0) {
            files.heldChanged(-1);
        }
        done();
    }

    @Override
    public FileChannel channel() {
        return file.channel();
    }

    // ---- opening

    private LogFile use() throws IOException {
        if (!tryUse()) {
            reopen();
        }
        if (!used) {
            used = true;
        }
        return file;
    }

    private boolean tryUse() {
        for (int count = users; count != NO_DESCRIPTOR; count = users) {
            if (USERS.compareAndSet(this, count, count + 1)) {
                return true;
            }
        }
        return false;
    }

    private void done() {
        USERS.decrementAndGet(this);
    }

    /// Returns with the file in use. Closes others and waits outside of the monitor, which an event loop may need.
    private void reopen() throws IOException {
        files.closeIdleUntilFree(1);
        files.withDescriptor(firstPath, this::openAndUse);
        files.startCloserIfNeeded();
    }

    private synchronized LogFile openAndUse() throws IOException {
        if (tryUse()) {
            return file;
        }
        if (closed) {
            throw new DiskException(firstPath, "open", new ClosedChannelException());
        }
        if (unlinked) {
            throw new CorruptLogException("'" + path + "' has been deleted");
        }
        LogFile again = openByName();
        try {
            long size = again.size();
            if (size != sizeWhenClosed) {
                throw new CorruptLogException("'" + path + "' had " + sizeWhenClosed + " bytes and has " + size
                        + ": another process changed it. Restart the node to have the log checked.");
            }
        } catch (IOException e) {
            again.close();
            throw e;
        }
        file = again;
        users = 1;
        files.opened(this, true);
        return again;
    }

    /// A rename under way has happened or not; its old name cannot be reused before [#endRename] gets the monitor.
    private LogFile openByName() throws IOException {
        for (Path name : renamingTo == null ? new Path[] {path} : new Path[] {path, renamingTo}) {
            try {
                return opener.open(name, reopenAccess);
            } catch (NoSuchFileException e) {
                LOG.debug("A closed file is not under this name file={}", name);
            }
        }
        throw new CorruptLogException(
                "'" + path + "' is missing: another process removed it. Restart the node to have the log checked.");
    }

    // ---- closing

    boolean isIdle() {
        return users == 0;
    }

    boolean isDirty() {
        return dirty;
    }

    /// Whether it was used since the last call.
    boolean takeUsedMark() {
        boolean was = used;
        used = false;
        return was;
    }

    /// Gives up the descriptor unless the file is in use, or dirty and not to be fsynced.
    boolean closeIfIdle(boolean mayFsync) {
        if (mayFsync && dirty && tryUse()) {
            try {
                sync();
            } catch (IOException e) {
                if (!closed) {
                    LOG.error("An idle file could not be fsynced; its next write or flush fails file={}", firstPath, e);
                    // The process may end before that. Such files are in the folders of a log directory.
                    FailedFsyncs.mark(LogStorage.parent(LogStorage.parent(currentPath())), opener);
                }
            } finally {
                done();
            }
        }
        // To close the last descriptor of a deleted file frees its blocks, which takes long.
        return (mayFsync || !unlinked) && closeIfClean();
    }

    private synchronized Path currentPath() {
        return path;
    }

    private synchronized boolean closeIfClean() {
        if (closed || !USERS.compareAndSet(this, 0, NO_DESCRIPTOR)) {
            return false;
        }
        if (dirty) {
            users = 0;
            return false;
        }
        try (LogFile open = file) {
            sizeWhenClosed = open.size();
        } catch (IOException e) {
            LOG.error("An idle file could not be closed; its next write or flush fails file={}", path, e);
            syncFailure = e;
        }
        files.closed(this, true);
        return true;
    }

    @Override
    public void close() throws IOException {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            files.names().remove(path, this);
            releaseUnlinkHold();
            if (users == NO_DESCRIPTOR) {
                return;
            }
            files.closed(this, false);
        }
        file.close();
    }

    // ---- names

    synchronized void beginRename(Path to) {
        renamingTo = to;
    }

    synchronized void endRename(boolean renamed) {
        Path to = renamingTo;
        renamingTo = null;
        if (renamed && to != null && !closed && !unlinked) {
            files.names().remove(path, this);
            files.names().add(to, this);
            path = to;
        }
    }

    /// A cleaner or a reader may still need the content, so the file stays open until [#close] if the budget allows.
    /// Otherwise their next read fails, as it does after a truncation.
    synchronized void beforeUnlink() {
        if (closed || unlinked) {
            return;
        }
        if (files.mayHold()) {
            try {
                openAndUse();
                countHolder();
                heldForUnlink = true;
            } catch (IOException e) {
                LOG.debug("A file is deleted without being kept open file={} reason={}", path, e.toString());
            }
        }
        unlinked = true;
        files.names().remove(path, this);
    }

    synchronized void unlinkFailed() {
        if (!closed && unlinked) {
            unlinked = false;
            files.names().add(path, this);
            releaseUnlinkHold();
        }
    }

    private void releaseUnlinkHold() {
        if (heldForUnlink) {
            heldForUnlink = false;
            releaseHold();
        }
    }
}
