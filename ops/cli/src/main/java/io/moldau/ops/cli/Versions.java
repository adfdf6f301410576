package io.moldau.ops.cli;

import io.moldau.metadata.image.VersionRange;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A cluster's levels of `moldau.version`, as commands see them. Owned by the command's thread.
public interface Versions {

    /// @param supported what the node has just said itself; null if it did not respond or cannot be asked, as brokers
    ///     cannot through a controller's address, and controllers through a broker's
    record Node(
            int id,
            boolean broker,
            boolean controller,
            @Nullable VersionRange supported) {}

    /// @param nodes ordered by id
    record Survey(int finalizedLevel, List<Node> nodes) {}

    Survey survey();

    /// Asks the active controller whether it would finalize the level.
    ///
    /// @return its refusal, or why it could not be asked; empty if it would
    Optional<String> refusalOf(int level);

    void finalizeLevel(int level);
}
