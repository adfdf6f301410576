package io.moldau.testing;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.stream.Stream;

/// Lists the files of a running node, which renames and deletes some of them at any time.
public final class LiveFiles {

    private LiveFiles() {}

    /// The files of a `file:` store without its unfinished uploads, whose names end like those of their objects.
    public static Stream<Path> objects(Path store) throws IOException {
        return walk(store).filter(it -> !String.valueOf(it.getFileName()).startsWith(".upload-"));
    }

    /// Moves a store back. Like a mount, it hides what a write that was under way has created there meanwhile.
    public static void mountAgain(Path unmounted, Path store) throws IOException {
        if (Files.exists(store)) {
            Files.move(store, unmounted.resolveSibling("below-the-mount"));
        }
        Files.move(unmounted, store);
    }

    /// As [Files#walk], but omits an entry that disappears while it is listed instead of failing.
    public static Stream<Path> walk(Path top) throws IOException {
        Stream.Builder<Path> found = Stream.builder();
        Files.walkFileTree(top, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return visitFile(directory, attributes);
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                found.add(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                if (failure instanceof NoSuchFileException && !file.equals(top)) {
                    return FileVisitResult.CONTINUE;
                }
                throw failure;
            }
        });
        return found.build();
    }
}
