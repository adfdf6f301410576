package io.moldau.ops.cli;

import io.moldau.broker.NodeServices;
import io.moldau.broker.lifecycle.StartException;
import io.moldau.common.disk.NewerFormatException;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.recovery.RecoveredMetadata;
import io.moldau.metadata.recovery.RecoveryRefusal;
import io.moldau.metadata.recovery.RecoverySources;
import io.moldau.ops.recovery.RecoveryPrintout;
import io.moldau.ops.recovery.RecoveryRisks;
import io.moldau.ops.recovery.RecoveryTarget;
import io.moldau.ops.recovery.RehearsalCopies;
import io.moldau.ops.recovery.Survivors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `moldau quorum recover`: makes a quorum of one from what is left of the metadata.
@Command(
        name = "recover",
        description = {
            "Makes a stopped controller the only voter of a new quorum, after a majority of the controllers was lost"
                    + " for good.",
            "",
            "It continues the newest metadata among the surviving controllers' logs and the brokers' copies"
                    + " (moldau-metadata-copy in their first log directory), and prints what may be lost. Without"
                    + " --confirm nothing is changed. The old voters are fenced unless they still serve the same brokers, the old log is kept, and each"
                    + " partition waits for all its replicas and is led by the longest log.",
            "",
            "Retention, compaction and the balancer stay paused until --finish, which is sent to the running cluster."
        },
        footer = {
            "",
            "Examples:",
            "  moldau quorum recover --data data1 --from copy-of-4 --from copy-of-5",
            "  moldau quorum recover --data empty --node-id 1 --from copy-of-4 --without-broker 5 --confirm",
            "  moldau quorum recover --without-broker 5 --confirm",
            "  moldau quorum recover --finish",
            "  moldau quorum recover --rehearsal --data copy-of-data1 --from copy-of-data4 --confirm",
            "  moldau quorum recover --rehearsal --log-dirs copy-of-data4 --confirm"
        })
final class QuorumRecoverCommand implements Callable<Integer> {
    /// How long a running controller may take to name its leader, without `--timeout`.
    private static final int LEADER_SECONDS = 5;

