package io.moldau.ops.cli;

import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.lifecycle.SeenMetadata;
import io.moldau.broker.lifecycle.StartException;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.ops.report.Scraped;
import java.net.URI;
import java.util.Optional;

/// Finds the source under which a cluster writes its backups. Settings cannot show it, because a drill has the same.
/// Functions.
final class OwnSource {

    private OwnSource() {}

    /// Reads the metrics, because they need no credentials, so a scheduled job needs only those of the store.
    static String ofBroker(Machine machine, URI node) {
        if (node.getHost() == null || !("http".equals(node.getScheme()) || "https".equals(node.getScheme()))) {
            throw new ToolException("--node " + node + " is not an HTTP URL.", "Write it as http://HOST:9644.");
        }
        Machine.Answer response = machine.get(node.resolve("/metrics"));
        String cause = switch (response.status()) {
            case 0 -> response.body();
            case 200 -> "it has no metric moldau_backup_source";
            default -> "status " + response.status();
        };
        return new Scraped(response.body())
                .values("moldau_backup_source").keySet().stream()
                        .findFirst()
                        .orElseThrow(() -> new ToolException(
                                "Nothing was pruned: " + node + " does not report its cluster's source: " + cause + ".",
                                "Name the admin listener of a running broker that has this release and"
                                        + " moldau.backup.url, or use --source."));
    }

    /// Empty if this machine has none of the node's data. The node may be running.
    static Optional<String> ofDirectories(NodeConfig config) {
        try {
            MetadataPosition seen =
                    SeenMetadata.read(new NioLogStorage(), config.logDirs()).position();
            return seen.isNone()
                    ? Optional.empty()
                    : Optional.of(seen.incarnation().toString());
        } catch (StartException e) {
            throw new ToolException("Nothing was pruned: " + e.getMessage(), "Use --node or --source instead.");
        }
    }
}
