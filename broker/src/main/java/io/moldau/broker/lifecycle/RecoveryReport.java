package io.moldau.broker.lifecycle;

import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;

/// Raises a hazard while a recovery of the quorum is unfinished. Belongs behind the [RegistrationGate],
/// since a starting broker replays past recoveries. Runs on the metadata loader's thread.
public record RecoveryReport(Hazards hazards) implements MetadataPublisher {

    @Override
    public String name() {
        return "recovery of the quorum";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        if (newImage.isRecoveryUnfinished()) {
            hazards.raise(
                    Hazard.RECOVERY_UNFINISHED,
                    "",
                    "The metadata quorum was recovered. Retention, compaction and the balancer are paused, and removed"
                            + " logs are set aside, so disks fill up. Start all brokers, check topics, their settings,"
                            + " ACLs and users, then run 'moldau quorum recover --finish'.");
        } else if (delta.base().isRecoveryUnfinished()) {
            hazards.clear(Hazard.RECOVERY_UNFINISHED, "");
        }
    }
}
