package io.moldau.ops.cli;

import io.moldau.ops.report.TextTable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.CommonClientConfigs;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `moldau profile`: addresses and client settings under a name.
@Command(
        name = "profile",
        description = "Stores a cluster's address and client settings under a name, so that commands need no flags.",
        footer = {
            "",
            "Examples:",
            "  moldau profile set prod -b broker1:9093 --command-config client.properties --use",
            "  moldau topics list --profile staging"
        })
final class ProfileCommand {

    abstract static class Action implements Callable<Integer> {

        final ToolContext context;

        @Option(names = "--json", description = "Print JSON.")
        private boolean json;

        Action(ToolContext context) {
            this.context = context;
        }

        Profiles profiles() {
            return new Profiles(context.machine());
        }

        int print(Map<String, ?> value, String text) {
            context.print(json, value, text);
            return ClusterCommand.DONE;
        }
    }

    /// `moldau profile set`
    @Command(
            name = "set",
            description = {
                "Creates or changes a profile.",
                "",
                "The settings of --command-config are copied, passwords included, into a file that only you can read:"
                        + " moldau/profiles/NAME.properties under XDG_CONFIG_HOME, or else under .config in your home"
                        + " directory."
            },
            footer = {
                "",
                "Examples:",
                "  moldau profile set local -b localhost:19092 --use",
                "  moldau profile set prod -b broker1:9093 --command-config client.properties",
                "  moldau profile set prod -X client.id=ops --unset ssl.truststore.location"
            })
    static final class Store extends Action {

        @Parameters(paramLabel = "NAME", description = "The profile.")
        private String name = "";

        @Option(
                names = {"-b", "--bootstrap-server"},
                paramLabel = "HOST:PORT",
                description = "Brokers, separated by commas.")
        private @Nullable String servers;

        @Option(names = "--command-config", paramLabel = "FILE", description = "Kafka client properties to copy.")
        private @Nullable Path config;

        @Option(
                names = {"-X", "--property"},
                paramLabel = "KEY=VALUE",
                description = "A client property; may be repeated. Put secrets into a file instead.")
        private Map<String, String> properties = Map.of();

        @Option(names = "--unset", paramLabel = "KEY", description = "A property to remove; may be repeated.")
        private List<String> unset = List.of();

        @Option(names = "--use", description = "Also make it the current profile.")
        private boolean use;

        Store(ToolContext context) {
            super(context);
        }

        @Override
        public Integer call() {
            Profiles profiles = profiles();
            Path file = profiles.file(name);
            Map<String, String> settings = new TreeMap<>(Files.exists(file) ? profiles.read(name) : Map.of());
            if (config != null) {
                ClientSettings.override(settings, ClientSettings.read(config));
            }
            ClientSettings.override(settings, properties);
            if (servers != null) {
                ClientSettings.override(settings, Map.of(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, servers));
            }
            unset.forEach(settings::remove);
            if (ClientSettings.address(settings).isEmpty()) {
                throw new ToolException("Profile " + name + " needs an address.", "Add --bootstrap-server HOST:PORT.");
            }
            ClientSettings.check(settings);
            // The profile is used from any working directory.
            settings.replaceAll(
                    (key, value) -> key.endsWith("store.location") && !value.isEmpty() && !value.contains("${")
                            ? Path.of(value).toAbsolutePath().toString()
                            : value);
            profiles.write(name, settings);
            if (use) {
                profiles.use(name);
            }
            boolean current = name.equals(profiles.current());
            return print(
                    Map.of("profile", name, "file", file, "current", current),
                    "Saved profile " + name + " in " + file + ". "
                            + (current
                                    ? "It is the current profile."
                                    : "Select it with --profile " + name + ", or 'moldau profile use " + name + "'."));
        }
    }

    /// `moldau profile use`
    @Command(
            name = "use",
            description = {
                "Makes a profile the current one; without a name, none.",
                "",
                "A command takes the profile of --profile, else of the variable " + Profiles.VARIABLE + ", else the"
                        + " current one. Its flags override the profile. Without --profile, the profile is ignored when"
                        + " the command names another address, so that its credentials never go to another cluster. A"
                        + " command that takes its address from the current profile says so on standard error."
            },
            footer = {"", "Examples:", "  moldau profile use prod", "  moldau profile use"})
    static final class Use extends Action {

        @Parameters(paramLabel = "NAME", arity = "0..1", description = "The profile.")
        private @Nullable String name;

        Use(ToolContext context) {
            super(context);
        }

        @Override
        public Integer call() {
            String chosen = name;
            String address =
                    chosen == null ? "" : ClientSettings.address(profiles().read(chosen));
            profiles().use(chosen);
            return print(
                    Collections.singletonMap("current", chosen),
                    chosen == null
                            ? "No profile is current."
                            : "The current profile is " + chosen + ", at " + address + ".");
        }
    }

    /// `moldau profile list`
    @Command(
            name = "list",
            description = "Lists the profiles.",
            footer = {"", "Examples:", "  moldau profile list"})
    static final class Listing extends Action {

        private record Listed(String name, String address, boolean current) {}

        Listing(ToolContext context) {
            super(context);
        }

        @Override
        public Integer call() {
            Profiles profiles = profiles();
            String current = profiles.current();
            List<Listed> all = profiles.names().stream()
                    .map(name -> new Listed(name, ClientSettings.address(profiles.read(name)), name.equals(current)))
                    .toList();
            var table = new TextTable("PROFILE", "ADDRESS", "CURRENT");
            all.forEach(one -> table.row(one.name(), one.address(), one.current() ? "yes" : "no"));
            return print(Map.of("profiles", all), all.isEmpty() ? "There are no profiles." : table.toString());
        }
    }

    /// `moldau profile show`
    @Command(
            name = "show",
            description = "Shows the settings of a profile, with secrets hidden.",
            footer = {"", "Examples:", "  moldau profile show prod"})
    static final class Show extends Action {

        @Parameters(paramLabel = "NAME", description = "The profile.")
        private String name = "";

        Show(ToolContext context) {
            super(context);
        }

        @Override
        public Integer call() {
            Map<String, String> settings = new TreeMap<>(profiles().read(name));
            settings.replaceAll(Secrets::shown);
            var table = new TextTable("KEY", "VALUE");
            settings.forEach((key, value) -> table.row(key, value));
            return print(Map.of("profile", name, "settings", settings), table.toString());
        }
    }

    /// `moldau profile delete`
    @Command(
            name = "delete",
            description = "Deletes a profile.",
            footer = {"", "Examples:", "  moldau profile delete staging"})
    static final class Delete extends Action {

        @Parameters(paramLabel = "NAME", description = "The profile.")
        private String name = "";

        Delete(ToolContext context) {
            super(context);
        }

        @Override
        public Integer call() {
            profiles().delete(name);
            return print(Map.of("deleted", name), "Deleted profile " + name + ".");
        }
    }
}
