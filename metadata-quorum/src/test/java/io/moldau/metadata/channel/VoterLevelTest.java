package io.moldau.metadata.channel;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.FaultHandler;
import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.ConfigValidator;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.metadata.controller.ControllerMetrics;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.QuorumController;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.controller.TopicConfigDescriber;
import io.moldau.metadata.event.ManualEventLoop;
import io.moldau.metadata.quorum.AppliedMetadata;
import io.moldau.metadata.quorum.MetadataQuorum;
import io.moldau.metadata.quorum.SimulatedQuorum;
import io.moldau.metadata.quorum.Voter;
import io.moldau.metadata.record.FeatureLevelRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.testing.MockTime;
import io.moldau.wire.message.AddRaftVoterRequestData;
import io.moldau.wire.message.AddRaftVoterResponseData;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// A controller becomes a voter only if its release supports the cluster's level.
class VoterLevelTest {

    private final MockTime time = new MockTime();
    private final AppliedMetadata applied = new AppliedMetadata();
    private final List<Integer> added = new ArrayList<>();

    /// A leader whose candidate says that this is its highest level.
    private AddRaftVoterResponseData add(int candidateLevel) {
        var group = new SimulatedQuorum.Group(1, new SplittableRandom(1));
        var loop = new ManualEventLoop(time);
        var controller = new QuorumController(
                0,
                TestImages.CLUSTER,
                ControllerSettings.DEFAULTS,
                group.member(0),
                loop,
                time,
                new SplittableRandom(2),
                ConfigValidator.acceptAll(),
                TopicConfigDescriber.none(),
                ControllerMetrics.NONE,
                new FaultHandler.Recording());
        group.member(0).start(controller);
        group.elect(0);
        while (group.step() || loop.step()) {
            // Until it leads.
        }
        var quorum = (MetadataQuorum) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {MetadataQuorum.class},
                (_, method, arguments) -> switch (method.getName()) {
                    case "applied" -> applied;
                    case "highestLevels" -> CompletableFuture.completedFuture(Map.of(4, candidateLevel));
                    case "addVoter" -> {
                        added.add(((Voter) arguments[0]).nodeId());
                        yield CompletableFuture.completedFuture(null);
                    }
                    default -> method.invoke(group.member(0), arguments);
                });
        var request = new AddRaftVoterRequestData()
                .setClusterId(null)
                .setVoterId(4)
                .setVoterDirectoryId(new Uuid(4, 4))
                .setListeners(List.of(new AddRaftVoterRequestData.Listener()
                        .setName("CONTROLLER")
                        .setHost("host4")
                        .setPort(9093)));
        var fetches = new MetadataFetchService(TestImages.CLUSTER, quorum, loop, time);
        return (AddRaftVoterResponseData)
                new LocalNodeToController(TestImages.CLUSTER, quorum, controller, fetches, time)
                        .forward(ControllerContext.internal(time.nanoseconds() + 1), request)
                        .join();
    }

    @Test
    void anOlderControllerIsAddedOnlyUntilTheLevelIsFinalized() {
        assertThat(add(0).errorCode()).isZero();

        var level = FeatureLevelRecord.newBuilder()
                .setName(MoldauVersion.FEATURE)
                .setLevel(1)
                .build();
        applied.reset(TestImages.apply(TestImages.empty(), List.of(MetadataRecords.of(level))), 5, 1);
        assertThat(add(0).errorMessage()).contains("Controller 4 is too old to vote", "at level 1");
        assertThat(added).hasSize(1);

        assertThat(add(1).errorCode()).isZero();
        assertThat(added).hasSize(2);
    }
}
