package io.moldau.broker.lifecycle;

import io.moldau.common.Uuid;
import io.moldau.log.storage.LogStorage;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Ends an adopted node whose first metadata is older than what it had seen under Kafka, as when the controllers
/// were restored from a backup or started empty. Must be the first publisher. Runs on the metadata loader's thread.
///
/// Kafka's broker epochs are offsets of its metadata log, and an adopted cluster continues them after that log's
/// end. So the last broker epoch shows how far the adopted log reached.
public final class AdoptionCheck implements MetadataPublisher {

    private final LogStorage storage;
    private final List<Path> directories;
    private boolean passed;

    public AdoptionCheck(LogStorage storage, List<Path> directories) {
        this.storage = storage;
        this.directories = List.copyOf(directories);
    }

    @Override
    public String name() {
        return "adoption check";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        if (passed || newImage.isEmpty()) {
            return;
        }
        try {
            List<Path> marked = directories.stream()
                    .filter(directory -> storage.exists(directory.resolve(AdoptionMark.FILE_NAME)))
                    .toList();
            for (Path directory : marked) {
                Optional<AdoptionMark> mark = AdoptionMark.read(storage, directory);
                if (mark.isPresent() && isOlder(newImage, mark.get())) {
                    new AdoptionMark(
                                    mark.get().fingerprint(),
                                    mark.get().lastChangeOffset(),
                                    newImage.cluster().incarnation())
                            .write(storage, directory);
                    throw new StartException("The controllers' metadata is older than what this node had seen under"
                            + " Apache Kafka (offset " + mark.get().lastChangeOffset() + "). The controllers were"
                            + " not adopted, or not from their latest directories. Only if the newer metadata is"
                            + " lost for good, back up " + marked + " and delete the file " + AdoptionMark.FILE_NAME
                            + " in each: the node then accepts the older metadata.");
                }
            }
            for (Path directory : marked) {
                storage.delete(directory.resolve(AdoptionMark.FILE_NAME));
                storage.syncDirectory(directory);
            }
            passed = true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Each registration raises the last broker epoch, so a node that is restarted again and again would pass in the
    /// end if it did not remember its refusal.
    private static boolean isOlder(MetadataImage image, AdoptionMark mark) {
        return mark.lastChangeOffset() >= image.cluster().lastBrokerEpoch()
                || (!mark.refused().equals(Uuid.ZERO)
                        && mark.refused().equals(image.cluster().incarnation()));
    }
}
