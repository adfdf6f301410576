package io.moldau.wire.protocol;

/// Hears of what a message is about to allocate while it is decoded, and may throw to stop that. A few bytes on the
/// wire can become an object of a hundred.
public interface DecodeMeter {
    /// An array, or a section of tagged fields, with this many elements follows.
    void elements(int count);

    /// A string or a byte array of this length is copied to the heap.
    void bytes(int length);
}
