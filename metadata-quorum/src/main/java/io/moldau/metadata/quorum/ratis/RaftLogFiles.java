package io.moldau.metadata.quorum.ratis;

import java.io.IOException;
import java.io.Serial;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;
import org.jspecify.annotations.Nullable;

/// Reads Ratis' log before Ratis does, which cuts it at the first damage and deletes a file whose beginning is damaged.
/// Changes nothing.
///
/// What a crash leaves is the beginning of an entry at the end of the newest file. Anything else is damage.
final class RaftLogFiles {

    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.UTF_8);
    private static final Pattern CLOSED = Pattern.compile("log_(\\d+)-(\\d+)");
    private static final Pattern OPEN = Pattern.compile("log_inprogress_(\\d+)");
    private static final int CRC_BYTES = 4;
    private static final int OPEN_END = -1;

    /// @param first index of the first entry, -1 if there is none
    /// @param last index of the last one
    /// @param lastTerm its term
    /// @param seals of its files, as far as they are committed
    /// @param obsolete the files up to a gap or a corrupt file that a snapshot covers: Ratis would fail on those
    /// @param tail null if the mark covers all entries
    record Contents(
            long first,
            long last,
            long lastTerm,
            List<Seal> seals,
            List<Path> obsolete,
            @Nullable Tail tail) {}

    /// The bytes of the open file from `position` on, which no fsync is known to have covered.
    record Tail(Path file, int position, ByteBuffer bytes) {}

    /// What the file that begins with entry `start` holds up to entry `end`, in one number: committed entries never
    /// change.
    record Seal(long start, long end, long digest) {}

    private record Segment(Path path, long start, long end) {}

    private record Entry(long term, long index, int crc, int next) {}

    private static final class CorruptSegmentException extends IOException {
        @Serial
        private static final long serialVersionUID = 1;

        CorruptSegmentException(String message) {
            super(message);
        }

        CorruptSegmentException(String message, IOException cause) {
            super(message, cause);
        }
    }

    private final CommitMark.@Nullable Mark mark;
    private final boolean mayBeTorn;
    private final Map<Long, Seal> expected = new HashMap<>();
    private final List<Seal> seals = new ArrayList<>();
    private long first = -1;
    private long last = -1;
    private long lastTerm;
    private @Nullable Tail tail;

    private RaftLogFiles(CommitMark.@Nullable Mark mark, List<Seal> known) {
        this.mark = mark;
        known.forEach(seal -> expected.put(seal.start(), seal));
        // After the machine failed, whatever was not forced may look like anything.
        this.mayBeTorn = mark == null || mark.machineRun() == 0 || mark.machineRun() != CommitMark.machineRun();
    }

    /// @param mark up to where the log must be whole whatever happened; null if that is not known
    /// @param covered the last entry that a snapshot stands for, -1 if there is none
    /// @param known what an earlier look found
    /// @throws IOException if a file is damaged, missing or another one, with its name
    static Contents read(Path directory, CommitMark.@Nullable Mark mark, long covered, List<Seal> known)
            throws IOException {
        var reading = new RaftLogFiles(mark, known);
        List<Segment> segments = segments(directory);
        List<Path> obsolete = new ArrayList<>();
        for (int i = 0; i < segments.size(); i++) {
            Segment segment = segments.get(i);
            if (i > 0 && segment.start() > reading.last + 1 && segment.start() <= covered + 1) {
                // A snapshot was installed, or a file that nobody needs any more was lost.
                reading.first = -1;
                obsolete.clear();
                segments.subList(0, i).forEach(before -> obsolete.add(before.path()));
            } else if (i > 0 && segment.start() != reading.last + 1) {
                throw new IOException(segment.path() + " begins with entry " + segment.start()
                        + ", but the file before it ends with entry " + reading.last + ": one between them is missing");
            }
            boolean isNewest = i == segments.size() - 1;
            try {
                reading.read(segment, isNewest);
            } catch (CorruptSegmentException e) {
                if (segment.end() == OPEN_END || segment.end() > covered) {
                    throw e;
                }
                reading.first = -1;
                reading.last = segment.end();
                obsolete.clear();
                segments.subList(0, i + 1).forEach(unneeded -> obsolete.add(unneeded.path()));
            }
        }
        if (!segments.isEmpty() && Math.max(reading.last, segments.getLast().start() - 1) < covered) {
            // Ratis would keep the open file and fail on the gap after it, as after a kill during an installation.
            obsolete.clear();
            segments.forEach(segment -> obsolete.add(segment.path()));
        }
        return new Contents(
                reading.first, reading.last, reading.lastTerm, List.copyOf(reading.seals), obsolete, reading.tail);
    }

    /// The log's files, oldest first.
    static List<Path> files(Path directory) throws IOException {
        return segments(directory).stream().map(Segment::path).toList();
    }

    /// Whether, by the names, a file has that entry or a later one.
    static boolean hasFileFor(Path directory, long index) throws IOException {
        return segments(directory).stream().anyMatch(segment -> segment.end() == OPEN_END || index <= segment.end());
    }

    static long firstIndex(Path openFile) throws IOException {
        Matcher open = OPEN.matcher(String.valueOf(openFile.getFileName()));
        if (!open.matches()) {
            throw new IOException(openFile + " is not an open file of the metadata log");
        }
        return Long.parseLong(open.group(1));
    }

    /// The term of a file's first entry, -1 if it has no intact one.
    static long firstTerm(byte[] content) throws IOException {
        return content.length > HEADER.length && entryAt(content, HEADER.length) instanceof Entry entry
                ? entry.term()
                : -1;
    }

    private static List<Segment> segments(Path directory) throws IOException {
        List<Segment> segments = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                String name = String.valueOf(file.getFileName());
                Matcher closed = CLOSED.matcher(name);
                Matcher open = OPEN.matcher(name);
                if (closed.matches()) {
                    segments.add(new Segment(file, Long.parseLong(closed.group(1)), Long.parseLong(closed.group(2))));
                } else if (open.matches() && Files.size(file) > 0) {
                    segments.add(new Segment(file, Long.parseLong(open.group(1)), OPEN_END));
                }
            }
        }
        segments.sort(Comparator.comparingLong(Segment::start));
        return segments;
    }

    private void read(Segment segment, boolean isNewest) throws IOException {
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(segment.path());
        } catch (IOException e) {
            throw new CorruptSegmentException(segment.path() + " cannot be read: " + e, e);
        }
        int filled = bytes.length;
        while (filled > 0 && bytes[filled - 1] == 0) {
            filled--;
        }
        long next = segment.start();
        long digest = 0;
        Seal known = expected.get(segment.start());
        int at = HEADER.length;
        if (filled < at && isNewest && Arrays.equals(bytes, 0, filled, HEADER, 0, filled)) {
            // Made a moment before the end.
            noteTail(segment, bytes, 0, filled);
            return;
        }
        if (filled < at || !Arrays.equals(bytes, 0, at, HEADER, 0, at)) {
            throw damaged(segment, 0, next);
        }
        Seal sealed = null;
        int fsyncedBytes = 0;
        while (at < filled) {
            Entry entry = entryAt(bytes, at);
            if (entry == null || entry.index() != next || entry.term() < lastTerm) {
                boolean committed = mark != null && next <= Math.max(mark.index(), mark.end());
                if (isNewest && !committed && (mayBeTorn || entry == null && isTorn(bytes, at, filled))) {
                    break;
                }
                throw damaged(segment, at, next);
            }
            if (mark != null && next == mark.index() && entry.term() != mark.term()) {
                throw new IOException(segment.path() + " has entry " + next + " of term " + entry.term()
                        + ", but the one that was committed is of term " + mark.term()
                        + ": it is an older file, or that of another controller");
            }
            digest = digest * 1_000_003 + entry.crc();
            if (known != null && known.end() == next && known.digest() != digest) {
                throw new IOException(
                        segment.path() + " has other entries than it had: it is the file of another" + " controller");
            }
            if (mark != null && next <= mark.index()) {
                sealed = new Seal(segment.start(), next, digest);
            }
            first = first < 0 ? next : first;
            last = next;
            lastTerm = entry.term();
            at = entry.next();
            if (mark != null && next <= Math.max(mark.index(), mark.end())) {
                fsyncedBytes = at;
            }
            next++;
        }
        noteTail(segment, bytes, fsyncedBytes, at);
        if (sealed != null) {
            seals.add(sealed);
        }
        if (segment.end() != OPEN_END && next != segment.end() + 1 && !isNewest) {
            throw damaged(segment, at, next);
        }
    }

    /// Ratis closes a file only after its fsync.
    private void noteTail(Segment segment, byte[] bytes, int from, int to) {
        if (segment.end() == OPEN_END && from < to) {
            tail = new Tail(segment.path(), from, ByteBuffer.wrap(bytes, from, to - from));
        }
    }

    private static IOException damaged(Segment segment, int at, long index) {
        return new CorruptSegmentException(
                segment.path() + " is corrupt at byte " + at + ", where entry " + index + " should be");
    }

    /// The entry that begins there; null if none is whole.
    private static @Nullable Entry entryAt(byte[] bytes, int at) throws IOException {
        int length = 0;
        int begin = at;
        for (int shift = 0; ; shift += 7) {
            if (begin == bytes.length || shift > 28) {
                return null;
            }
            byte part = bytes[begin++];
            length |= (part & 0x7F) << shift;
            if (part >= 0) {
                break;
            }
        }
        if (length <= 0 || length > bytes.length - begin - CRC_BYTES) {
            return null;
        }
        var crc = new CRC32C();
        crc.update(bytes, at, begin + length - at);
        if ((int) crc.getValue() != ByteBuffer.wrap(bytes).getInt(begin + length)) {
            return null;
        }
        long term = 0;
        long index = 0;
        var in = CodedInputStream.newInstance(bytes, begin, length);
        for (int tag = in.readTag();
                WireFormat.getTagFieldNumber(tag) == 1 || WireFormat.getTagFieldNumber(tag) == 2;
                tag = in.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) == 1) {
                term = in.readUInt64();
            } else {
                index = in.readUInt64();
            }
        }
        return new Entry(term, index, (int) crc.getValue(), begin + length + CRC_BYTES);
    }

    /// Whether the file ends within the entry that begins there. One that is there whole and has a wrong checksum, or
    /// whose length a single bit makes right, was whole.
    private static boolean isTorn(byte[] bytes, int at, int filled) throws IOException {
        for (int bit = 0; bit < 5 * Byte.SIZE && at + bit / Byte.SIZE < filled; bit++) {
            bytes[at + bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            Entry flipped = entryAt(bytes, at);
            bytes[at + bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            if (flipped != null) {
                return false;
            }
        }
        long length = 0;
        int begin = at;
        for (int shift = 0; begin < filled && shift <= 28; shift += 7) {
            byte part = bytes[begin++];
            length |= (long) (part & 0x7F) << shift;
            if (part >= 0) {
                return begin + length + CRC_BYTES > filled;
            }
        }
        return begin == filled;
    }
}
