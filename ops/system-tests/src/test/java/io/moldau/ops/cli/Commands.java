package io.moldau.ops.cli;

import io.moldau.common.time.SystemTime;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import picocli.CommandLine;

/// The tree of all commands, for tests that inspect it and run none.
public final class Commands {

    private Commands() {}

    public static CommandLine root() {
        return Tool.commands(new ToolContext(
                new PrintWriter(new StringWriter()),
                new PrintWriter(new StringWriter()),
                InputStream.nullInputStream(),
                new SystemTime(),
                _ -> new FakeCluster(),
                new KafkaClients(new FakeMachine()),
                new FakeMachine()));
    }
}
