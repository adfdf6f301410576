package io.moldau.ops.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;

/// A list of names that programs may rely on. Lists only grow: `-Dmoldau.docs.write=true` adds and never removes.
final class ReleasedNames {

    private static final Path FOLDER = Checkout.file("ops/system-tests/src/test/released");

    private ReleasedNames() {}

    static void check(String list, Set<String> present) throws IOException {
        Path file = FOLDER.resolve(list + ".txt");
        var released = new TreeSet<>(Files.readAllLines(file));
        if (Boolean.getBoolean("moldau.docs.write")) {
            released.addAll(present);
            Files.write(file, released);
        }
        assertThat(released.stream().filter(name -> !present.contains(name)))
                .as("released names of %s that are gone; keep them working, if need be as aliases", file)
                .isEmpty();
        assertThat(present.stream().filter(name -> !released.contains(name)))
                .as("new names; add them to %s with -Dmoldau.test.flags=-Dmoldau.docs.write=true", file)
                .isEmpty();
    }
}
