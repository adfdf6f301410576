package io.moldau.wire.record;

/// Upper bounds for decompressing a payload, taken from its framing without decompressing anything.
///
/// @param memoryBytes what the codec holds at one time, on the heap and outside of it
/// @param maxOutputBytes what the payload can expand to
public record DecompressionCost(long memoryBytes, long maxOutputBytes) {}
