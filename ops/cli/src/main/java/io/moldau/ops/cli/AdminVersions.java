package io.moldau.ops.cli;

import io.moldau.common.MoldauVersion;
import io.moldau.metadata.image.VersionRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeFeaturesOptions;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.FinalizedVersionRange;
import org.apache.kafka.clients.admin.SupportedVersionRange;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.FeatureUpdateFailedException;
import org.apache.kafka.common.errors.InvalidUpdateVersionException;

/// [Versions] by Kafka's requests about features (KIP-584), which every release serves.
record AdminVersions(Admin admin, AdminCalls calls, Cluster cluster) implements Versions {

    /// A node that is down must not use up the command's time.
    private static final int NODE_TIMEOUT_MS = 3000;

    @Override
    public Survey survey() {
        var quorum = cluster.quorum();
        var controllers = new TreeSet<>(quorum.addresses().keySet());
        quorum.voters().forEach(voter -> controllers.add(voter.id()));
        var brokers = new TreeSet<Integer>();
        var responses = new HashMap<Integer, KafkaFuture<FeatureMetadata>>();
        if (calls.asksControllers()) {
            controllers.forEach(id -> responses.put(id, features(id)));
        } else {
            for (var broker : cluster.brokers()) {
                brokers.add(broker.id());
                if (!broker.fenced()) {
                    responses.put(broker.id(), features(broker.id()));
                }
            }
        }
        int finalized = finalized(
                calls.get("the cluster's features", admin.describeFeatures().featureMetadata()));
        var ids = new TreeSet<>(controllers);
        ids.addAll(brokers);
        var nodes = new ArrayList<Versions.Node>();
        for (int id : ids) {
            KafkaFuture<FeatureMetadata> response = responses.get(id);
            FeatureMetadata features = response == null ? null : calls.find(response);
            if (features != null) {
                // Some nodes may not have the last change yet, and a level only rises.
                finalized = Math.max(finalized, finalized(features));
            }
            nodes.add(new Versions.Node(
                    id, brokers.contains(id), controllers.contains(id), features == null ? null : supported(features)));
        }
        return new Survey(finalized, nodes);
    }

    private KafkaFuture<FeatureMetadata> features(int nodeId) {
        return admin.describeFeatures(
                        new DescribeFeaturesOptions().nodeId(nodeId).timeoutMs(NODE_TIMEOUT_MS))
                .featureMetadata();
    }

    private static int finalized(FeatureMetadata features) {
        FinalizedVersionRange range = features.finalizedFeatures().get(MoldauVersion.FEATURE);
        return range == null ? 0 : range.maxVersionLevel();
    }

    private static VersionRange supported(FeatureMetadata features) {
        SupportedVersionRange range = features.supportedFeatures().get(MoldauVersion.FEATURE);
        return range == null
                ? new VersionRange((short) 0, (short) 0)
                : new VersionRange(range.minVersion(), range.maxVersion());
    }

    @Override
    public Optional<String> refusalOf(int level) {
        KafkaFuture<Void> check = update(level, true);
        if (calls.find(check.thenApply(_ -> true)) != null) {
            return Optional.empty();
        }
        Throwable failure = check.isDone()
                ? check.toCompletionStage().toCompletableFuture().exceptionNow()
                : new TimeoutException("no response");
        return Optional.of(
                switch (failure) {
                    case InvalidUpdateVersionException _, FeatureUpdateFailedException _ ->
                        String.valueOf(failure.getMessage());
                    case AuthorizationException _ ->
                        "The active controller checks the nodes only for a principal with ALTER on the cluster.";
                    default -> throw calls.explained("the check of level " + level, failure);
                });
    }

    @Override
    public void finalizeLevel(int level) {
        calls.get("level " + level + " of " + MoldauVersion.FEATURE, update(level, false));
    }

    private KafkaFuture<Void> update(int level, boolean validateOnly) {
        var update = new FeatureUpdate((short) level, FeatureUpdate.UpgradeType.UPGRADE);
        return admin.updateFeatures(
                        Map.of(MoldauVersion.FEATURE, update), new UpdateFeaturesOptions().validateOnly(validateOnly))
                .all();
    }
}
