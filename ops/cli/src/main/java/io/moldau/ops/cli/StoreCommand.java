package io.moldau.ops.cli;

import io.moldau.broker.NodeServices;
import io.moldau.broker.component.tier.TierMarker;
import io.moldau.broker.config.ConfiguredStores;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.store.RealStores;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreProbe;
import io.moldau.log.store.StoreProbe.Status;
import io.moldau.log.store.StoreProbe.Step;
import io.moldau.log.store.StoreSettings;
import io.moldau.ops.NodeSettings;
import io.moldau.ops.report.TextTable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `moldau store`: the object stores of tiered storage and backups.
@Command(
        name = "store",
        description = "Checks the object stores of tiered storage and backups, and adopts a new one.",
        footer = {"", "Examples:", "  moldau store check server.properties"})
final class StoreCommand {

    /// The options that name a broker's stores.
    static final class BrokerSettings {
        @Parameters(paramLabel = "FILE", arity = "0..1", description = "A file of broker properties.")
        private @Nullable Path file;

        @Option(
                names = {"-o", "--override"},
                paramLabel = "KEY=VALUE",
                description = "Overrides a key of the file; may be repeated.")
        private Map<String, String> overrides = Map.of();

        NodeConfig config(ToolContext context) {
            var loaded = NodeSettings.load(
                    Optional.ofNullable(file), overrides, context.machine().environment());
            // The other settings may be incomplete on this machine.
            var settings = new LinkedHashMap<>(loaded.settings());
            settings.keySet().removeIf(key -> !key.startsWith("moldau.store.") && !key.startsWith("moldau.backup."));
            NodeConfig.Inspection inspection = NodeConfig.inspect(settings);
            var errors = new ArrayList<>(loaded.findings().errors());
            errors.addAll(inspection.errors());
            inspection.warnings().forEach(warning -> context.note("warning: " + warning));
            NodeConfig config = inspection.usable();
            if (config == null || !errors.isEmpty()) {
                throw new ToolException(String.join(" ", errors), "Correct the settings.");
            }
            return config;
        }
    }

    /// `moldau store adopt`.
    @Command(
            name = "adopt",
            description = {
                "Makes the store of moldau.store.url the cluster's tiered storage, by writing the cluster's marker.",
                "",
                "It copies no records. Run it only when 'moldau doctor' names it or the old store is lost, and all brokers have the new URL."
            },
            footer = {
                "",
                "Examples:",
                "  moldau store adopt --store-id 5f0c1b7e9a3d4c62b8e1f04a7d2c9e35 server.properties"
            })
    static final class Adopt implements Callable<Integer> {

        private final ToolContext context;

        @Mixin
        private BrokerSettings broker = new BrokerSettings();

        @Option(
                names = "--store-id",
                paramLabel = "ID",
                required = true,
                description = "The id that 'moldau doctor' names.")
        private String storeId = "";

        @Option(names = "--json", description = "Print JSON.")
        private boolean json;

        Adopt(ToolContext context) {
            this.context = context;
        }

        @Override
        public Integer call() {
            TierMarker marker = TierMarker.parse(storeId);
            if (marker == null) {
                throw new ToolException(
                        "'" + storeId + "' is not a store id.",
                        "Give the 32 hexadecimal digits that 'moldau doctor' names.");
            }
            StoreSettings settings = ConfiguredStores.tier(broker.config(context))
                    .orElseThrow(() -> new ToolException(
                            "These settings name no tiered storage.",
                            "Give a broker's file with moldau.store.url, or set it with -o."));
            NodeServices real = NodeServices.real();
            try (ObjectStore store = new RealStores(real.storage(), real.random()).open(settings)) {
                marker.write(store);
            } catch (StoreException e) {
                throw new ToolException(String.valueOf(e.getMessage()), "Run 'moldau store check'.");
            }
            context.print(json, Map.of("url", settings.url()), "Wrote the marker to " + settings.url() + ".");
            context.note(
                    "No records were copied. If a topic has uploads, even one in the trash, they are unreadable until"
                            + " you copy all objects under " + storeId
                            + "/ from the old store. Do not empty it before.");
            return ClusterCommand.DONE;
        }
    }

