package io.moldau.metadata.quorum.admission;

import io.moldau.common.InvariantViolation;
import io.moldau.metadata.image.MetadataImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A controller's part in founding a cluster from Kafka's metadata, until it has metadata from the quorum.
///
/// Changed under the monitor of its [Admission]; the questions are for any thread.
final class Adoption {

    private final Path file;
    private final AdmissionFiles files;
    private volatile @Nullable AdoptedMetadata own;
    private volatile boolean outdated;

    Adoption(Path quorumDirectory, AdmissionFiles files) throws IOException {
        this.file = AdoptedMetadata.fileBeside(quorumDirectory);
        this.files = files;
        this.own = AdoptedMetadata.read(file).orElse(null);
        this.outdated = files.isOutdated();
    }

    /// Null if this controller has adopted nothing.
    @Nullable
    AdoptedCopy copy() {
        AdoptedMetadata metadata = own;
        return metadata == null ? null : metadata.copy();
    }

    /// Whether the first metadata must come from another controller.
    boolean isOutdated() {
        return outdated;
    }

    /// Durable on return, because the controller with the newer copy may be absent after a restart.
    void markOutdated() throws IOException {
        if (!outdated) {
            files.markOutdated();
            outdated = true;
        }
    }

    @Nullable
    MetadataImage image() {
        if (outdated) {
            throw new InvariantViolation("this controller leads an empty quorum, but another one has newer metadata"
                    + " of Apache Kafka. Start all controllers again.");
        }
        AdoptedMetadata metadata = own;
        return metadata == null ? null : metadata.image();
    }

    /// The quorum has metadata. The copy must go, or a later loss of the log would bring Kafka's metadata back.
    void finish() throws IOException {
        if (own != null) {
            Files.deleteIfExists(file);
            AdmissionFiles.sync(file.toAbsolutePath().resolveSibling("."));
            own = null;
        }
        if (outdated) {
            files.clearOutdated();
            outdated = false;
        }
    }
}
