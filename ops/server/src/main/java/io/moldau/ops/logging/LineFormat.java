package io.moldau.ops.logging;

import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/// How an event is written.
interface LineFormat {

    /// Without the line end.
    String of(long nowMs, Level level, String logger, String message, @Nullable Throwable failure);
}
