package io.moldau.ops.recovery;

import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TrashedTopic;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.recovery.MetadataCopyFormat;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The leader epochs in a broker's copy of the metadata, which include those that no local record has.
public final class CopiedEpochs {

    private CopiedEpochs() {}

    /// -1 if the log directory has no readable copy, or the copy has no partition.
    ///
    /// @param warnings is given the cause if a copy cannot be read
    public static int highest(Path directory, Consumer<String> warnings) {
        Path file = directory.resolve(MetadataCopyFormat.FILE_NAME);
        if (Files.notExists(file)) {
            return -1;
        }
        try (var in = new BufferedInputStream(Files.newInputStream(file))) {
            MetadataImage image = MetadataCopyFormat.read(file.toString(), in).image();
            return Stream.concat(
                            image.topics().topics().stream(),
                            image.trash().oldestFirst().stream().map(TrashedTopic::topic))
                    .flatMap(topic -> topic.partitions().values().stream())
                    .mapToInt(PartitionRegistration::leaderEpoch)
                    .max()
                    .orElse(-1);
        } catch (IOException e) {
            warnings.accept(file + " cannot be read, so only the leader epochs of the logs are skipped: " + e);
            return -1;
        }
    }
}
