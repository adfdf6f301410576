package io.moldau.ops.cli;

import io.moldau.broker.backup.BackupPruning;
import io.moldau.broker.backup.BackupStore;
import io.moldau.broker.backup.BackupVerification;
import io.moldau.broker.backup.CutGaps;
import io.moldau.broker.backup.CutName;
import io.moldau.broker.backup.ForkMarks;
import io.moldau.broker.backup.PruneOwnership;
import io.moldau.broker.backup.PruneRetentions;
import io.moldau.broker.backup.RivalCuts;
import io.moldau.broker.config.ConfiguredStores;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.store.RealStores;
import io.moldau.common.config.ConfigException;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreSettings;
import io.moldau.metadata.message.SavedCut;
import io.moldau.ops.NodeSettings;
import io.moldau.ops.report.TextTable;
import io.moldau.ops.report.Words;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The commands of `moldau backup` that need only the store, and so work when the cluster is gone.
abstract class BackupStoreCommand implements Callable<Integer> {
    final ToolContext context;

    @Option(names = "--url", paramLabel = "URL", description = "The store. Default: moldau.backup.url of the settings.")
    private @Nullable String url;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "A node's settings, for the store and its credentials.")
    private @Nullable Path config;

    @Option(
            names = "--source",
            paramLabel = "ID",
            description = "The cluster whose backups are meant, if the store has several.")
    String source = "";

    @Option(names = "--json", description = "Print JSON.")
    boolean json;

    BackupStoreCommand(ToolContext context) {
        this.context = context;
    }

    abstract void run(BackupStore store) throws StoreException;

    @Override
    public final Integer call() {
        try (ObjectStore objects = new RealStores(
                        new NioLogStorage(), new SplittableRandom(context.time().nanoseconds()))
                .open(settings())) {
            run(new BackupStore(objects));
            return ClusterCommand.DONE;
        } catch (StoreException e) {
            throw new ToolException(
                    String.valueOf(e.getMessage()),
                    "Check the store's settings and 'moldau backup list', then run the command again.");
        }
    }

    private StoreSettings settings() {
        try {
            return ConfiguredStores.backup(nodeConfig())
                    .orElseThrow(() -> new ToolException(
                            "No backup store was named.", "Give --url, or --config with moldau.backup.url."));
        } catch (ConfigException e) {
            throw new ToolException(String.valueOf(e.getMessage()), "Correct --url or the settings.");
        }
    }

    private NodeConfig nodeConfig() {
        Map<String, String> overrides = url == null ? Map.of() : Map.of("moldau.backup.url", url);
        Map<String, String> all = NodeSettings.load(
                        Optional.ofNullable(config),
                        overrides,
                        context.machine().environment())
                .settings();
        return NodeConfig.fromProperties(all);
    }

    /// Without `--config`, the data directory is a default, and may be any node's.
    Optional<String> sourceOfConfiguredNode() {
        return config == null ? Optional.empty() : OwnSource.ofDirectories(nodeConfig());
    }

    List<CutName> cuts(BackupStore store) throws StoreException {
        return store.cuts().stream()
                .filter(cut -> source.isEmpty() || cut.source().equals(source))
                .toList();
    }

    @Command(
            name = "list",
            description = "Lists the cuts that can be restored, newest first.",
            footer = {
                "",
                "Examples:",
                "  moldau backup list --url file:/backups",
                "  moldau backup list --config server.properties --json"
            })
    static final class Listing extends BackupStoreCommand {
        @Option(
                names = "--limit",
                paramLabel = "N",
                defaultValue = "20",
                description = "The most cuts to list. Default: ${DEFAULT-VALUE}.")
        private int limit;

        Listing(ToolContext context) {
            super(context);
        }

        @Override
        void run(BackupStore store) throws StoreException {
            List<CutName> all = cuts(store);
            var table = new TextTable(
                    "TIME",
                    "SOURCE",
                    "TOPICS",
                    "EXCLUDED",
                    "PARTITIONS",
                    "LOCAL SIZE",
                    "ADDED",
                    "MISSED OFFSETS",
                    "STATE");
            var values = new ArrayList<Map<String, Object>>();
            var notes = new ArrayList<String>();
            Map<String, RivalCuts> diverged = divergedSources(store, all);
            for (CutName name : all.stream()
                    .sorted(Comparator.comparingLong(CutName::timeMs).reversed())
                    .limit(Math.max(0, limit))
                    .toList()) {
                Map<String, Object> value = new LinkedHashMap<>();
                values.add(value);
                value.put("timeMs", name.timeMs());
                value.put("source", name.source());
                value.put("activation", name.shortActivation());
                value.put("sourceDiverged", diverged.containsKey(name.source()));
                try {
                    SavedCut cut = store.read(name);
                    table.row(
                            Words.instant(name.timeMs()),
                            name.source(),
                            cut.getTopicsCount(),
                            cut.getExcludedTopicsCount(),
                            cut.getChainsCount(),
                            Words.bytes(cut.getLogBytes()),
                            Words.bytes(cut.getCopiedBytes()),
                            cut.getMissedOffsets(),
                            (name.isIncomplete() ? "incomplete" : "complete")
                                    + (diverged.containsKey(name.source())
                                            ? ", activation " + name.shortActivation()
                                            : ""));
                    value.put("topics", cut.getTopicsCount());
                    value.put("partitions", cut.getChainsCount());
                    value.put("logBytes", cut.getLogBytes());
                    value.put("copiedBytes", cut.getCopiedBytes());
                    value.put("missedOffsets", cut.getMissedOffsets());
                    CutGaps gaps = CutGaps.of(name, cut);
                    value.put("incompletePartitions", gaps.partitions());
                    value.put(
                            "stalePartitions",
                            gaps.stale().stream().map(Listing::json).toList());
                    value.put("excludedTopics", List.copyOf(cut.getExcludedTopicsList()));
                    if (values.size() == 1 && cut.getExcludedTopicsCount() > 0) {
                        notes.add(CutGaps.exclusions(cut));
                    }
                    if (values.size() == 1 && !gaps.isEmpty()) {
                        notes.add(gaps.describe());
                        notes.addAll(gaps.details());
                    }
                } catch (StoreException e) {
                    // One corrupt cut must not hide the others.
                    table.row(Words.instant(name.timeMs()), name.source(), "-", "-", "-", "-", "-", "-", "unreadable");
                    value.put("problem", String.valueOf(e.getMessage()));
                    context.note(String.valueOf(e.getMessage()));
                }
            }
            diverged.values().forEach(rivals -> notes.add(rivals.describe()));
            notes.addFirst(values.size() + " of " + Words.count(all.size(), "cut") + ".");
            context.print(json, Map.of("cuts", values), table + "\n" + String.join("\n", notes));
        }

        private Map<String, RivalCuts> divergedSources(BackupStore store, List<CutName> all) {
            Map<String, RivalCuts> diverged = new TreeMap<>();
            all.stream().collect(Collectors.groupingBy(CutName::source)).forEach((id, cuts) -> {
                try {
                    RivalCuts rivals = RivalCuts.among(store, cuts);
                    if (!rivals.isEmpty()) {
                        diverged.put(id, rivals);
                    }
                } catch (StoreException e) {
                    context.note("Cannot compare the cuts of source " + id + ": " + e.getMessage());
                }
            });
            return diverged;
        }

        private static Map<String, Object> json(CutGaps.Stale stale) {
            Map<String, Object> value = new LinkedHashMap<>();
            value.put("partition", stale.partition());
            value.put("endOffset", stale.endOffset());
            value.put("lastCompleteMs", stale.completeMs() == 0 ? -1 : stale.completeMs());
            value.put("cause", stale.cause());
            return value;
        }
    }

    @Command(
            name = "verify",
            description = "Reads every byte of a cut, and names each object that is corrupt or missing.",
            footer = {
                "",
                "Examples:",
                "  moldau backup verify --url file:/backups",
                "  moldau backup verify --config server.properties --all"
            })
    static final class Verify extends BackupStoreCommand {
        private static final long NOTE_NANOS = TimeUnit.SECONDS.toNanos(2);

        @Option(
                names = "--at",
                paramLabel = "TIME",
                description = "The newest cut that is not after this time. Default: the newest.")
        private @Nullable String at;

        @Option(names = "--all", description = "All cuts up to that one.")
        private boolean all;

        private long notedNanos;

        Verify(ToolContext context) {
            super(context);
        }

        @Override
        void run(BackupStore store) throws StoreException {
            CutName newest = store.find(source, BackupCommand.timeMs(at));
            List<CutName> cuts = all
                    ? cuts(store).stream()
                            .filter(cut -> cut.timeMs() <= newest.timeMs())
                            .toList()
                    : List.of(newest);
            notedNanos = context.time().nanoseconds();
            var verification = new BackupVerification(store, this::progress);
            // Oldest first, since older cuts reach further down the pages that they share.
            for (CutName cut : cuts.reversed()) {
                verification.verify(cut);
            }
            List<String> problems = verification.problems();
            Map<String, Object> value = new LinkedHashMap<>();
            value.put("cuts", cuts.size());
            value.put("bytes", verification.bytes());
            value.put("problems", problems);
            value.put("incompleteCuts", verification.gaps().size());
            var lines = new ArrayList<>(problems);
            if (problems.isEmpty()) {
                lines.add("Verified " + Words.count(cuts.size(), "cut") + " with " + Words.bytes(verification.bytes())
                        + " of records.");
            }
            lines.addAll(verification.gaps());
            lines.addAll(verification.lastDetails());
            context.print(json, value, String.join("\n", lines));
            if (!problems.isEmpty()) {
                throw new ToolException(
                        "The backup has " + Words.count(verification.problemCount(), "corrupt or missing object") + ".",
                        "Replace them from a copy of the store, or run 'moldau backup create --full'. If the cluster is gone, restore an older cut, or leave the topics out with --exclude.");
            }
        }

        private void progress(long bytes) {
            if (context.time().nanoseconds() - notedNanos >= NOTE_NANOS) {
                notedNanos = context.time().nanoseconds();
                context.note("Verified " + Words.bytes(bytes) + ".");
            }
        }
    }

    @Command(
            name = "prune",
            description =
                    "Deletes old cuts, and the objects that neither a kept cut nor a running backup needs. The newest cut always stays. It prunes one source: that of --source, of the broker at --node, or of the data directories in --config. Without any of these it deletes only from a store that no second cluster has used.",
            footer = {
                "",
                "Examples:",
                "  moldau backup prune --config server.properties --keep-days 7",
                "  moldau backup prune --url file:/backups --node http://127.0.0.1:9644 --keep-days 7"
            })
    static final class Prune extends BackupStoreCommand {
        @Option(
                names = "--keep-days",
                paramLabel = "N",
                required = true,
                description = "Keeps what a restore to any time in the last N days needs. Without --source, a larger N"
                        + " that a prune used within the last week still applies.")
        private int days;

        @Option(
                names = "--node",
                paramLabel = "URL",
                description = "The admin listener of a broker, whose cluster's backups are pruned.")
        private @Nullable URI node;

        Prune(ToolContext context) {
            super(context);
        }

        @Override
        void run(BackupStore store) throws StoreException {
            if (days < 0) {
                throw new ToolException("--keep-days is negative.", "Give 0 to keep only the newest cut.");
            }
            long nowMs = context.time().milliseconds();
            BackupPruning.Result pruned = prune(store, nowMs - TimeUnit.DAYS.toMillis(days), nowMs);
            Map<String, Object> value = new LinkedHashMap<>();
            value.put("deletedCuts", pruned.cuts());
            value.put("keptCuts", pruned.keptCuts());
            value.put("deletedObjects", pruned.objects());
            value.put("deletedBytes", pruned.bytes());
            context.print(
                    json,
                    value,
                    "Deleted " + Words.count(pruned.cuts(), "cut") + " and " + Words.bytes(pruned.bytes()) + " in "
                            + Words.count(pruned.objects(), "object") + "; kept "
                            + Words.count(pruned.keptCuts(), "cut") + ".");
        }

        private BackupPruning.Result prune(BackupStore store, long sinceMs, long nowMs) throws StoreException {
            String chosen = source;
            if (chosen.isEmpty()) {
                Optional<String> own = node == null
                        ? sourceOfConfiguredNode()
                        : Optional.of(OwnSource.ofBroker(context.machine(), node));
                PruneOwnership ownership = PruneOwnership.read(store);
                Optional<String> owned = ownership.choose(own, sinceMs, context::note);
                if (owned.isEmpty()) {
                    return new BackupPruning.Result(0, ownership.cuts().size(), 0, 0);
                }
                chosen = owned.get();
            }
            store.objects().forEach(BackupStore.RESTORING + chosen + "/", this::notePin);
            var pruning = new BackupPruning(store, chosen);
            var retentions = new PruneRetentions(store.objects(), chosen);
            BackupPruning.Result result;
            if (source.isEmpty()) {
                retentions.record(days, nowMs, this::warn);
                result = pruning.pruneKeepingDiverged(sinceMs, nowMs, this::warn);
            } else {
                result = pruning.prune(sinceMs, nowMs);
                retentions.shortenTo(days, this::warn);
            }
            new ForkMarks(store, chosen).deleteUnused(this::warn);
            return result;
        }

        private void warn(String warning) {
            context.note("warning: " + warning);
        }

        private void notePin(ObjectStore.Entry pin) {
            context.note("A restore that began at " + Words.instant(pin.modifiedMs())
                    + " keeps the records of its cut. If it was abandoned, delete '" + pin.key() + "'.");
        }
    }
}
