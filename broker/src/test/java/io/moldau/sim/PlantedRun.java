package io.moldau.sim;

import java.nio.file.Path;
import java.util.Map;
import java.util.Map.Entry;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Runs seeds inside a [PlantedClassLoader]: returns the name of the checker that failed and its message, or null.
public final class PlantedRun implements LongFunction<@Nullable Entry<String, String>> {

    private final Path scratch;

    public PlantedRun(Path scratch) {
        this.scratch = scratch;
    }

    @Override
    public @Nullable Entry<String, String> apply(long seed) {
        try {
            new SimulatedCluster(seed, scratch, null).run();
            return null;
        } catch (SimulationFailure failure) {
            return Map.entry(
                    failure.checker().getName(),
                    String.valueOf(failure.getMessage()).lines().findFirst().orElseThrow());
        }
    }
}
