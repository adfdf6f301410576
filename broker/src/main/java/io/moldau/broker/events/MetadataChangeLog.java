package io.moldau.broker.events;

import io.moldau.common.time.Time;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;

/// Logs the changes of the metadata since this node's start. Owned by the metadata loader's thread.
public final class MetadataChangeLog implements MetadataPublisher {

    /// Ends the replay where the controller's clock is far behind this node's.
    private static final long MAX_REPLAY_MS = 60_000;

    private final EventLog log;
    private final MetadataEvents events;
    private final Time time;
    private final long startMs;
    private boolean replaying = true;

    public MetadataChangeLog(EventLog log, Time time) {
        this.log = log;
        this.events = new MetadataEvents(log::write);
        this.time = time;
        this.startMs = time.milliseconds();
    }

    @Override
    public String name() {
        return "log of metadata changes";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
        if (!replaying) {
            events.describe(delta, image);
        } else if (manifest.provenance().timestampMs() >= startMs || time.milliseconds() - startMs > MAX_REPLAY_MS) {
            // Every start writes a registration, so such an entry comes. Its delta may still hold older ones.
            replaying = false;
            log.write(new Event("Metadata loaded")
                    .with("offset", image.offset())
                    .with("brokers", image.cluster().brokers().size())
                    .with("topics", image.topics().topics().size()));
        }
    }
}
