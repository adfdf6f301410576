package io.moldau.metadata.controller;

import io.moldau.metadata.image.MetadataImage;
import java.util.function.Function;
import java.util.function.Predicate;

/// Something that the active controller does by itself, at most once in each of its ticks.
///
/// @param name a label of metrics
/// @param firstDelayMs from the activation to the first run
/// @param intervalMs from one run to the next
/// @param needed a cheap look at the committed image; nothing is queued while it is false
/// @param plan decides, as an operation does
/// @param done gets the result when the records are applied, and returns whether work is left for the next tick
record ControllerTask<T>(
        String name,
        long firstDelayMs,
        long intervalMs,
        Predicate<MetadataImage> needed,
        Function<MetadataImage, ControllerResult<T>> plan,
        Predicate<T> done) {}
