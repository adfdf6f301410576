package io.moldau.ops.cli;

import io.moldau.metadata.quorum.admission.AdmissionFiles;
import io.moldau.metadata.quorum.admission.OperatorOrder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// A command that makes the decision for which a controller without a metadata log waits. It works on the
/// controller's directory, as there is no quorum to ask.
abstract class QuorumOrderCommand implements Callable<Integer> {

    private final ToolContext context;
    private final OperatorOrder order;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            required = true,
            description = "The controller's metadata.log.dir, or its first log directory.")
    private Path data = Path.of("");

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    QuorumOrderCommand(ToolContext context, OperatorOrder order) {
        this.context = context;
        this.order = order;
    }

    @Override
    public Integer call() {
        if (!Files.isDirectory(data)) {
            throw new ToolException(
                    "There is no directory " + data + ".",
                    "Run the command on the controller's machine, with the directory that its /ready names.");
        }
        NewerDirectories.refuse(data);
        Path directory = data.resolve("__cluster_metadata");
        try {
            var files = new AdmissionFiles(directory);
            if (files.hasLog() && (order == OperatorOrder.FOUND || !files.isRecovering())) {
                throw new ToolException(
                        directory + " holds a metadata log.",
                        "The command is for a controller that has lost its log. Keep this directory as it is.");
            }
            order.leaveIn(directory);
        } catch (IOException e) {
            throw new ToolException(
                    "The order cannot be written to " + directory + ": " + e + ".",
                    "Run the command as the user that runs the node.");
        }
        context.print(
                json,
                Map.of("order", order.command(), "directory", directory.toString()),
                "The order is in " + directory + ". The controller takes it at once if it is waiting, else at its next"
                        + " start; its log and /ready show the outcome.");
        return ClusterCommand.DONE;
    }

    /// `moldau quorum found`.
    @Command(
            name = "found",
            description = {
                "Lets a waiting controller bootstrap a new, empty cluster.",
                "",
                "For a new cluster whose controllers are not all there, and for one whose metadata is lost for good."
                        + " Brokers with data of an earlier cluster do not join it. The controller ignores the order if"
                        + " another one that responds has a metadata log."
            },
            footer = {"", "Examples:", "  moldau quorum found --data data1"})
    static final class Found extends QuorumOrderCommand {
        Found(ToolContext context) {
            super(context, OperatorOrder.FOUND);
        }
    }

    /// `moldau quorum resume`.
    @Command(
            name = "resume",
            description = {
                "Lets a voter that has lost its disk vote, so that the best remaining metadata log can lead.",
                "",
                "For voters of controller.quorum.voters, when a majority has lost its logs for good. Start every"
                        + " controller that has a log first: changes that none of the running ones holds are lost. Run"
                        + " it on as many empty voters as a majority needs."
            },
            footer = {"", "Examples:", "  moldau quorum resume --data data2"})
    static final class Resume extends QuorumOrderCommand {
        Resume(ToolContext context) {
            super(context, OperatorOrder.RESUME);
        }
    }
}
