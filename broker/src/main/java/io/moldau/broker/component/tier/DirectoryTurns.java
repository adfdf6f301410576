package io.moldau.broker.component.tier;

import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Lets the log directories run their rounds one after another, in the order in which they asked. Concurrent uploads
/// would share the link to the store, and on a slow one all of them would time out. Nobody waits for a directory
/// whose disk hangs. Thread-safe.
final class DirectoryTurns {

    private final Supplier<Set<Path>> stalled;
    private final Consumer<Path> wake;
    private final Set<Path> queue = new LinkedHashSet<>();

    /// @param wake has a directory ask again; must not block
    DirectoryTurns(Supplier<Set<Path>> stalled, Consumer<Path> wake) {
        this.stalled = stalled;
        this.wake = wake;
    }

    /// @return false if the directory has to ask again; it keeps its place until [#end]
    synchronized boolean tryBegin(Path directory) {
        queue.add(directory);
        return queue.stream().takeWhile(ahead -> !ahead.equals(directory)).allMatch(stalled.get()::contains);
    }

    synchronized void end(Path directory) {
        if (queue.remove(directory)) {
            queue.stream()
                    .filter(next -> !stalled.get().contains(next))
                    .findFirst()
                    .ifPresent(wake);
        }
    }
}