    private final ToolContext context;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "The metadata.log.dir, or first log directory, of the controller to recover. It may be"
                    + " empty; a log or a copy in it is a source.")
    private @Nullable Path data;

    @Option(
            names = "--from",
            paramLabel = "PATH",
            arity = "1..*",
            description = "More sources: brokers' copies, or data directories of brokers and controllers.")
    private List<Path> from = List.of();

    @Option(names = "--node-id", paramLabel = "ID", description = "The controller's node.id, if --data is empty.")
    private @Nullable Integer nodeId;

    @Option(
            names = "--without-broker",
            paramLabel = "ID",
            split = ",",
            description = "Goes on without a broker whose data is gone. Records that it alone has are lost. Without"
                    + " --data this is sent to the running cluster.")
    private List<Integer> withoutBrokers = List.of();

    @Option(
            names = "--without-copies",
            description = "Goes on although the copies of some brokers are missing. Partitions still wait for them.")
    private boolean withoutCopies;

    @Option(
            names = "--rehearsal",
            description = "Recovers copies as another cluster, which fences no voter of the original and which the"
                    + " original's nodes refuse. The directory of --data leaves its cluster; --from is only read.")
    private boolean rehearsal;

    @Option(
            names = "--log-dirs",
            paramLabel = "DIR",
            arity = "1..*",
            description = "With --rehearsal, instead of --data: moves copies of log directories to the rehearsal's"
                    + " cluster.")
    private List<Path> logDirs = List.of();

    @Option(names = "--confirm", description = "Confirms the change.")
    private boolean confirm;

    @Option(names = "--finish", description = "Ends the recovery: retention, compaction and the balancer resume.")
    private boolean finish;

    @Mixin
    private final ClusterOptions options = new ClusterOptions();

    QuorumRecoverCommand(ToolContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        Path directory = data;
        if (!logDirs.isEmpty()) {
            return onDisk(logDirs, this::convertCopies);
        }
        if (directory == null) {
            alterRunningRecovery();
            return ClusterCommand.DONE;
        }
        if (finish) {
            throw new ToolException(
                    "--finish and --data exclude each other.",
                    "Recover with --data, start the controller, and check the cluster before --finish.");
        }
        checkPaths(directory);
        return onDisk(List.of(directory), () -> {
            try (var target = new RecoveryTarget(directory)) {
                RecoveryPrintout printout = recover(directory, target);
                context.print(options.json(), printout.json(), printout.text());
            }
        });
    }

    private interface DiskStep {
        void run() throws IOException;
    }

    private static int onDisk(List<Path> directories, DiskStep step) {
        try {
            step.run();
            return ClusterCommand.DONE;
        } catch (RecoveryRefusal e) {
            throw new ToolException(String.valueOf(e.getMessage()), e.remedy());
        } catch (NewerFormatException e) {
            throw new ToolException(String.valueOf(e.getMessage()), NewerDirectories.REMEDY);
        } catch (IOException | StartException e) {
            throw new ToolException(
                    "The recovery in "
                            + directories.stream().map(Path::toString).collect(Collectors.joining(", ")) + " failed: "
                            + e + ".",
                    "No log was deleted. Check disk space and permissions, and run the same command again.");
        }
    }

    private void convertCopies() throws IOException {
        if (!rehearsal
                || data != null
                || !from.isEmpty()
                || nodeId != null
                || withoutCopies
                || finish
                || !withoutBrokers.isEmpty()) {
            throw new ToolException(
                    "--log-dirs needs --rehearsal, and excludes the options of a recovery.",
                    "Recover the controller's copy with --rehearsal --data, and convert the others in a second command.");
        }
        logDirs.forEach(NewerDirectories::refuse);
        RehearsalCopies copies = RehearsalCopies.convert(logDirs, confirm);
        context.print(options.json(), copies.json(), copies.text());
    }

    private void alterRunningRecovery() {
        if (rehearsal) {
            // It would not keep the request from reaching the original.
            throw new ToolException(
                    "--rehearsal needs --data or --log-dirs.",
                    "For a rehearsal that is running, leave it out and give that cluster's address.");
        }
        if (!from.isEmpty() || nodeId != null || withoutCopies || (!finish && withoutBrokers.isEmpty())) {
            throw new ToolException(
                    "No directory to recover was named.",
                    "Give the data directory of a stopped controller with --data.");
        }
        if (!withoutBrokers.isEmpty() && !confirm) {
            throw new ToolException(
                    "Going on without the brokers " + withoutBrokers + " loses the records that they alone have.",
                    "Start them with their data if that is possible. Otherwise repeat with --confirm.");
        }
        try (Cluster cluster = context.clusters().apply(options.properties())) {
            new RunningRecovery(context, cluster, options.json()).alter(withoutBrokers, finish);
        }
    }

    private void checkPaths(Path directory) {
        if (!Files.isDirectory(directory)) {
            throw new ToolException(
                    "There is no directory " + directory + ".",
                    "Name the controller's data directory. For a new disk, create it as the user that runs the node.");
        }
        if (Files.exists(directory.resolve("quorum.properties"))) {
            throw new ToolException(
                    directory + " is the directory of a metadata log.", "Name the data directory that contains it.");
        }
        for (Path path : from) {
            if (!Files.exists(path)) {
                throw new ToolException("There is no file or directory " + path + ".", "Correct --from.");
            }
        }
        paths(directory).forEach(NewerDirectories::refuse);
    }

    private List<Path> paths(Path directory) {
        return Stream.concat(Stream.of(directory), from.stream())
                .map(Path::normalize)
                .distinct()
                .toList();
    }

    private RecoveryPrintout recover(Path directory, RecoveryTarget target) throws IOException {
        int id = target.nodeId(nodeId);
        Survivors found = Survivors.read(paths(directory));
        Survivors survivors = rehearsal ? found.forRehearsal() : found;
        if (survivors.sources().isEmpty()) {
            survivors.unreadable().forEach(context::note);
        }
        RecoverySources sources = RecoverySources.of(survivors.sources());
        MetadataImage newest = sources.newest().image();
        target.checkIdentity(id, newest.cluster().clusterId(), rehearsal);
        new LostQuorumCheck(context, options.hasTimeout() ? options.properties() : options.properties(LEADER_SECONDS))
                .run(newest, id);
        SortedSet<Integer> without = skippedBrokers(sources);
        SortedSet<Integer> missing = sources.missingCopies();
        missing.removeAll(without);
        RecoveryRisks risks = RecoveryRisks.of(survivors, sources, without);
        if ((!missing.isEmpty() || sources.endsUnconfirmed()) && !withoutCopies) {
            String cause = missing.isEmpty()
                    ? sources.newest().name() + " is corrupt after offset " + newest.offset()
                            + ", and no broker's copy was read."
                    : "The metadata copies of the brokers " + missing
                            + " are missing or corrupt, and may be the newest.";
            String remedy = "Copy moldau-metadata-copy from each one's first log directory, which works while it runs,"
                    + " and name the files with --from. To go on without them, use --without-copies, or"
                    + " --without-broker for a broker whose data is gone.";
            if (confirm) {
                risks.warnings().forEach(context::note);
                throw new ToolException(cause, remedy);
            }
            context.note(cause + " " + remedy);
        }
        if (!confirm) {
            return new RecoveryPrintout(id, sources, risks, missing, without, null, null);
        }
        target.checkOwner(System.getProperty("user.name", ""));
        RandomGenerator random = NodeServices.real().random();
        MetadataImage recovered =
                RecoveredMetadata.of(sources, without, context.time().milliseconds(), random);
        if (rehearsal) {
            target.convertForRehearsal();
        }
        Path kept = target.install(recovered, id, random).orElse(null);
        return new RecoveryPrintout(id, sources, risks, missing, without, recovered, kept);
    }

    private SortedSet<Integer> skippedBrokers(RecoverySources sources) {
        var without = new TreeSet<>(withoutBrokers);
        SortedSet<Integer> known = sources.brokers();
        if (!known.containsAll(without)) {
            throw new ToolException(
                    "--without-broker names " + without + ", but the brokers are " + known + ".", "Correct the ids.");
        }
        return without;
    }
}