    /// `moldau store check`.
    @Command(
            name = "check",
            description = {
                "Tries each operation on the stores of moldau.store.url and moldau.backup.url, from this machine."
                        + " Environment variables (MOLDAU_STORE_URL) are included, and no node has to run.",
                "",
                "It writes 9 MiB under check/ and deletes them. The exit status is 1 if an operation fails."
            },
            footer = {
                "",
                "Examples:",
                "  moldau store check server.properties",
                "  moldau store check -o moldau.backup.url=file:/mnt/backup --json"
            })
    static final class Check implements Callable<Integer> {

        private final ToolContext context;

        @Mixin
        private BrokerSettings broker = new BrokerSettings();

        @Option(names = "--json", description = "Print JSON.")
        private boolean json;

        Check(ToolContext context) {
            this.context = context;
        }

        private record Checked(String purpose, String url, List<Step> steps) {}

        @Override
        public Integer call() {
            NodeConfig config = broker.config(context);
            var stores = new ArrayList<Checked>();
            ConfiguredStores.tier(config).ifPresent(settings -> stores.add(check("tier", settings)));
            ConfiguredStores.backup(config).ifPresent(settings -> stores.add(check("backup", settings)));
            if (stores.isEmpty()) {
                throw new ToolException(
                        "These settings name no store.",
                        "Give a broker's file with moldau.store.url or moldau.backup.url, or set one with -o.");
            }
            boolean ok = stores.stream()
                    .flatMap(store -> store.steps().stream())
                    .allMatch(step -> step.status() == Status.OK);
            Map<String, Object> value = new LinkedHashMap<>();
            value.put("ok", ok);
            value.put("stores", stores.stream().map(Check::toJson).toList());
            context.print(json, value, toText(stores) + (ok ? "All operations work." : "Not all operations work."));
            return ok ? ClusterCommand.DONE : Tool.REFUSED;
        }

        private Checked check(String purpose, StoreSettings settings) {
            context.note("Checking " + settings.url() + " ...");
            NodeServices real = NodeServices.real();
            try (ObjectStore store = new RealStores(real.storage(), real.random()).open(settings)) {
                var probe = new StoreProbe(store, context.time(), real.random(), step -> {
                    if (step.millis() >= 3000) {
                        context.note("  " + step.operation() + ": " + label(step) + " after " + step.millis() + " ms");
                    }
                });
                return new Checked(purpose, settings.url(), probe.run());
            }
        }

        private static String label(Step step) {
            return step.status().name().toLowerCase(Locale.ROOT);
        }

        private static Map<String, Object> toJson(Checked store) {
            var operations = new ArrayList<Map<String, Object>>();
            for (Step step : store.steps()) {
                Map<String, Object> operation = new LinkedHashMap<>();
                operation.put("name", step.operation());
                operation.put("result", label(step));
                operation.put("ms", step.millis());
                operation.put("error", step.failure());
                operations.add(operation);
            }
            Map<String, Object> value = new LinkedHashMap<>();
            value.put("store", store.purpose());
            value.put("url", store.url());
            value.put("operations", operations);
            return value;
        }

        private static String toText(List<Checked> stores) {
            var table = new TextTable("STORE", "OPERATION", "RESULT", "MS");
            var failures = new StringBuilder();
            for (Checked store : stores) {
                for (Step step : store.steps()) {
                    table.row(store.purpose(), step.operation(), label(step), step.millis());
                    if (step.status() == Status.FAILED) {
                        failures.append(step.operation() + ": " + step.failure() + "\n");
                    }
                }
            }
            return table.toString().stripTrailing() + "\n\n" + failures;
        }
    }
}
