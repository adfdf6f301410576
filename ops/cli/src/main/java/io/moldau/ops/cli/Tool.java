package io.moldau.ops.cli;

import io.moldau.common.Uuid;
import io.moldau.common.time.SystemTime;
import io.moldau.ops.logging.LoggingProvider;
import io.moldau.ops.report.QuorumReport.Address;
import io.moldau.ops.text.PlainText;
import java.io.InputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.ServiceLoader;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.TypeConversionException;

/// The commands of `moldau` that ask a running cluster. The launcher `bin/moldau` calls it for all
/// commands but those that start a node.
///
/// Exit status: 0 done, 1 the cluster refuses or cannot be reached, 2 the command line is wrong.
@Command(name = "moldau", description = "Inspects and administers a cluster.")
public final class Tool {

    public static final int REFUSED = 1;
    private static final Pattern ADDRESS = Pattern.compile("([^:/]+)://(?:\\[([^]]+)]|([^:\\[\\]]+)):([0-9]{1,5})");

    private final Machine machine;

    private Tool(Machine machine) {
        this.machine = machine;
    }

    Machine machine() {
        return machine;
    }

    /// @param words the command and its arguments
    public static void main(String[] words) {
        LoggingProvider.use();
        // What went wrong is told once, by the command. Loggers read this when the first of them is made.
        for (String library : List.of("org.apache.kafka", "org.apache.ratis")) {
            String logger = "moldau.log.level." + library;
            System.setProperty(logger, System.getProperty(logger, "off"));
        }
        var stdout = new StandardOutput();
        var out = new PrintWriter(stdout, true, StandardCharsets.UTF_8);
        var error = new PrintWriter(new OutputStreamWriter(System.err, StandardCharsets.UTF_8), true);
        int status = run(System.in, out, error, words);
        out.flush();
        String failure = stdout.failure();
        System.exit(status == 0 && failure != null ? outputFailed(error, failure) : status);
    }

    private static int outputFailed(PrintWriter error, String cause) {
        error.println("moldau: The command ran, but its output is incomplete: " + cause + ".");
        error.println("  Write to a file with enough free space, or to a blocking pipe.");
        return REFUSED;
    }

    /// Runs one command in this process.
    ///
    /// @return the exit status
    public static int run(InputStream in, PrintWriter out, PrintWriter error, String... words) {
        var machine = new ThisMachine();
        var clients = new KafkaClients(machine);
        return commands(new ToolContext(out, error, in, new SystemTime(), clients::cluster, clients, machine))
                .setOut(out)
                .setErr(error)
                .execute(words);
    }

