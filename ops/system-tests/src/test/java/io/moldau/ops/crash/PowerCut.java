package io.moldau.ops.crash;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Takes away from a killed process's files what a power cut would have: bytes that were not forced to the disk, and
/// names whose folders were not. What was written over, cut off, renamed or deleted since is there again.
///
/// A disk may have written some of that by itself. So every other cut leaves of each file and of each folder the first
/// changes, as many as chance has it, and a torn one at the end. A force that failed leaves nothing of what it was for,
/// whatever forces come later, unless those bytes are written again.
///
/// The bounds of the model: a folder's changes become durable in their order, and a file's too; a rename is durable
/// when the folder it leads to is.
final class PowerCut {

    /// @param bytes written and lost
    /// @param names given, taken or changed, and as they were before
    record Taken(long bytes, int names) {
        Taken plus(Taken other) {
            return new Taken(bytes + other.bytes, names + other.names);
        }
    }

    private record Written(long offset, long length, long sizeBefore, long undoAt) {
        long end() {
            return offset + length;
        }

        /// What is left of this write if the other one has replaced its beginning.
        Written after(Written other) {
            if (other.offset > offset || other.end() <= offset) {
                return this;
            }
            long replaced = Math.min(other.end(), end()) - offset;
            return new Written(
                    offset + replaced,
                    length - replaced,
                    Math.max(sizeBefore, offset + replaced),
                    undoAt < 0 ? undoAt : undoAt + replaced);
        }
    }

    private record Name(long folder, String name) {}

    /// @param source the name the file had before, if it was renamed
    private record Named(
            Name name, long before, long now, @Nullable Name source) {}

    /// What happened to one file or folder and is not durable.
    private static final class Pending<T> {
        private final List<T> changes = new ArrayList<>();
        private final List<T> doomed = new ArrayList<>();
        private final Map<String, Integer> begun = new HashMap<>();
        private int forgotten;

        void begin(String force) {
            begun.put(force, forgotten + changes.size());
        }

        /// @return the changes that are durable now
        List<T> end(String force) {
            var until = begun.remove(force);
            if (until == null || until <= forgotten) {
                return List.of();
            }
            List<T> durable = List.copyOf(changes.subList(0, until - forgotten));
            changes.subList(0, until - forgotten).clear();
            forgotten = until;
            return durable;
        }

        void fail() {
            doomed.addAll(changes);
            forgotten += changes.size();
            changes.clear();
        }

        boolean isEmpty() {
            return changes.isEmpty() && doomed.isEmpty();
        }
    }

    private final WatchedDisk disk;
    private final RandomGenerator random;
    private final Path aside;
    private final Map<Long, Pending<Written>> contents = new HashMap<>();
    private final Map<Long, Pending<Named>> names = new LinkedHashMap<>();
    private final boolean everything;

    private PowerCut(WatchedDisk disk, RandomGenerator random) throws IOException {
        this.disk = disk;
        this.random = random;
        everything = random.nextBoolean();
        aside = Files.createDirectories(disk.grave().resolveSibling("aside"));
    }

    /// To be called when the process is dead and before it starts again.
    static Taken strike(WatchedDisk disk, RandomGenerator random) throws IOException {
        var cut = new PowerCut(disk, random);
        cut.readNotes();
        int changed = cut.restoreNames();
        long taken = cut.restoreContents();
        cut.bury();
        disk.boot();
        return new Taken(taken, changed);
    }

    private void readNotes() throws IOException {
        try (var lines = Files.lines(disk.journal())) {
            lines.map(line -> line.split(" ")).forEach(this::take);
        }
    }

    private void take(String[] words) {
        switch (words[0]) {
            case "W" ->
                contents(number(words[1]))
                        .changes
                        .add(new Written(number(words[2]), number(words[3]), number(words[4]), number(words[5])));
            case "E", "R" -> {
                long folder = number(words[1]);
                var source = words[0].equals("R") ? new Name(number(words[5]), words[6]) : null;
                names(folder)
                        .changes
                        .add(new Named(new Name(folder, words[2]), number(words[3]), number(words[4]), source));
            }
            case "B" -> {
                contents(number(words[1])).begin(words[2]);
                names(number(words[1])).begin(words[2]);
            }
            case "S" -> {
                Pending<Written> file = contents(number(words[1]));
                for (Written durable : file.end(words[2])) {
                    file.doomed.replaceAll(it -> it.after(durable));
                    file.doomed.removeIf(it -> it.length() == 0);
                }
                names(number(words[1])).end(words[2]);
            }
            case "F" -> {
                contents(number(words[1])).fail();
                names(number(words[1])).fail();
            }
            default -> throw new IllegalStateException("An unknown note: " + String.join(" ", words));
        }
    }

    private static long number(String word) {
        return Long.parseLong(word);
    }

    private Pending<Written> contents(long inode) {
        return contents.computeIfAbsent(inode, _ -> new Pending<>());
    }

    private Pending<Named> names(long inode) {
        return names.computeIfAbsent(inode, _ -> new Pending<>());
    }

    /// How many of so many changes the disk had written by itself.
    private int survivors(int changes) {
        return everything ? 0 : random.nextInt(changes + 1);
    }

    // ---- names

