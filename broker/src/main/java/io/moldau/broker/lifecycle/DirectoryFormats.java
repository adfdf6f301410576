package io.moldau.broker.lifecycle;

import io.moldau.common.disk.NewerFormatException;
import io.moldau.log.dir.LogDirFormats;
import io.moldau.log.storage.LogStorage;
import io.moldau.metadata.MetadataQuorumNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Recognises data directories that a newer release has written. A node and every offline command ask before
/// they lock, create or change any file.
public final class DirectoryFormats {

    private static final Logger LOG = LoggerFactory.getLogger(DirectoryFormats.class);

    private interface Check {
        void run() throws IOException;
    }

    private DirectoryFormats() {}

    /// One message for each directory that this release is too old for. Changes nothing.
    public static List<String> findings(LogStorage storage, Collection<Path> directories) {
        List<String> findings = new ArrayList<>();
        for (Path directory : directories) {
            try {
                run(directory, () -> MetaProperties.checkStamp(storage, directory));
                run(directory, () -> MetadataQuorumNode.checkStamp(directory.resolve("__cluster_metadata")));
                run(directory, () -> PositionFile.read(storage, directory));
                run(directory, () -> LogDirFormats.check(storage, directory));
            } catch (NewerFormatException e) {
                findings.add(String.valueOf(e.getMessage()));
            }
        }
        return findings;
    }

    private static void run(Path directory, Check check) throws NewerFormatException {
        try {
            check.run();
        } catch (NewerFormatException e) {
            throw e;
        } catch (IOException e) {
            // The reader of that file reports a disk that fails, or corruption.
            LOG.debug("a format version cannot be read directory={}", directory, e);
        }
    }
}
