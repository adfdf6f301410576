package io.moldau.broker.lifecycle;

import io.moldau.broker.config.NodeConfig;
import io.moldau.common.disk.FileFormat;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Recognises the data directories of Apache Kafka. A node that started on one without `moldau adopt` would know none
/// of its topics, and Kafka could not start there afterwards.
public final class KafkaDirectories {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaDirectories.class);

    private static final String KRAFT_LOG = KafkaTakeover.KRAFT_LOG;
    private static final Pattern PARTITION = Pattern.compile(".+-\\d{1,9}");

    private KafkaDirectories() {}

    /// What keeps this node from using its directories. Changes nothing.
    public static List<String> findings(LogStorage storage, NodeConfig config) {
        List<Path> directories = KafkaTakeover.directories(config);
        List<String> findings = findings(storage, directories);
        Path metadata = config.metadataLogDir();
        if (findings.isEmpty()
                && directories.stream().anyMatch(it -> storage.exists(it.resolve(AdoptionMark.FILE_NAME)))
                && !storage.exists(metadata.resolve(KRAFT_LOG))
                && !storage.exists(metadata.resolve(KafkaTakeover.RETIRED_LOG))) {
            findings.add("This node was adopted, but Apache Kafka's metadata log is not in " + metadata
                    + ". Start it with the log.dirs and metadata.log.dir that 'moldau adopt' was run with.");
        }
        return findings;
    }

    /// One message for each directory that holds Kafka's data and is not adopted. Changes nothing.
    public static List<String> findings(LogStorage storage, Collection<Path> directories) {
        List<String> findings = new ArrayList<>();
        for (Path directory : directories) {
            try {
                if (storage.exists(directory.resolve(AdoptionMark.FILE_NAME))) {
                    outdatedAdoption(storage, directory).ifPresent(findings::add);
                } else if (isKafkas(storage, directory)) {
                    findings.add("Data directory " + directory + " holds the data of Apache Kafka. Nothing in it"
                            + " was changed. To take it over, stop Kafka and run 'moldau adopt' with this node's"
                            + " server.properties ('moldau adopt --check' is a dry run). Otherwise set log.dirs and"
                            + " metadata.log.dir to an empty directory, and copy the topics with MirrorMaker 2.");
                }
            } catch (IOException e) {
                // Opening the directory reports a disk that fails.
                LOG.debug("a data directory cannot be inspected directory={}", directory, e);
            }
        }
        return findings;
    }

    private static Optional<String> outdatedAdoption(LogStorage storage, Path directory) {
        Path log = directory.resolve(KRAFT_LOG);
        try {
            AdoptionMark mark = AdoptionMark.read(storage, directory).orElseThrow();
            if (!storage.isDirectory(log) || mark.fingerprint() == AdoptionMark.fingerprint(storage, log)) {
                return Optional.empty();
            }
            return Optional.of("Apache Kafka has run on data directory " + directory + " since it was adopted."
                    + " Nothing in it was changed. Stop Kafka on all nodes and run 'moldau adopt' again.");
        } catch (IOException e) {
            return Optional.of("The adoption of data directory " + directory + " cannot be verified: " + e.getMessage()
                    + ". Run 'moldau adopt' again, as the user that runs the node.");
        }
    }

    /// A directory that Kafka only formatted holds nothing to lose, and one that Moldau has run on is Moldau's.
    private static boolean isKafkas(LogStorage storage, Path directory) throws IOException {
        if (!storage.isDirectory(directory)) {
            return false;
        }
        List<String> names = storage.list(directory);
        if (names.contains("__cluster_metadata")
                || names.stream().anyMatch(name -> isJournal(storage, directory, name))) {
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

    private static boolean isJournal(LogStorage storage, Path directory, String name) {
        return name.startsWith("moldau-log-")
                && FileFormat.of(name).isPresent()
                && !storage.isDirectory(directory.resolve(name));
    }
}
