package io.moldau.metadata.channel;

import io.moldau.common.Errors;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.metadata.message.FetchMetadataResponse;
import java.util.concurrent.TimeUnit;

/// Raises the hazards of a node that gets no metadata it can accept. Owned by the event loop of [MetadataFetcher].
final class FetchHazards {

    /// Long enough to try the other controllers, which may be right.
    private static final long REFUSED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long WAITING_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final String REMEDY = " This node refuses that metadata and keeps its data. Start the controllers"
            + " with their latest directories, and do not empty this node's. If those are lost, see 'moldau quorum recover --help'. If that metadata is lost for good, stop"
            + " this node and read 'moldau metadata accept --help'.";

    private final Hazards hazards;
    private final long startNanos;
    private boolean everAccepted;
    private boolean refusing;
    private long refusedSinceNanos;

    FetchHazards(Hazards hazards, long nowNanos) {
        this.hazards = hazards;
        this.startNanos = nowNanos;
    }

    void accepted() {
        everAccepted = true;
        refusing = false;
        hazards.clear(Hazard.WAITING_FOR_CONTROLLER, "");
        hazards.clear(Hazard.FOREIGN_METADATA, "");
        hazards.clear(Hazard.STALE_METADATA, "");
    }

    void refused(FetchMetadataResponse response, long nowNanos) {
        if (!refusing) {
            refusing = true;
            refusedSinceNanos = nowNanos;
        }
        if (nowNanos - refusedSinceNanos < REFUSED_NANOS) {
            return;
        }
        boolean foreign = response.getErrorCode() == Errors.INCONSISTENT_CLUSTER_ID.code();
        hazards.clear(Hazard.WAITING_FOR_CONTROLLER, "");
        hazards.clear(foreign ? Hazard.STALE_METADATA : Hazard.FOREIGN_METADATA, "");
        hazards.raise(foreign ? Hazard.FOREIGN_METADATA : Hazard.STALE_METADATA, "", cause(response) + REMEDY);
    }

    /// Whether no metadata was accepted since a refusal at least that long ago.
    boolean isRefusedFor(long nanos, long nowNanos) {
        return refusing && nowNanos - refusedSinceNanos >= nanos;
    }

    /// A controller of an older release appends advice that destroys data.
    static String cause(FetchMetadataResponse response) {
        String cause = response.getErrorMessage().replace(": empty the broker's directories to join", "");
        return cause.endsWith(".") ? cause : cause + ".";
    }

    /// No controller responded, or it had no metadata for this node yet.
    void unserved(long nowNanos) {
        if (!everAccepted && !refusing && nowNanos - startNanos >= WAITING_NANOS) {
            hazards.raise(
                    Hazard.WAITING_FOR_CONTROLLER,
                    "",
                    "No controller has served current metadata since this node started. It deletes nothing meanwhile."
                            + " Start a majority of the controllers with their directories, and check"
                            + " controller.quorum.voters or controller.quorum.bootstrap.servers. If a majority is lost for good, see 'moldau quorum recover --help'.");
        }
    }
}
