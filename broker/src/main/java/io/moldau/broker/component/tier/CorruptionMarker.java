package io.moldau.broker.component.tier;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The object `PIECE.corrupt` says that a broker has read a wrong checksum from that piece. Other replicas, which may
/// have the only intact records, then verify the piece before they delete theirs. It only causes that download, so a
/// marker that is outdated does no harm. Every method blocks.
///
/// @param piece its name, with the partition's prefix
record CorruptionMarker(ObjectStore objects, String piece) {
    private static final Logger LOG = LoggerFactory.getLogger(CorruptionMarker.class);
    private static final int MAX_BYTES = 32;

    static String key(String piece) {
        return piece + ".corrupt";
    }

    /// A failure is only logged, so that it does not hide the corruption from the caller.
    ///
    /// @param offset where the failed read began
    /// @return whether the store has the marker
    boolean write(long offset) {
        try {
            objects.put(key(piece), Long.toString(offset).getBytes(US_ASCII));
            return true;
        } catch (StoreException e) {
            LOG.warn("Cannot mark a piece as corrupt, so replicas may delete their copies of it: {}", e.getMessage());
            return false;
        }
    }

    /// The offset at which a verification fails soonest; empty if there is no marker.
    OptionalLong read() throws StoreException {
        try {
            String text = new String(objects.get(key(piece), MAX_BYTES), US_ASCII);
            return OptionalLong.of(text.matches("\\d{1,18}") ? Long.parseLong(text) : 0);
        } catch (StoreException e) {
            return switch (e.kind()) {
                case NOT_FOUND -> OptionalLong.empty();
                case CORRUPT -> OptionalLong.of(0);
                // S3 denies the GET of a missing key if the permission to list is limited to a prefix.
                case DENIED -> objects.list(key(piece), "", 1).isEmpty() ? OptionalLong.empty() : OptionalLong.of(0);
                case NEWER_FORMAT, SOURCE, THROTTLED, UNAVAILABLE, MISCONFIGURED -> throw e;
            };
        }
    }
}
