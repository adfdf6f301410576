package io.moldau.ops.adopt;

import io.moldau.broker.lifecycle.AdoptionMark;
import io.moldau.broker.lifecycle.PositionFile;
import io.moldau.common.disk.FileFormat;
import io.moldau.log.producer.ProducerSnapshot;
import io.moldau.log.recovery.CleanShutdownMarker;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.space.DirectorySpace;
import io.moldau.log.storage.LogStorage;
import io.moldau.metadata.quorum.admission.AdmissionFiles;
import io.moldau.metadata.quorum.admission.AdoptedMetadata;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// Hands a node's directories from Kafka to Moldau, and back. Both can be repeated after an interruption: a node
/// starts only when every directory with data has its [AdoptionMark], and the marks are written last.
public final class Handover {

    private static final String QUORUM_DIRECTORY = "__cluster_metadata";
    private static final Pattern PARTITION = Pattern.compile(".+-\\d+");

    public enum State {
        /// Kafka's, or nobody's.
        NOT_ADOPTED,
        /// Moldau has not started yet.
        ADOPTED,
        /// Moldau has started, but has had no metadata and so has changed no topic.
        STARTED,
        /// Moldau has had metadata: Kafka's is outdated.
        JOINED
    }

    private final LogStorage storage;
    private final KafkaNode node;

    public Handover(LogStorage storage, KafkaNode node) {
        this.storage = storage;
        this.node = node;
    }

    public State state() throws IOException {
        Path metadata = node.metadataLogDir();
        boolean marked = storage.exists(metadata.resolve(AdoptionMark.FILE_NAME));
        boolean retired = storage.exists(node.retiredLog())
                || (storage.exists(node.kraftLog()) && !storage.isDirectory(node.kraftLog()));
        if (new AdmissionFiles(metadata.resolve(QUORUM_DIRECTORY)).hasLog()
                || node.directories().stream().anyMatch(it -> storage.exists(it.resolve(PositionFile.NAME)))
                || (retired && !marked)) {
            return State.JOINED;
        }
        if (retired) {
            return State.STARTED;
        }
        return marked ? State.ADOPTED : State.NOT_ADOPTED;
    }

    /// Adds files, and changes none of Kafka's. For a node that Moldau has not started on.
    public void adopt(Inspection.Result result) throws IOException {
        removeOwnFiles();
        if (node.isController()) {
            storage.replace(
                    node.metadataLogDir().resolve(AdoptedMetadata.FILE_NAME),
                    result.metadata().toBytes(),
                    true);
        }
        for (Path directory : node.directories()) {
            if (storage.exists(directory.resolve("meta.properties"))) {
                result.mark().write(storage, directory);
            }
        }
    }

    /// Whether [#undo] is safe; if not, the findings say why.
    public boolean mayUndo(Findings findings) throws IOException {
        for (Path directory : node.directories()) {
            DirectoryChecks.checkStopped(directory, findings);
        }
        if (state() == State.JOINED) {
            findings.block(
                    "joined",
                    "This node has been part of a running Moldau cluster, so Kafka's metadata is outdated.",
                    "Restore all nodes from a backup, or copy the topics to a new Kafka cluster with MirrorMaker 2.");
        } else if (storage.isDirectory(node.kraftLog()) == storage.isDirectory(node.retiredLog())) {
            findings.block(
                    "no_metadata",
                    "Exactly one of " + node.kraftLog() + " and " + node.retiredLog() + " must be a folder.",
                    "Use the settings that the node was adopted with. If both exist, the second is the original:"
                            + " move the first away.");
        }
        return !findings.blocked();
    }

    /// Returns the directories to Kafka. Call only if [#mayUndo].
    public void undo() throws IOException {
        for (Path directory : node.directories()) {
            requestRecoveryOfMoves(directory);
        }
        if (storage.isDirectory(node.retiredLog())) {
            storage.delete(node.kraftLog());
            storage.rename(node.retiredLog(), node.kraftLog());
            storage.syncDirectory(node.metadataLogDir());
        }
        removeOwnFiles();
    }

    /// Moldau's clean stop has not recovered the copy of an unfinished move. Kafka would trust that copy's time index,
    /// and its retention would delete records.
    private void requestRecoveryOfMoves(Path directory) throws IOException {
        Path marker = directory.resolve(CleanShutdownMarker.FILE_NAME);
        if (storage.exists(marker)
                && CleanShutdownMarker.isOwn(storage, directory)
                && storage.list(directory).stream().anyMatch(name -> name.endsWith("-future"))) {
            storage.delete(marker);
            storage.syncDirectory(directory);
        }
    }

    /// The marks go last: without them a directory that still has other files of ours would pass as Moldau's.
    private void removeOwnFiles() throws IOException {
        Path metadata = node.metadataLogDir();
        if (storage.exists(metadata.resolve(AdoptionMark.FILE_NAME))) {
            // A fingerprint that no log has keeps the node from starting on what is left if this is interrupted.
            new AdoptionMark(1L << Integer.SIZE, 0).write(storage, metadata);
        }
        if (storage.isDirectory(metadata.resolve(QUORUM_DIRECTORY))) {
            storage.deleteTree(metadata.resolve(QUORUM_DIRECTORY));
        }
        for (Path directory : node.directories()) {
            if (!storage.isDirectory(directory)) {
                continue;
            }
            for (String name : storage.list(directory)) {
                // A partition's folder can have such a name too.
                if (isOwnFile(name) && !storage.isDirectory(directory.resolve(name))) {
                    storage.delete(directory.resolve(name));
                } else if (PARTITION.matcher(name).matches()) {
                    removeSnapshotOwners(directory.resolve(name));
                }
            }
            storage.syncDirectory(directory);
            storage.delete(directory.resolve(AdoptionMark.FILE_NAME));
            storage.syncDirectory(directory);
        }
    }

    /// Kafka keeps the snapshot of Moldau's stop if it rolls at that offset. With an owner it would make the gap that
    /// Kafka's compaction leaves there count as a loss.
    private void removeSnapshotOwners(Path folder) throws IOException {
        for (String name : storage.list(folder)) {
            if (SegmentFiles.offsetOf(name, SegmentFiles.PRODUCER_SNAPSHOT) >= 0) {
                byte[] content = storage.readAll(folder.resolve(name));
                if (ProducerSnapshot.owner(content).isPresent() && ProducerSnapshot.isIntact(content)) {
                    storage.replace(folder.resolve(name), ProducerSnapshot.withoutOwner(content), true);
                }
            }
        }
    }

    /// Not by the prefix alone: an operator may keep a backup or a settings file here. The mark is not among them.
    private static boolean isOwnFile(String name) {
        return (name.startsWith("moldau-") && FileFormat.of(name).isPresent())
                || DirectorySpace.isReserve(name)
                || List.of(
                                AdoptedMetadata.FILE_NAME,
                                AdoptedMetadata.FILE_NAME + ".tmp",
                                AdoptionMark.FILE_NAME + ".tmp")
                        .contains(name);
    }
}
