package io.moldau.broker;

import io.moldau.broker.config.ClusterKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.controller.ClusterFinder;
import io.moldau.broker.controller.ControllerAddress;
import io.moldau.broker.controller.ControllerSeeds;
import io.moldau.broker.lifecycle.DataDirectories;
import io.moldau.broker.lifecycle.StartException;
import io.moldau.broker.peer.PeerClients;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.time.Time;
import io.moldau.common.time.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Finds out which cluster a node belongs to: from its settings and directories, else from the controllers.
final class ClusterIdentity {

    private static final long QUIET_MS = 10_000;
    private static final String SUBJECT = "cluster id";

    private final NodeConfig config;
    private final ControllerSeeds seeds;
    private final CompletableFuture<Optional<Uuid>> founding;
    private final RandomGenerator random;

    /// @param controller this node's own, null if it is none
    ClusterIdentity(
            NodeConfig config, ControllerSeeds seeds, @Nullable ControllerRole controller, RandomGenerator random) {
        this.founding = controller == null ? new CompletableFuture<>() : controller.founding();
        this.config = config;
        this.seeds = seeds;
        this.random = random;
    }

    /// The cluster this node belongs to, if that can be said without asking anybody.
    @Nullable
    String known() {
        String known = DataDirectories.clusterId(config.logDirs(), config.nodeId(), config.clusterId());
        if (known == null && config.isController()) {
            known = ControllerRole.clusterIdOnDisk(config);
        }
        return known == null && founding.isDone() ? newId(founding.join()).toString() : known;
    }

    /// Fixed voters found a cluster together, so each must come to the same id.
    private Uuid newId(Optional<Uuid> ofAnotherFounder) {
        return ofAnotherFounder.orElseGet(
                () -> seeds.otherVoters().isEmpty() ? Uuid.random(random) : ClusterFinder.idOf(seeds.voters()));
    }

    /// Asks the controllers which cluster this is, until one knows or this node's own founds one.
    Uuid find(PeerClients connections, Time time, Timer timer, Hazards hazards) {
        List<ControllerAddress> others = new ArrayList<>(seeds.otherVoters());
        others.addAll(seeds.bootstrap());
        // That controllers know no cluster is no proof that there is none: the admission decides that.
        try (var finder = new ClusterFinder(config.nodeId(), others, Integer.MAX_VALUE, connections, time, timer)) {
            CompletableFuture<Optional<Uuid>> found =
                    others.isEmpty() ? founding : finder.find().applyToEither(founding, id -> id);
            long limitMs = config.isController()
                    ? Long.MAX_VALUE
                    : config.get(ClusterKeys.INITIAL_BROKER_REGISTRATION_TIMEOUT_MS);
            return newId(await(found, limitMs, hazards));
        } catch (TimeoutException e) {
            throw new StartException(
                    "No controller responded within initial.broker.registration.timeout.ms. Check "
                            + (config.voters().isEmpty()
                                    ? "controller.quorum.bootstrap.servers"
                                    : "controller.quorum.voters")
                            + " and that the controllers run.",
                    e);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new StartException(String.valueOf(cause.getMessage()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartException("The start was interrupted.", e);
        }
    }

    private static Optional<Uuid> await(CompletableFuture<Optional<Uuid>> found, long limitMs, Hazards hazards)
            throws ExecutionException, InterruptedException, TimeoutException {
        try {
            return found.get(Math.min(limitMs, QUIET_MS), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            if (limitMs <= QUIET_MS) {
                throw e;
            }
        }
        // A controller that may found the cluster has given a better reason already.
        if (!hazards.blocksReadiness()) {
            hazards.raise(
                    Hazard.WAITING_FOR_CONTROLLER,
                    SUBJECT,
                    "This new node waits for a controller that knows the cluster. Start the controllers, and check"
                            + " controller.quorum.voters or controller.quorum.bootstrap.servers.");
        }
        try {
            return found.get(limitMs - QUIET_MS, TimeUnit.MILLISECONDS);
        } finally {
            hazards.clear(Hazard.WAITING_FOR_CONTROLLER, SUBJECT);
        }
    }
}
