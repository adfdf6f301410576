package io.moldau.broker.lifecycle;

import io.moldau.common.Uuid;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.RunMarks;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import io.moldau.metadata.message.BrokerHeartbeatRequest;
import io.moldau.metadata.message.RegisterBrokerRequest;
import io.moldau.metadata.message.ReplicaId;
import io.moldau.metadata.message.RunEvidence;
import io.moldau.metadata.record.MetadataRecords;

/// Gives the controller what it needs to decide whether this broker still has the records that its previous process
/// acknowledged, and leaves the same evidence for the next process ([RunMarks]).
///
/// Must receive metadata before the replicas do, so that the mark is on disk before any record of this registration.
/// Thread-safe.
public final class DirectoryEvidence implements MetadataPublisher {

    /// About 250 kB of a registration. With more, every replica of the broker counts as lost.
    private static final int MAX_MISSING = 10_000;

    private final int brokerId;
    private final Uuid incarnation;
    private final LogDirs logs;

    /// @param incarnation this process registers with
    public DirectoryEvidence(int brokerId, Uuid incarnation, LogDirs logs) {
        this.brokerId = brokerId;
        this.incarnation = incarnation;
        this.logs = logs;
    }

    public void addTo(RegisterBrokerRequest.Builder registration) {
        RunMarks.Previous previous = logs.runMarks().previous();
        registration
                .setPreviousRun(RunEvidence.newBuilder()
                        .setBrokerEpoch(previous.brokerEpoch())
                        .setSameBoot(previous.sameBoot())
                        .setSameFiles(previous.sameFiles())
                        .setWriteCount(previous.writeCount()))
                .setMissingReplicasTruncated(logs.missingFolders().size() > MAX_MISSING);
        if (previous.wasInvalidated()) {
            registration.setAbandonedLeaderEpoch(logs.highestLeaderEpoch());
        }
        logs.missingFolders().stream()
                .limit(MAX_MISSING)
                .forEach(id -> registration.addMissingReplicas(ReplicaId.newBuilder()
                        .setTopicId(MetadataRecords.id(id.topicId()))
                        .setPartitionId(id.partition())));
    }

    public void addTo(BrokerHeartbeatRequest.Builder heartbeat) {
        heartbeat.setWriteCount(logs.runMarks().writeCount());
    }

    @Override
    public String name() {
        return "directory evidence";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        BrokerRegistration broker = newImage.cluster().broker(brokerId);
        if (broker != null && broker.incarnationId().equals(incarnation)) {
            logs.runMarks().registered(broker.epoch());
        }
    }
}
