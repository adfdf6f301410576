package io.moldau.broker.lifecycle;

import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Recognises the data directories of Apache Kafka. Moldau cannot read their metadata, so a node that started on one
/// would know none of its topics, and Kafka could not start there afterwards.
public final class KafkaDirectories {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaDirectories.class);

    private static final String KRAFT_LOG = "__cluster_metadata-0";
    private static final Pattern PARTITION = Pattern.compile(".+-\\d{1,9}");

    private KafkaDirectories() {}

    /// One message for each directory that holds Kafka's data. Changes nothing.
    public static List<String> findings(LogStorage storage, Collection<Path> directories) {
        List<String> findings = new ArrayList<>();
        for (Path directory : directories) {
            try {
                if (isKafkas(storage, directory)) {
                    findings.add("Data directory " + directory + " holds the data of Apache Kafka, whose metadata"
                            + " Moldau cannot read. Nothing in it was changed. Name an empty directory in log.dirs and"
                            + " metadata.log.dir, and copy the topics over with MirrorMaker 2.");
                }
            } catch (IOException e) {
                // Opening the directory reports a disk that fails.
                LOG.debug("a data directory cannot be inspected directory={}", directory, e);
            }
        }
        return findings;
    }

    /// A directory that Kafka only formatted holds nothing to lose, and one that Moldau has run on is Moldau's.
    private static boolean isKafkas(LogStorage storage, Path directory) throws IOException {
        if (!storage.isDirectory(directory)) {
            return false;
        }
        List<String> names = storage.list(directory);
        if (names.stream().anyMatch(name -> name.startsWith("moldau-log-") || name.equals("__cluster_metadata"))) {
            return false;
        }
        if (!names.contains(MetaProperties.FILE_NAME)) {
            return names.contains(KRAFT_LOG);
        }
        byte[] identity = storage.readAll(directory.resolve(MetaProperties.FILE_NAME));
        return !new String(identity, StandardCharsets.UTF_8).startsWith(MetaProperties.CHECKSUM)
                && names.stream()
                        .anyMatch(name ->
                                PARTITION.matcher(name).matches() && storage.isDirectory(directory.resolve(name)));
    }
}