    private int restoreNames() throws IOException {
        var wanted = new LinkedHashMap<Name, Long>();
        for (var pending : names.values()) {
            var lost = new ArrayList<>(pending.doomed);
            lost.addAll(pending.changes.subList(survivors(pending.changes.size()), pending.changes.size()));
            for (var change : lost) {
                wanted.putIfAbsent(change.name(), change.before());
                if (change.source() != null) {
                    wanted.putIfAbsent(change.source(), change.now());
                }
            }
        }
        // First away with all that is wrong, then back with what was there: names may have changed places.
        var left = new LinkedHashMap<Name, Long>();
        for (var entry : wanted.entrySet()) {
            var path = path(entry.getKey());
            if (path == null || inode(path) == entry.getValue()) {
                continue;
            }
            left.put(entry.getKey(), entry.getValue());
            if (Boolean.getBoolean("moldau.trace")) {
                System.out.println("name taken back: " + path + " " + inode(path) + " -> " + entry.getValue());
            }
            long there = inode(path);
            if (there != 0) {
                var refuge = aside.resolve(Long.toString(there));
                if (Files.exists(refuge)) {
                    Files.delete(path);
                } else {
                    Files.move(path, refuge);
                }
            }
        }
        for (var entry : left.entrySet()) {
            var path = path(entry.getKey());
            if (path != null && entry.getValue() != 0) {
                bringBack(entry.getValue(), path);
            }
        }
        return left.size();
    }

    private void bringBack(long inode, Path to) throws IOException {
        var from = find(inode);
        if (from == null) {
            throw new IllegalStateException("File " + inode + " is nowhere, and was " + to);
        }
        if (Files.isDirectory(from)) {
            Files.move(from, to);
        } else {
            Files.createLink(to, from);
        }
    }

    private @Nullable Path path(Name name) throws IOException {
        var folder = find(name.folder());
        return folder == null ? null : folder.resolve(name.name());
    }

    private static long inode(Path path) throws IOException {
        return Files.exists(path, LinkOption.NOFOLLOW_LINKS) ? (long) Files.getAttribute(path, "unix:ino") : 0;
    }

    /// Where a file or folder is now: in its place, or where those are that have none.
    private @Nullable Path find(long inode) throws IOException {
        var top = Objects.requireNonNull(disk.data().getParent());
        if (inode(top) == inode) {
            return top;
        }
        for (var place : places()) {
            try (var paths = Files.walk(place)) {
                var found = paths.filter(it -> isInode(it, inode)).findFirst();
                if (found.isPresent()) {
                    return found.get();
                }
            }
        }
        return null;
    }

    private static boolean isInode(Path path, long inode) {
        try {
            return inode(path) == inode;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Path> places() throws IOException {
        var places = new ArrayList<>(watched());
        places.add(aside);
        places.add(disk.grave());
        return places;
    }

    private List<Path> watched() throws IOException {
        var name = disk.data().getFileName().toString();
        try (var siblings = Files.list(Objects.requireNonNull(disk.data().getParent()))) {
            return siblings.filter(it -> it.getFileName().toString().startsWith(name))
                    .sorted()
                    .toList();
        }
    }

    private void bury() throws IOException {
        for (var folder : List.of(aside, disk.grave())) {
            try (var paths = Files.walk(folder)) {
                for (var path : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
        Files.createDirectories(disk.grave());
    }

    // ---- contents

    private long restoreContents() throws IOException {
        long taken = 0;
        try (var undo = FileChannel.open(disk.undo(), StandardOpenOption.READ)) {
            for (var place : watched()) {
                try (var paths = Files.walk(place)) {
                    for (var file : paths.filter(Files::isRegularFile).toList()) {
                        var pending = contents.remove(inode(file));
                        if (pending != null && !pending.isEmpty()) {
                            taken += restore(file, pending, undo);
                        }
                    }
                }
            }
        }
        return taken;
    }

    private long restore(Path file, Pending<Written> pending, FileChannel undo) throws IOException {
        int surviving = survivors(pending.changes.size());
        var lost = new ArrayList<>(pending.doomed);
        lost.addAll(pending.changes.subList(surviving, pending.changes.size()));
        if (lost.isEmpty()) {
            return 0;
        }
        long taken = 0;
        try (var channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            var torn = pending.doomed.isEmpty() && !everything ? beginning(channel, lost.getFirst()) : null;
            // What was forced behind something that was lost stays where it is.
            long size = channel.size();
            long end =
                    pending.doomed.isEmpty() || size > pending.doomed.getLast().end()
                            ? (pending.doomed.isEmpty() ? 0 : size)
                            : 0;
            for (var change : lost.reversed()) {
                taken += change.length();
                undo(channel, change, undo, end);
            }
            if (torn != null) {
                channel.write(torn, lost.getFirst().offset());
            }
        }
        return taken;
    }

    /// Some of the first bytes of what was appended.
    private @Nullable ByteBuffer beginning(FileChannel channel, Written change) throws IOException {
        if (change.offset() < change.sizeBefore() || change.length() > 1 << 20 || change.end() > channel.size()) {
            return null;
        }
        var bytes = ByteBuffer.allocate(random.nextInt((int) change.length() + 1));
        channel.read(bytes, change.offset());
        return bytes.flip();
    }

    /// @param end up to where the file is kept
    private static void undo(FileChannel channel, Written change, FileChannel undo, long end) throws IOException {
        long overwritten = Math.min(change.end(), change.sizeBefore()) - change.offset();
        if (overwritten > 0) {
            var bytes = ByteBuffer.allocate(Math.toIntExact(overwritten));
            if (change.undoAt() >= 0) {
                undo.read(bytes, change.undoAt());
                bytes.clear();
            }
            channel.write(bytes, change.offset());
        }
        if (channel.size() > change.sizeBefore()) {
            if (end > change.sizeBefore()) {
                long from = Math.max(change.offset(), change.sizeBefore());
                // A write that only overwrote has added no bytes.
                channel.write(ByteBuffer.allocate((int) Math.max(0, change.end() - from)), from);
            } else {
                channel.truncate(change.sizeBefore());
            }
        }
    }
}
