package io.moldau.log.segment;

import java.util.List;

/// A segment, complete and fsynced, and the adjacent segments of a log whose place it is to take.
public record Replacement(List<LogSegment> old, LogSegment cleaned) {}
