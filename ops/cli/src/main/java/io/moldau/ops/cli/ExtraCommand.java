package io.moldau.ops.cli;

import picocli.CommandLine;

/// A command from a module that depends on this one. [Tool] finds it with a `ServiceLoader`.
public interface ExtraCommand {

    CommandLine create(ToolContext context);
}
