package io.moldau.broker.coordinator.share;

import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;

/// Tells the share coordinator which partitions of its topic this node leads, and that topics are gone. Runs on the
/// metadata loader's thread, after the partitions themselves have been told.
public final class ShareMetadataPublisher implements MetadataPublisher {

    private final int localId;
    private final ShareCoordinator coordinator;

    public ShareMetadataPublisher(int localId, ShareCoordinator coordinator) {
        this.localId = localId;
        this.coordinator = coordinator;
    }

    @Override
    public String name() {
        return "share coordinator";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        var topics = delta.topicsDelta();
        topics.localChanges(localId)
                .leaderships(
                        ShareStateTopic.NAME,
                        coordinator::resigned,
                        (index, epoch) -> coordinator.elected(index, epoch, newImage));
        if ((!topics.deletedTopics().isEmpty() || delta.anyLeftTrash()) && !delta.crossesRecovery()) {
            coordinator.topicsDeleted();
        }
    }
}
