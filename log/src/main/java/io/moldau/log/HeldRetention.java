package io.moldau.log;

import java.nio.file.Path;

/// What keeps old segments of a log: a record in `file` with a timestamp from the future.
///
/// @param newestMs that timestamp
public record HeldRetention(Path file, long newestMs) {}
