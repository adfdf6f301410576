package io.moldau.broker.lifecycle;

import io.moldau.common.Uuid;
import io.moldau.common.disk.NewerFormatException;
import io.moldau.log.storage.LogStorage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The latest metadata that this node has acted on, in this run or an earlier one. It goes with every request to a
/// controller, which refuses the node unless its own metadata contains it.
///
/// Advanced by [PositionWriter] on the metadata loader's thread; read by any.
public final class SeenMetadata {

    private static final Logger LOG = LoggerFactory.getLogger(SeenMetadata.class);

    private final Map<Path, MetadataPosition> atStart;
    private volatile MetadataPosition position;

    private SeenMetadata(Map<Path, MetadataPosition> atStart, MetadataPosition position) {
        this.atStart = atStart;
        this.position = position;
    }

    /// Reads what the directories hold. Changes nothing.
    ///
    /// @throws StartException if two of them belong to different incarnations of the cluster
    public static SeenMetadata read(LogStorage storage, Collection<Path> directories) {
        Map<Path, MetadataPosition> stored = new LinkedHashMap<>();
        Set<Uuid> superseded = new HashSet<>();
        for (Path directory : directories) {
            try {
                PositionFile.read(storage, directory)
                        .ifPresent(
                                found -> stored.put(directory.toAbsolutePath().normalize(), found));
                superseded.addAll(PositionFile.predecessors(storage, directory));
            } catch (NewerFormatException e) {
                throw new StartException(String.valueOf(e.getMessage()), e);
            } catch (IOException e) {
                // Without it less is deleted, never more, so the start goes on.
                LOG.warn("The metadata position of a directory is unknown and will be rewritten: {}", e.toString());
            }
        }
        Map.Entry<Path, MetadataPosition> latest = null;
        for (Map.Entry<Path, MetadataPosition> next : stored.entrySet()) {
            if (superseded.contains(next.getValue().incarnation())) {
                // It was offline when the node joined a recovered quorum.
                continue;
            }
            if (latest != null
                    && !latest.getValue().incarnation().equals(next.getValue().incarnation())) {
                throw new StartException("Data directory " + latest.getKey() + " belongs to incarnation "
                        + latest.getValue().incarnation() + " of the cluster, " + next.getKey() + " to incarnation "
                        + next.getValue().incarnation()
                        + ". Remove the directory that does not belong here from log.dirs, and keep its files.");
            }
            if (latest == null || next.getValue().offset() > latest.getValue().offset()) {
                latest = next;
            }
        }
        return new SeenMetadata(stored, latest == null ? MetadataPosition.NONE : latest.getValue());
    }

    /// [MetadataPosition#NONE] for a node that has seen nothing, or whose directories are of format version 0.
    public MetadataPosition position() {
        return position;
    }

    /// What the directory held when the node started; [MetadataPosition#NONE] if it held nothing.
    public MetadataPosition atStart(Path directory) {
        return atStart.getOrDefault(directory.toAbsolutePath().normalize(), MetadataPosition.NONE);
    }

    /// Whether the directory held a position when the node started.
    public boolean vouchesFor(Path directory) {
        return !atStart(directory).isNone();
    }

    /// Whether the image is known to be at least as new as every log in this directory. Controllers check only the
    /// latest position of all directories, and one that was away may be of another history.
    public boolean isCoveredBy(Path directory, MetadataImage image) {
        return vouchesFor(directory) && atStart(directory).isProvenPartOf(image);
    }

    /// @return false while the node replays what it had seen before
    boolean advance(MetadataPosition next) {
        if (next.isNone() || next.offset() <= position.offset()) {
            return false;
        }
        position = next;
        return true;
    }
}
