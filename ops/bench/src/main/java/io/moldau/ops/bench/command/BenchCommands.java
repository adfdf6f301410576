package io.moldau.ops.bench.command;

import io.moldau.ops.cli.ExtraCommand;
import io.moldau.ops.cli.ToolContext;
import picocli.CommandLine;

/// Adds `moldau bench` and `moldau bench compare` to the command line.
public final class BenchCommands implements ExtraCommand {

    @Override
    public CommandLine create(ToolContext context) {
        return new CommandLine(new BenchCommand(context)).addSubcommand(new BenchCompareCommand(context));
    }
}