    /// A new command is a class and a line here.
    static CommandLine commands(ToolContext context) {
        var quorum = new CommandLine(new QuorumCommand())
                .addSubcommand(new QuorumStatusCommand(context))
                .addSubcommand(new QuorumAddCommand(context))
                .addSubcommand(new QuorumRemoveCommand(context))
                .addSubcommand(new QuorumReplaceCommand(context))
                .addSubcommand(new QuorumOrderCommand.Found(context))
                .addSubcommand(new QuorumOrderCommand.Resume(context))
                .addSubcommand(new QuorumRecoverCommand(context));
        var topics = new CommandLine(new TopicsCommand())
                .addSubcommand(new TopicsCommand.Listing(context))
                .addSubcommand(new TopicsCommand.Describe(context))
                .addSubcommand(new TopicsCommand.Create(context))
                .addSubcommand(new TopicsAlterCommand(context))
                .addSubcommand(new TopicsMoveCommand(context))
                .addSubcommand(new TopicsCommand.Delete(context))
                .addSubcommand(new TrashCommand.Listing(context))
                .addSubcommand(new TrashCommand.Undelete(context))
                .addSubcommand(new TrashCommand.Purge(context))
                .addSubcommand(new DeleteRecordsCommand(context));
        var brokers = new CommandLine(new BrokersCommand(context))
                .addSubcommand(new BrokerChangeCommand.Start(context))
                .addSubcommand(new BrokerChangeCommand.Undo(context))
                .addSubcommand(new BrokerChangeCommand.Remove(context));
        var configs = new CommandLine(new ConfigsCommand())
                .addSubcommand(new ConfigsCommand.Show(context))
                .addSubcommand(new ConfigsCommand.Set(context))
                .addSubcommand(new ConfigsCommand.Unset(context));
        var groups = new CommandLine(new GroupsCommand())
                .addSubcommand(new GroupsCommand.Listing(context))
                .addSubcommand(new GroupsCommand.Describe(context))
                .addSubcommand(new GroupsCommand.Reset(context))
                .addSubcommand(new GroupsCommand.Delete(context));
        var explain = new CommandLine(new ExplainCommand())
                .addSubcommand(new ExplainCommand.OfPartition(context))
                .addSubcommand(new ExplainCommand.OfGroup(context))
                .addSubcommand(new ExplainCommand.OfBroker(context))
                .addSubcommand(new ExplainCommand.OfTransaction(context))
                .addSubcommand(new ExplainCommand.OfError(context));
        var acls = new CommandLine(new AclsCommand())
                .addSubcommand(new AclsCommand.Listing(context))
                .addSubcommand(new AclsCommand.Add(context))
                .addSubcommand(new AclsCommand.Remove(context));
        var users = new CommandLine(new UsersCommand())
                .addSubcommand(new UsersCommand.Listing(context))
                .addSubcommand(new UsersCommand.Add(context))
                .addSubcommand(new UsersCommand.Remove(context));
        var root = new CommandLine(new Tool(context.machine()))
                .addSubcommand(topics)
                .addSubcommand(new ProduceCommand(context))
                .addSubcommand(new ConsumeCommand(context));
        for (ExtraCommand extra : ServiceLoader.load(ExtraCommand.class, Tool.class.getClassLoader())) {
            root.addSubcommand(extra.create(context));
        }
        var queue = new CommandLine(new QueueCommand())
                .addSubcommand(new QueueStatusCommand(context))
                .addSubcommand(new QueueRedriveCommand(context));
        return prepared(root.addSubcommand(groups)
                .addSubcommand(queue)
                .addSubcommand(configs)
                .addSubcommand(brokers)
                .addSubcommand(new CommandLine(new StoreCommand())
                        .addSubcommand(new StoreCommand.Check(context))
                        .addSubcommand(new StoreCommand.Adopt(context)))
                .addSubcommand(new CommandLine(new TierCommand()).addSubcommand(new TierCommand.Status(context)))
                .addSubcommand(new CommandLine(new BalanceCommand())
                        .addSubcommand(new BalanceCommand.Status(context))
                        .addSubcommand(new BalanceCommand.Plan(context)))
                .addSubcommand(quorum)
                .addSubcommand(BackupCommand.commands(context))
                .addSubcommand(new CommandLine(new UpgradeCommand())
                        .addSubcommand(new UpgradeCommand.Status(context))
                        .addSubcommand(new UpgradeCommand.Finalize(context)))
                .addSubcommand(acls)
                .addSubcommand(users)
                .addSubcommand(new CommandLine(new QuotasCommand())
                        .addSubcommand(new QuotasCommand.Listing(context))
                        .addSubcommand(new QuotasCommand.Set(context))
                        .addSubcommand(new QuotasCommand.Unset(context)))
                .addSubcommand(explain)
                .addSubcommand(new DoctorCommand(context))
                .addSubcommand(new SupportBundleCommand(context))
                .addSubcommand(new CheckConfigCommand(context))
                .addSubcommand(new AdoptCommand(context))
                .addSubcommand(new StopCommand(context))
                .addSubcommand(new CommandLine(new DumpCommands.OfLogs()).addSubcommand(new LogDumpCommand(context)))
                .addSubcommand(new CommandLine(new DumpCommands.OfMetadata())
                        .addSubcommand(new MetadataDumpCommand(context))
                        .addSubcommand(new MetadataAcceptCommand(context)))
                .addSubcommand(new CommandLine(new ProfileCommand())
                        .addSubcommand(new ProfileCommand.Store(context))
                        .addSubcommand(new ProfileCommand.Use(context))
                        .addSubcommand(new ProfileCommand.Listing(context))
                        .addSubcommand(new ProfileCommand.Show(context))
                        .addSubcommand(new ProfileCommand.Delete(context)))
                .addSubcommand(new CompletionCommand(context)));
    }

    private static CommandLine prepared(CommandLine root) {
        everywhere(
                root,
                command -> command.getCommandSpec()
                        .addOption(OptionSpec.builder("-h", "--help")
                                .usageHelp(true)
                                .description("Show this help.")
                                .build())
                        .usageMessage()
                        .sortOptions(false));
        return root.registerConverter(Uuid.class, Tool::uuid)
                .registerConverter(Address.class, Tool::address)
                .setParameterExceptionHandler(Tool::wrongUse)
                .setExecutionExceptionHandler(Tool::failed);
    }

    private static void everywhere(CommandLine command, Consumer<CommandLine> change) {
        change.accept(command);
        command.getSubcommands().values().forEach(below -> everywhere(below, change));
    }

    private static int wrongUse(CommandLine.ParameterException wrong, String[] words) {
        CommandLine command = wrong.getCommandLine();
        command.getErr().println(PlainText.lines("moldau: " + wrong.getMessage()));
        command.getErr().println("Try '" + command.getCommandSpec().qualifiedName() + " --help'.");
        return command.getCommandSpec().exitCodeOnInvalidInput();
    }

    private static int failed(Exception failure, CommandLine command, CommandLine.ParseResult parsed) {
        if (failure instanceof ToolException told) {
            command.getErr().println(PlainText.line("moldau: " + told.getMessage()));
            command.getErr().println(PlainText.line("  " + told.remedy()));
            return REFUSED;
        }
        command.getErr().println(PlainText.stackTrace(failure));
        return command.getCommandSpec().exitCodeOnExecutionException();
    }

    private static Uuid uuid(String text) {
        try {
            return Uuid.fromString(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException("'" + text + "' is not a directory id, which has 22 characters");
        }
    }

    static Address address(String text) {
        Matcher matcher = ADDRESS.matcher(text);
        if (!matcher.matches() || Integer.parseInt(matcher.group(4)) > 65_535) {
            throw new TypeConversionException("'" + text + "' is not of the form LISTENER://HOST:PORT");
        }
        String host = matcher.group(2) == null ? matcher.group(3) : matcher.group(2);
        return new Address(matcher.group(1), host, Integer.parseInt(matcher.group(4)));
    }
}
