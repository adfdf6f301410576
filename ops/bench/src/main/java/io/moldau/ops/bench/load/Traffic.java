package io.moldau.ops.bench.load;

import java.io.IOException;
import java.time.Duration;
import org.HdrHistogram.AbstractHistogram;

/// Connected producers and a consumer that follows them. They stay connected between runs, so that connecting is not
/// measured. Owned by one thread.
public interface Traffic extends AutoCloseable {

    /// @param seconds until the consumer had the last record
    /// @param offeredRequests how many requests were due; 0 without a fixed rate
    /// @param endToEndMicros from when a record was due until the consumer had it
    record Delivered(Sent sent, double seconds, double offeredRequests, AbstractHistogram endToEndMicros) {

        public double megabytesPerSecond() {
            return sent.bytes() / 1e6 / seconds;
        }

        /// The rate that reached the consumer, in percent of the rate that was offered for this time.
        public double percentOfOffered(Duration time) {
            double planned = time.toNanos() / 1e9;
            return Math.min(100, 100 * sent.requests() / offeredRequests * planned / Math.max(planned, seconds));
        }
    }

    /// Produces, and waits until the consumer has everything.
    ///
    /// @param speed a factor for the fixed rate, if there is one
    Delivered run(Amount amount, double speed) throws IOException, InterruptedException;

    @Override
    void close();
}
