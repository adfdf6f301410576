package io.moldau.metadata.controller.op;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.moldau.common.ApiException;
import io.moldau.common.Endpoint;
import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.ControllerRegistration;
import io.moldau.metadata.image.FeaturesImage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.VersionRange;
import io.moldau.metadata.record.FeatureRange;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.wire.message.UpdateFeaturesRequestData;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Raising `moldau.version`, and who may register afterwards.
class UpgradeReadinessTest {

    private static final int ACTIVE = 100;
    private static final VersionRange METADATA = new VersionRange((short) 33, (short) 33);
    private static final Map<String, VersionRange> OLD = Map.of(FeaturesImage.METADATA_VERSION, METADATA);
    private static final Map<String, VersionRange> NEW = Map.of(
            FeaturesImage.METADATA_VERSION, METADATA, MoldauVersion.FEATURE, new VersionRange((short) 0, (short) 1));

    private final Set<Integer> voters = new HashSet<>(Set.of(ACTIVE));
    private final Map<Integer, Integer> responding = new HashMap<>(Map.of(ACTIVE, 1));
    private final Set<Integer> unheard = new HashSet<>();
    private MetadataImage image = TestImages.apply(
            TestImages.empty(),
            List.of(MetadataRecords.of(registration(ACTIVE, NEW).toRecord())));

    private static ControllerRegistration registration(int id, Map<String, VersionRange> features) {
        return new ControllerRegistration(
                id, new Uuid(9, id), List.of(new Endpoint("CONTROLLER", "PLAINTEXT", "host" + id, 9093)), features);
    }

    private void controller(int id, Map<String, VersionRange> features) {
        image = TestImages.apply(
                image,
                new RegisterController()
                        .register(image, RegisterController.request(registration(id, features)))
                        .records());
    }

    private void broker(int id, boolean fenced, Map<String, VersionRange> features) {
        var record = TestImages.broker(id, fenced).toRecord().toBuilder().clearFeatures();
        features.forEach((name, range) -> record.addFeatures(
                FeatureRange.newBuilder().setName(name).setMinLevel(range.min()).setMaxLevel(range.max())));
        image = TestImages.apply(image, List.of(MetadataRecords.of(record.build())));
    }

    private void update(int level, int type) {
        var request = new UpdateFeaturesRequestData()
                .setFeatureUpdates(List.of(new UpdateFeaturesRequestData.FeatureUpdateKey()
                        .setFeature(MoldauVersion.FEATURE)
                        .setMaxVersionLevel((short) level)
                        .setUpgradeType((byte) type)));
        var readiness = new UpgradeReadiness(voters, responding, broker -> !unheard.contains(broker.id()));
        image = TestImages.apply(
                image,
                new UpdateFeatures(ControllerSettings.DEFAULTS)
                        .plan(image, request, ACTIVE, (short) 2, readiness)
                        .records());
    }

    private String refusal() {
        return String.valueOf(
                catchThrowableOfType(ApiException.class, () -> update(1, 1)).getMessage());
    }

    @Test
    void theLevelRisesWhenAllRunTheNewReleaseAndNeverGoesDown() {
        broker(1, false, NEW);
        update(1, 1);
        assertThat(image.features().moldauVersion()).isEqualTo(MoldauVersion.LEVEL_1);
        for (int type = 1; type <= 3; type++) {
            int downgrade = type;
            assertThatThrownBy(() -> update(0, downgrade)).hasMessageContaining("never goes down");
        }
    }

    @Test
    void everyNodeThatBlocksIsNamedWithARemedy() {
        // Rolled back, and not registered again yet.
        controller(101, NEW);
        responding.put(101, 0);
        // Gone long ago.
        controller(102, NEW);
        // A voter that has never started.
        voters.add(103);
        // Upgraded a moment ago.
        controller(104, OLD);
        responding.put(104, 1);
        broker(1, false, NEW);
        broker(2, false, OLD);
        broker(3, true, NEW);
        broker(4, false, NEW);
        unheard.add(4);

        String refusal = refusal();
        assertThat(UpgradeBlocker.namesAll(refusal)).isTrue();
        assertThat(UpgradeBlocker.namedIn(refusal))
                .map(UpgradeBlocker::toString)
                .satisfiesExactly(
                        line -> assertThat(line)
                                .contains("Controller 101 runs a release whose highest level is 0", "Restart it"),
                        line -> assertThat(line)
                                .contains("Controller 102 does not respond", "moldau quorum remove 102"),
                        line -> assertThat(line)
                                .contains("Controller 103 does not respond", "moldau quorum remove 103"),
                        line -> assertThat(line).contains("Controller 104 has not registered", "Try again"),
                        line -> assertThat(line)
                                .contains("Broker 2 runs a release whose highest level is 0", "Restart it"),
                        line -> assertThat(line).contains("Broker 3 is down", "unregister --id 3"),
                        line -> assertThat(line).contains("Broker 4 has not sent a heartbeat", "Try again"));
    }

    @Test
    void theRefusalOfALargeClusterFitsIntoAResponse() {
        IntStream.range(0, 500).forEach(id -> broker(id, true, NEW));
        assertThat(refusal()).hasSizeLessThan(Short.MAX_VALUE).matches(text -> !UpgradeBlocker.namesAll(text));
    }

    @Test
    void anOlderNodeCannotRegisterAfterwards() {
        update(1, 1);
        assertThatThrownBy(() -> controller(101, OLD))
                .hasMessageContainingAll("Controller 101 is too old", "only level 0");
        assertThatThrownBy(() -> new RegisterBroker(ControllerSettings.DEFAULTS)
                        .plan(image, TestImages.registration(1, new Uuid(3, 3)), false))
                .hasMessageContainingAll("Broker 1 is too old", "at level 1");
    }

    @Test
    void aNewClusterStartsAtTheLevelOfItsOldestFounder() {
        ControllerSettings d = ControllerSettings.DEFAULTS;
        var settings = new ControllerSettings(
                1,
                1,
                true,
                false,
                1,
                false,
                9000,
                0,
                d.balance(),
                null,
                Map.of(MoldauVersion.FEATURE, (short) 1),
                d.mutationQuota());
        for (int founders = 0; founders <= 2; founders++) {
            MetadataImage founded = TestImages.apply(
                    MetadataImage.EMPTY,
                    Bootstrap.records(TestImages.CLUSTER, settings, founders, new SplittableRandom(1)));
            assertThat(founded.features().level(MoldauVersion.FEATURE)).isEqualTo((short) Math.min(founders, 1));
        }
    }
}
