package io.moldau.ops.bench.load;

import org.HdrHistogram.AbstractHistogram;

/// What a load has sent; all of it was acknowledged.
///
/// @param bytes of batches
/// @param seconds until the last answer
/// @param micros from when a request was due until its answer
public record Sent(long requests, long batches, long bytes, long records, double seconds, AbstractHistogram micros) {

    public double gigabytes() {
        return bytes / 1e9;
    }

    public double megabytesPerSecond() {
        return bytes / 1e6 / seconds;
    }

    public double requestsPerSecond() {
        return requests / seconds;
    }
}
