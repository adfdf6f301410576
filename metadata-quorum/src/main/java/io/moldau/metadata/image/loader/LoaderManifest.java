package io.moldau.metadata.image.loader;

import io.moldau.metadata.image.MetadataProvenance;
import io.moldau.metadata.message.MetadataEntry;
import java.util.List;

/// How a new image came about.
public sealed interface LoaderManifest {

    /// Where the new image stands in the log.
    MetadataProvenance provenance();

    /// By entries of the log.
    ///
    /// @param entries empty if they are not known
    record LogDelta(MetadataProvenance provenance, int batches, long elapsedNanos, List<MetadataEntry> entries)
            implements LoaderManifest {
        public LogDelta(MetadataProvenance provenance, int batches, long elapsedNanos) {
            this(provenance, batches, elapsedNanos, List.of());
        }
    }

    /// By a snapshot; the delta is the difference from what the node knew before.
    record Snapshot(MetadataProvenance provenance, long elapsedNanos) implements LoaderManifest {}
}
