package io.moldau.ops.cli;

import io.moldau.ops.NodeSettings;
import io.moldau.ops.SettingsCheck;
import io.moldau.ops.report.Words;
import io.moldau.ops.text.PlainText;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `moldau check-config`: whether a node would start with these settings.
@Command(
        name = "check-config",
        description = {
            "Checks a node's settings as 'moldau start' does, and reports all errors and warnings at once."
                    + " Environment variables (MOLDAU_NUM_PARTITIONS for num.partitions) are included.",
            "",
            "Nothing is started or written. The exit status is 2 if there is an error."
        },
        footer = {
            "",
            "Examples:",
            "  moldau check-config server.properties",
            "  moldau check-config server.properties -o num.partitions=3 --json"
        })
final class CheckConfigCommand implements Callable<Integer> {

    private static final int WRONG = 2;

    private final ToolContext context;

    @Parameters(paramLabel = "FILE", arity = "0..1", description = "A file of broker properties.")
    private @Nullable Path file;

    @Option(
            names = {"-o", "--override"},
            paramLabel = "KEY=VALUE",
            description = "Overrides a key of the file; may be repeated.")
    private Map<String, String> overrides = Map.of();

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    CheckConfigCommand(ToolContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        var check = SettingsCheck.of(NodeSettings.load(
                Optional.ofNullable(file), overrides, context.machine().environment()));
        List<String> findings = check.errors();
        Map<String, Object> value = new LinkedHashMap<>();
        value.put("ok", findings.isEmpty());
        value.put("findings", findings);
        value.put("warnings", check.warnings());
        value.put("withoutEffect", check.withoutEffect());
        var text = new StringBuilder();
        findings.forEach(
                error -> text.append("error: ").append(PlainText.line(error)).append('\n'));
        check.warnings()
                .forEach(warning ->
                        text.append("warning: ").append(PlainText.line(warning)).append('\n'));
        check.withoutEffect().forEach((key, reason) -> text.append("no effect: " + key + ": " + reason + "\n"));
        text.append(
                findings.isEmpty()
                        ? "A node would start with these settings."
                        : "A node would not start: " + Words.count(findings.size(), "error") + ".");
        context.print(json, value, text.toString());
        return findings.isEmpty() ? ClusterCommand.DONE : WRONG;
    }
}
