package io.moldau.ops.cli;

import io.moldau.broker.config.NodeConfig;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.ops.NodeSettings;
import io.moldau.ops.SettingsCheck;
import io.moldau.ops.adopt.AdoptionReport;
import io.moldau.ops.adopt.Findings;
import io.moldau.ops.adopt.Handover;
import io.moldau.ops.adopt.Inspection;
import io.moldau.ops.adopt.KafkaNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `moldau adopt`: takes over one stopped node of Apache Kafka in place.
@Command(
        name = "adopt",
        description = {
            "Takes over the data directories of a stopped Apache Kafka node (KRaft) in place. Stop the whole cluster,"
                    + " run this on every broker and controller, then start Moldau with the same settings.",
            "",
            "No record is copied. --undo returns a node to Kafka until it has joined a running Moldau cluster. The"
                    + " exit status is 1 if something stands in the way; nothing is changed then."
        },
        footer = {
            "",
            "Examples:",
            "  moldau adopt --check server.properties",
            "  moldau adopt server.properties",
            "  moldau adopt --undo server.properties"
        })
final class AdoptCommand implements Callable<Integer> {

    private static final String UNCHANGED = "Nothing was changed.";

    private final ToolContext context;
    private final LogStorage storage = new NioLogStorage();
    private final Findings findings = new Findings();

    @Parameters(
            paramLabel = "FILE",
            arity = "0..1",
            description = "The node's server.properties; not needed if environment variables configure the node.")
    private @Nullable Path file;

    @Option(names = "--check", description = "Dry run: report all problems and change nothing. Kafka may be running.")
    private boolean check;

    @Option(names = "--undo", description = "Return the directories to Kafka.")
    private boolean undo;

    @Option(names = "-o", paramLabel = "KEY=VALUE", description = "Overrides a setting of the file; may be repeated.")
    private Map<String, String> overrides = Map.of();

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    AdoptCommand(ToolContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        if (file != null && !Files.isReadable(file)) {
            throw new ToolException(file + " cannot be read.", "Give the path of the node's server.properties.");
        }
        try {
            NodeSettings.Loaded settings = NodeSettings.load(
                    Optional.ofNullable(file), overrides, context.machine().environment());
            KafkaNode node = KafkaNode.of(settings.settings());
            var handover = new Handover(storage, node);
            AdoptionReport report = undo ? undo(handover) : adopt(handover, node, settings);
            context.print(json, report.json(), report.text());
            return findings.blocked() ? Tool.REFUSED : ClusterCommand.DONE;
        } catch (IOException e) {
            throw new ToolException(
                    "A data directory cannot be read or written: " + e + ".",
                    "Run the command as the user that runs the node, and check the disk. It is safe to repeat.");
        }
    }

    private AdoptionReport adopt(Handover handover, KafkaNode node, NodeSettings.Loaded settings) throws IOException {
        Handover.State state = handover.state();
        if (state == Handover.State.STARTED || state == Handover.State.JOINED) {
            return new AdoptionReport(state, null, findings, "Moldau has already run on this node. " + UNCHANGED);
        }
        SettingsCheck checked = SettingsCheck.beforeAdoption(settings);
        NodeConfig config = NodeConfig.inspect(settings.settings()).usable();
        // The launcher gives this command the heap that it would give the node.
        Inspection.Result result = new Inspection(storage, node, findings, context::note)
                .run(config, checked, Runtime.getRuntime().maxMemory())
                .orElse(null);
        if (result == null || findings.blocked()) {
            return new AdoptionReport(state, result, findings, "This node cannot be adopted yet. " + UNCHANGED);
        }
        if (check) {
            return new AdoptionReport(state, result, findings, "This node can be adopted. " + UNCHANGED);
        }
        handover.adopt(result);
        return new AdoptionReport(
                Handover.State.ADOPTED,
                result,
                findings,
                "This node is adopted. Adopt the other nodes, then start Moldau on all of them with the same settings.");
    }

    private AdoptionReport undo(Handover handover) throws IOException {
        if (!handover.mayUndo(findings)) {
            return new AdoptionReport(
                    handover.state(), null, findings, "This node cannot return to Kafka. " + UNCHANGED);
        }
        if (check) {
            return new AdoptionReport(handover.state(), null, findings, "This node can return to Kafka. " + UNCHANGED);
        }
        handover.undo();
        return new AdoptionReport(
                Handover.State.NOT_ADOPTED,
                null,
                findings,
                "This node is Kafka's again. Start Kafka only when this has succeeded on every node.");
    }
}
