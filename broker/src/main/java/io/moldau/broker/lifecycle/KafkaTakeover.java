package io.moldau.broker.lifecycle;

import io.moldau.broker.config.NodeConfig;
import io.moldau.log.storage.LogStorage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// The first start of an adopted node retires Kafka's metadata log. The folder is renamed, and a file takes its name,
/// so that Kafka fails before it opens a partition: with its outdated metadata it would discard newer topics.
public final class KafkaTakeover {

    public static final String KRAFT_LOG = "__cluster_metadata-0";
    public static final String RETIRED_LOG = KRAFT_LOG + ".kafka";

    private static final String NOTICE = "Moldau has taken this directory over. This file keeps Apache Kafka from"
            + " starting here with outdated metadata. See 'moldau adopt --help'.\n";

    private KafkaTakeover() {}

    /// Where Kafka keeps data. Unlike Moldau, it also uses the `metadata.log.dir` of a node that is only a broker.
    public static List<Path> directories(NodeConfig config) {
        return Stream.concat(config.logDirs().stream(), Stream.of(config.metadataLogDir()))
                .distinct()
                .toList();
    }

    /// Does nothing unless the node was adopted. Continues a takeover that was interrupted.
    ///
    /// @throws StartException if a directory is Kafka's and not adopted, or Kafka has run since or still runs
    public static void run(LogStorage storage, NodeConfig config) {
        List<String> findings = KafkaDirectories.findings(storage, config);
        if (!findings.isEmpty()) {
            throw new StartException(String.join(" ", findings));
        }
        Path directory = config.metadataLogDir();
        if (!storage.exists(directory.resolve(AdoptionMark.FILE_NAME))) {
            return;
        }
        Path log = directory.resolve(KRAFT_LOG);
        try (Closeable _ = storage.lock(directory.resolve(".lock"))) {
            if (storage.isDirectory(log)) {
                storage.rename(log, directory.resolve(RETIRED_LOG));
            }
            if (!storage.exists(log)) {
                storage.replace(log, NOTICE.getBytes(StandardCharsets.UTF_8), true);
            }
        } catch (IOException e) {
            throw new StartException(
                    "Data directory " + directory + " cannot be taken over: " + e.getMessage()
                            + ". Stop Apache Kafka, and run Moldau as the user that owns the directory.",
                    e);
        }
    }
}
