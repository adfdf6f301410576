package io.moldau.broker.component.tier;

import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;

/// Lets the log directories run their rounds one after another, in the order in which they asked. Concurrent uploads
/// would share the link to the store, and on a slow one all of them would time out. Nobody waits for a directory
/// whose disk hangs. Thread-safe.
final class DirectoryTurns {

    private final Supplier<Set<Path>> stalled;
    private final Set<Path> queue = new LinkedHashSet<>();

    DirectoryTurns(Supplier<Set<Path>> stalled) {
        this.stalled = stalled;
    }

    /// @return false if the directory has to ask again; it keeps its place until [#end]
    synchronized boolean tryBegin(Path directory) {
        queue.add(directory);
        return queue.stream().takeWhile(ahead -> !ahead.equals(directory)).allMatch(stalled.get()::contains);
    }

    synchronized void end(Path directory) {
        queue.remove(directory);
    }
}
