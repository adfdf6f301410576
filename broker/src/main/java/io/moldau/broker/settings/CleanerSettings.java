package io.moldau.broker.settings;

import io.moldau.log.clean.CleanerConfig;

/// What the log cleaner goes by.
///
/// @param threads how many compact at once
/// @param backoffMs pause after nothing was found to do
/// @param maxBytesPerSecond of all threads together
public record CleanerSettings(int threads, long backoffMs, double maxBytesPerSecond, CleanerConfig config) {}
