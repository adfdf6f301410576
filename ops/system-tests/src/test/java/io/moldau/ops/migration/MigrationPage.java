package io.moldau.ops.migration;

import io.moldau.ops.node.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/// The code blocks of `ops/docs/migration.md`.
final class MigrationPage {

    private MigrationPage() {}

    /// The first block in that language below the heading.
    static String block(String heading, String language) throws IOException {
        String page = Files.readString(bin().resolveSibling("docs/migration.md"));
        var block = Pattern.compile("(?s)# " + Pattern.quote(heading) + "\n(?:(?!\n#).)*?```" + language + "\n(.*?)```")
                .matcher(page);
        if (!block.find()) {
            throw new AssertionError("migration.md has no " + language + " block below '" + heading + "'");
        }
        return block.group(1);
    }

    /// The commands below the heading, for a shell in that folder with `moldau` on its path.
    static ProcessBuilder commands(String heading, Path folder) throws IOException {
        var shell = new ProcessBuilder("bash", "-ec", block(heading, "sh").strip()).directory(folder.toFile());
        shell.environment().merge("PATH", bin() + ":" + folder, (path, first) -> first + ":" + path);
        return shell;
    }

    private static Path bin() {
        return NodeProcess.launcher().resolveSibling("").normalize();
    }
}
