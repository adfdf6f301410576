package io.moldau.metadata.controller;

import io.moldau.common.Endpoint;
import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.op.UpdateFeatures;
import io.moldau.metadata.controller.op.UpgradeReadiness;
import io.moldau.metadata.image.ControllerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.quorum.QuorumState;
import io.moldau.metadata.quorum.Voter;
import io.moldau.wire.message.UpdateFeaturesRequestData;
import io.moldau.wire.message.UpdateFeaturesResponseData;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/// UpdateFeatures. If the request names `moldau.version`, all controllers are first asked what they support.
final class FeatureUpdates implements ControllerOperation<UpdateFeaturesRequestData, UpdateFeaturesResponseData> {

    private final ControllerParts parts;
    private final Map<Integer, Integer> otherControllers;

    FeatureUpdates(ControllerParts parts) {
        this(parts, Map.of());
    }

    private FeatureUpdates(ControllerParts parts, Map<Integer, Integer> otherControllers) {
        this.parts = parts;
        this.otherControllers = otherControllers;
    }

    @Override
    public CompletableFuture<ControllerOperation<UpdateFeaturesRequestData, UpdateFeaturesResponseData>> prepare(
            UpdateFeaturesRequestData request) {
        QuorumState state = parts.quorum().state();
        if (!state.leading()
                || request.featureUpdates().stream()
                        .noneMatch(update -> update.feature().equals(MoldauVersion.FEATURE))) {
            return CompletableFuture.completedFuture(this);
        }
        var others = new ArrayList<>(state.voters());
        for (ControllerRegistration controller :
                parts.quorum().applied().image().cluster().controllers()) {
            Endpoint listener = controller.listeners().getFirst();
            others.add(new Voter(controller.id(), Uuid.ZERO, listener.host(), listener.port()));
        }
        others.removeIf(
                other -> other.nodeId() == parts.nodeId() || other.host().isEmpty());
        return parts.quorum().highestLevels(others).thenApply(levels -> new FeatureUpdates(parts, levels));
    }

    @Override
    public ControllerResult<UpdateFeaturesResponseData> plan(
            MetadataImage image, ControllerContext context, UpdateFeaturesRequestData request) {
        var levels = new HashMap<>(otherControllers);
        levels.put(parts.nodeId(), (int) MoldauVersion.LATEST.level());
        Set<Integer> voters =
                parts.quorum().state().voters().stream().map(Voter::nodeId).collect(Collectors.toSet());
        return new UpdateFeatures(parts.settings())
                .plan(
                        image,
                        request,
                        parts.nodeId(),
                        context.apiVersion(),
                        new UpgradeReadiness(voters, levels, parts.liveness()::isHeard));
    }
}
