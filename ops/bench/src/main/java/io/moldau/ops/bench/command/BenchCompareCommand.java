package io.moldau.ops.bench.command;

import io.moldau.ops.bench.Comparison;
import io.moldau.ops.bench.Report;
import io.moldau.ops.bench.cell.Cell;
import io.moldau.ops.bench.cell.Cells;
import io.moldau.ops.bench.load.Clock;
import io.moldau.ops.bench.node.CommandSubject;
import io.moldau.ops.bench.node.KafkaSubject;
import io.moldau.ops.bench.node.MoldauSubject;
import io.moldau.ops.bench.node.PortFinder;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Stage.Effort;
import io.moldau.ops.bench.node.Subject;
import io.moldau.ops.cli.ClusterCommand;
import io.moldau.ops.cli.Tool;
import io.moldau.ops.cli.ToolContext;
import io.moldau.ops.cli.ToolException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `moldau bench compare`: Moldau beside another broker, on this machine.
@Command(
        name = "compare",
        description = {
            "Compares Moldau with Apache Kafka, or another broker that speaks its protocol, on this machine.",
            "",
            "Starts nodes of both, gives them the same load in turn, and prints medians. A ratio"
                    + " above 1 means that Moldau leads. CPU time is that of the broker's processes without the"
                    + " JIT compiler, and is reported on Linux only. Nodes use their own ports and directories,"
                    + " which are removed at the end. Ctrl-C stops early and prints the results so far.",
            "",
            "Other load on the machine distorts latencies and rates first: the JSON has the load"
                    + " average before every round."
        },
        footer = {
            "",
            "Examples:",
            "  moldau bench compare --peer ~/kafka_2.13-4.4.0",
            "  moldau bench compare --peer ~/kafka_2.13-4.4.0 --cells produce,read-large --out result.json",
            "  moldau bench compare --peer ~/kafka_2.13-4.4.0 --cells replicated --seconds 20 --first-minute",
            "  moldau bench compare --peer-command './start.sh {dir} {port} {controllerPort}' --quick",
            "  moldau bench compare --list"
        })
final class BenchCompareCommand implements Callable<Integer> {

    private static final Effort QUICK = new Effort(Duration.ofSeconds(2), 0.05);

    private final ToolContext context;

    @Option(
            names = "--peer",
            paramLabel = "DIR",
            description =
                    "An unpacked distribution of Apache Kafka, or a directory of its jars. Without a peer Moldau is"
                            + " measured alone.")
    private @Nullable Path peer;

