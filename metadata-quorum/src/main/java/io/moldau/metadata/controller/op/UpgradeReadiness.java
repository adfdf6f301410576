package io.moldau.metadata.controller.op;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.ControllerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.VersionRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides which nodes keep `moldau.version` from rising. Pure.
///
/// A registration alone proves nothing: its node may have been stopped and rolled back since. So a broker must
/// also be heard under that registration, and a controller must say just now what it supports.
///
/// @param voters they block even if they have never registered
/// @param controllerLevels the highest level of each controller that has just responded
/// @param isHeard whether the active controller gets heartbeats under this registration
public record UpgradeReadiness(
        Set<Integer> voters, Map<Integer, Integer> controllerLevels, Predicate<BrokerRegistration> isHeard) {

    /// Nobody is known to run.
    public static final UpgradeReadiness UNKNOWN = new UpgradeReadiness(Set.of(), Map.of(), _ -> false);

    private static final VersionRange ONLY_LEVEL_0 = new VersionRange((short) 0, (short) 0);
    private static final String UPGRADE = "Restart it with the new release.";
    private static final String WAIT = "Try again in a few seconds.";

    /// The levels that a node with these features supports.
    public static VersionRange supported(Map<String, VersionRange> features) {
        return features.getOrDefault(MoldauVersion.FEATURE, ONLY_LEVEL_0);
    }

    /// Refuses a node that registers with a release which cannot work at the cluster's level.
    ///
    /// @param node such as `Broker 3`
    static void requireSupport(MetadataImage image, String node, VersionRange supported) {
        short level = image.features().level(MoldauVersion.FEATURE);
        if (!supported.contains(level)) {
            throw new ApiException(
                    Errors.UNSUPPORTED_VERSION,
                    node + " is too " + (level > supported.max() ? "old" : "new")
                            + " for its cluster: the cluster is at level " + level
                            + " of " + MoldauVersion.FEATURE + ", and the node's release supports "
                            + levels(supported.min(), supported.max())
                            + ". Start it with the release that the other nodes run.");
        }
    }

    /// Controllers first, each kind in the order of ids.
    public List<UpgradeBlocker> blockers(MetadataImage image, int level) {
        var blockers = new ArrayList<UpgradeBlocker>();
        var controllers = new TreeSet<>(voters);
        image.cluster().controllers().forEach(controller -> controllers.add(controller.id()));
        for (int id : controllers) {
            controller(id, image.cluster().controller(id), level).ifPresent(blockers::add);
        }
        for (BrokerRegistration broker : image.cluster().brokers()) {
            broker(broker, level).ifPresent(blockers::add);
        }
        return blockers;
    }

    private Optional<UpgradeBlocker> controller(int id, @Nullable ControllerRegistration registration, int level) {
        Integer highest = controllerLevels.get(id);
        if (highest == null) {
            String removal = voters.contains(id) ? "replace it, or with dynamic voters run" : "run";
            return blocker(
                    true,
                    id,
                    "does not respond, so its release is unknown",
                    "Start it with the new release. If it is gone for good, " + removal + " 'moldau quorum remove " + id
                            + "'.");
        }
        if (highest < level) {
            return blocker(true, id, "runs a release whose highest level is " + highest, UPGRADE);
        }
        return registration == null || !supported(registration.features()).contains(level)
                ? blocker(true, id, "has not registered its new release yet", WAIT)
                : Optional.empty();
    }

    private Optional<UpgradeBlocker> broker(BrokerRegistration broker, int level) {
        int id = broker.id();
        if (!broker.isActive()) {
            return blocker(
                    false,
                    id,
                    "is down, starting or stopping, so its release is unknown",
                    "Start it with the new release. If it is gone for good, run 'kafka-cluster.sh unregister --id " + id
                            + "'.");
        }
        VersionRange supported = supported(broker.features());
        if (!supported.contains(level)) {
            return blocker(false, id, "runs a release whose highest level is " + supported.max(), UPGRADE);
        }
        return isHeard.test(broker)
                ? Optional.empty()
                : blocker(false, id, "has not sent a heartbeat to the active controller yet", WAIT);
    }

    private static Optional<UpgradeBlocker> blocker(boolean controller, int id, String reason, String remedy) {
        return Optional.of(new UpgradeBlocker(controller, id, reason, remedy));
    }

    private static String levels(int min, int max) {
        return min == max ? "only level " + min : "levels " + min + " to " + max;
    }
}
