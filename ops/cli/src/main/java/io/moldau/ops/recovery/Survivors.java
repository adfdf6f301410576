package io.moldau.ops.recovery;

import io.moldau.broker.lifecycle.PositionFile;
import io.moldau.common.disk.NewerFormatException;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.quorum.ratis.RecoveredDirectory;
import io.moldau.metadata.quorum.ratis.SurvivingLog;
import io.moldau.metadata.recovery.MetadataCopyFormat;
import io.moldau.metadata.recovery.RecoverySource;
import io.moldau.metadata.recovery.Rehearsal;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// What the named files and directories hold. Changes nothing.
///
/// @param unreadable why some logs or copies give no metadata
/// @param positions the metadata that each data directory's node has seen
/// @param topicsOnDisk the topics that have a partition folder in a data directory
public record Survivors(
        List<RecoverySource> sources,
        List<String> unreadable,
        Map<Path, MetadataPosition> positions,
        SortedSet<String> topicsOnDisk) {

    private static final Pattern PARTITION = Pattern.compile("(.+)-\\d{1,9}");

    /// @param paths data directories, directories of a metadata log, and brokers' copies
    /// @throws IOException if a directory cannot be listed, or a newer release wrote a file
    public static Survivors read(List<Path> paths) throws IOException {
        var found = new Survivors(new ArrayList<>(), new ArrayList<>(), new LinkedHashMap<>(), new TreeSet<>());
        for (Path path : paths) {
            if (!Files.isDirectory(path)) {
                found.addCopy(path);
            } else if (Files.isDirectory(path.resolve("raft"))) {
                found.addLog(path);
            } else {
                found.addDataDirectory(path);
            }
        }
        return found;
    }

    /// As they are once their directories belong to the [Rehearsal].
    public Survivors forRehearsal() {
        var converted = new LinkedHashMap<Path, MetadataPosition>();
        positions.forEach((directory, seen) -> converted.put(directory, Rehearsal.of(seen)));
        return new Survivors(sources.stream().map(Rehearsal::of).toList(), unreadable, converted, topicsOnDisk);
    }

    private void addDataDirectory(Path directory) throws IOException {
        for (Path log : new RecoveredDirectory(directory).logs()) {
            addLog(log);
        }
        Path copy = directory.resolve(MetadataCopyFormat.FILE_NAME);
        Path kept = directory.resolve(MetadataCopyFormat.KEPT_FILE_NAME);
        // A copy whose look-up fails is reported as unreadable.
        if (!Files.notExists(copy)) {
            addCopy(copy);
        } else if (!Files.notExists(kept)) {
            addCopy(kept);
        }
        attempt(
                directory.resolve(PositionFile.NAME),
                () -> PositionFile.read(new NioLogStorage(), directory)
                        .ifPresent(position -> positions.put(directory, position)));
        try (Stream<Path> entries = Files.list(directory)) {
            entries.filter(Files::isDirectory)
                    .map(entry -> PARTITION.matcher(String.valueOf(entry.getFileName())))
                    .filter(name -> name.matches() && !name.group(1).equals("__cluster_metadata"))
                    .forEach(name -> topicsOnDisk.add(name.group(1)));
        }
    }

    private void addLog(Path directory) throws NewerFormatException {
        attempt(directory, () -> SurvivingLog.read(directory).ifPresent(this::add));
    }

    private void addCopy(Path file) throws NewerFormatException {
        if (sources.stream().anyMatch(source -> source.name().equals(file.toString()))) {
            return;
        }
        attempt(file, () -> {
            try (var in = new BufferedInputStream(Files.newInputStream(file), 1 << 16)) {
                add(MetadataCopyFormat.read(file.toString(), in));
            }
        });
    }

    /// Most brokers have the same metadata, which is held once.
    private void add(RecoverySource read) {
        MetadataImage image = sources.stream()
                .map(RecoverySource::image)
                .filter(known -> known.history().equals(read.image().history()) && known.sameContents(read.image()))
                .findFirst()
                .map(known -> known.withProvenance(read.image().provenance()))
                .orElse(read.image());
        sources.add(new RecoverySource(
                read.name(), read.kind(), read.nodeId(), image, read.uncommitted(), read.corruption()));
    }

    private interface Reading {
        void run() throws IOException;
    }

    /// Other sources may make up for one that is corrupt.
    private void attempt(Path path, Reading reading) throws NewerFormatException {
        try {
            reading.run();
        } catch (NewerFormatException e) {
            throw e;
        } catch (IOException e) {
            unreadable.add(path + " cannot be read: "
                    + (e instanceof FileSystemException ? e.getClass().getSimpleName() : e.getMessage()));
        }
    }
}