    @Option(
            names = "--peer-command",
            paramLabel = "COMMAND",
            description = "Runs one node of another broker in the foreground, and prepares its directory if that is"
                    + " empty. {dir}, {port}, {controllerPort}, {heap}, {id}, {voters}, {replicas} and {settings}, a file"
                    + " of broker properties, are replaced.")
    private @Nullable String peerCommand;

    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            defaultValue = "",
            description = "Heap of every node, like 1g (default: what each broker ships with).")
    private String heap = "";

    @Option(
            names = "--cells",
            paramLabel = "NAME",
            split = ",",
            description = "What is measured, by the names or codes of --list (default: all).")
    private List<String> chosen = List.of();

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "How often each broker is measured in each cell (default: 3, with --quick 1).")
    private @Nullable Integer rounds;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "How long a load is measured in each round (default: 6, with --quick 2).")
    private @Nullable Integer seconds;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "Before a cell's first round, keep its load running until the JIT compiler is quiet, but no"
                    + " longer than this (default: 60 for the cells that share a cluster, with --quick 3; a fixed"
                    + " number of requests for the others).")
    private @Nullable Integer warmUp;

    @Option(
            names = "--first-minute",
            description = "Also measure the first minute of load on new nodes, with the JIT compiler's CPU time. Cells"
                    + " share nodes, so only the first cell on them has these figures.")
    private boolean firstMinute;

    @Option(
            names = "--quick",
            description = "One short round with little warm-up and data: shows that it works, proves nothing.")
    private boolean quick;

    @Option(names = "--list", description = "Only list the cells.")
    private boolean list;

    @Option(
            names = "--folder",
            paramLabel = "DIR",
            description = "Where nodes keep their temporary data, several GB (default: the working directory).")
    private @Nullable Path folder;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "Also write the JSON, with every round, into this file, after each cell.")
    private @Nullable Path out;

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    private final AtomicBoolean stopped = new AtomicBoolean();

    BenchCompareCommand(ToolContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException, IOException {
        List<Cell> cells = cells();
        if (list) {
            for (Cell cell : cells) {
                String code = cell.name().equals(cell.title()) ? "" : cell.name();
                context.out().println(String.format("%-4s %-25s %s", code, cell.title(), cell.description()));
            }
            context.out().flush();
            return ClusterCommand.DONE;
        }
        if (quick) {
            context.note("quick: so little warm-up and data shows that it works, and proves nothing");
        }
        Effort effort = effort();
        List<Subject> subjects = subjects();
        var clock = new Clock(context.time(), stopped::get);
        var ports = new PortFinder(ProcessHandle.current().pid());
        ResultFile file = out == null ? null : new ResultFile(out, context::note);
        Path top = createDataDirectory();
        List<Stage> stages = new ArrayList<>();
        for (Subject subject : subjects) {
            stages.add(new Stage(subject, top.resolve("broker-" + stages.size()), ports, clock, effort));
        }
        try (var _ = context.machine().onStop(() -> {
            stopped.set(true);
            stages.forEach(Stage::kill);
        })) {
            var system = ManagementFactory.getOperatingSystemMXBean();
            try {
                Report report = new Comparison(stages, clock, system::getSystemLoadAverage, context::note)
                        .run(conditions(subjects), cells, rounds(), file == null ? _ -> {} : file::saveSoFar);
                if (stopped.get()) {
                    context.note("stopped early: only the rounds that had ended are reported");
                }
                context.print(json, report.json(), report.table());
                if (file != null) {
                    file.saveFinal(report);
                }
                return report.isComplete() ? ClusterCommand.DONE : Tool.REFUSED;
            } finally {
                stages.forEach(Stage::kill);
                for (Stage stage : stages) {
                    stage.close();
                }
                Files.delete(top);
            }
        }
    }

    private Path createDataDirectory() {
        Path parent = (folder == null ? Path.of("") : folder).toAbsolutePath();
        try {
            return Files.createTempDirectory(parent, "moldau-bench-");
        } catch (IOException e) {
            throw new ToolException(
                    "The nodes cannot keep their data in " + parent + ": "
                            + (Files.isDirectory(parent) ? e : "it is not a directory") + ".",
                    "Name a directory that exists and that you can write to with --folder.");
        }
    }

    private static boolean isNamed(Cell cell, String name) {
        return cell.name().equalsIgnoreCase(name) || cell.title().equalsIgnoreCase(name);
    }

    private int rounds() {
        return atLeastOne("--rounds", rounds == null ? (quick ? 1 : 3) : rounds);
    }

    private Effort effort() {
        Effort usual = quick ? QUICK : new Effort(Duration.ofSeconds(6), 1);
        return new Effort(
                seconds == null ? usual.time() : Duration.ofSeconds(atLeastOne("--seconds", seconds)),
                usual.share(),
                Optional.ofNullable(warmUp).map(it -> Duration.ofSeconds(atLeastOne("--warm-up", it))),
                firstMinute ? Duration.ofSeconds(Math.round(60 * usual.share())) : Duration.ZERO);
    }

    private static int atLeastOne(String option, int given) {
        if (given < 1) {
            throw new ToolException(option + " is " + given + ", and must be 1 or more.", "Give another number.");
        }
        return given;
    }

    private List<Cell> cells() {
        List<Cell> all = Cells.all(BenchClientCells.all(context.clients()));
        for (String name : chosen) {
            if (all.stream().noneMatch(cell -> isNamed(cell, name))) {
                throw new ToolException(
                        "There is no cell '" + name + "'.", "'moldau bench compare --list' names all of them.");
            }
        }
        return chosen.isEmpty()
                ? all
                : all.stream()
                        .filter(cell -> chosen.stream().anyMatch(it -> isNamed(cell, it)))
                        .toList();
    }

    private List<Subject> subjects() throws IOException {
        String launcher = System.getProperty("moldau.launcher");
        if (launcher == null) {
            throw new ToolException(
                    "The launcher of nodes is not known.", "Run 'bin/moldau bench compare', which sets it.");
        }
        List<Subject> subjects = new ArrayList<>();
        subjects.add(new MoldauSubject("Moldau " + version(), Path.of(launcher), heap));
        if (peer != null && peerCommand != null) {
            throw new ToolException("--peer and --peer-command exclude each other.", "Give one of the two.");
        }
        if (peer != null) {
            try {
                Path java = Path.of(System.getProperty("java.home"), "bin", "java");
                subjects.add(KafkaSubject.of(java, peer, heap));
            } catch (IllegalArgumentException e) {
                throw new ToolException(
                        "--peer is not an Apache Kafka distribution: " + e.getMessage() + ".",
                        "Name the directory that its archive unpacks to, or start another broker by --peer-command.");
            }
        }
        if (peerCommand != null) {
            subjects.add(new CommandSubject("peer", peerCommand, heap));
        }
        return subjects;
    }

    private static String version() {
        return Objects.requireNonNullElse(
                BenchCompareCommand.class.getPackage().getImplementationVersion(), "(from classes)");
    }

    private Map<String, Object> conditions(List<Subject> subjects) {
        Map<String, Object> conditions = new LinkedHashMap<>();
        conditions.put("at", Instant.ofEpochMilli(context.time().milliseconds()).toString());
        conditions.put("processors", Runtime.getRuntime().availableProcessors());
        conditions.put("system", property("os.name") + " " + property("os.version") + " " + property("os.arch"));
        conditions.put("java", property("java.vm.name") + " " + property("java.vm.version"));
        conditions.put(
                "heaps",
                subjects.stream()
                        .map(it ->
                                it.heap().isEmpty() ? "as shipped" : it.heap().toLowerCase(Locale.ROOT))
                        .toList());
        conditions.put("rounds", rounds());
        conditions.put("seconds", effort().time().toSeconds());
        conditions.put("quick", quick);
        conditions.put("firstMinuteSeconds", effort().firstMinute().toSeconds());
        effort().warmUp().ifPresent(it -> conditions.put("warmUpSeconds", it.toSeconds()));
        return conditions;
    }

    private static String property(String name) {
        return Objects.requireNonNull(System.getProperty(name), name);
    }
}
