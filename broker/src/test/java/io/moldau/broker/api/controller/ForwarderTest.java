package io.moldau.broker.api.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.Call;
import io.moldau.broker.api.FakeController;
import io.moldau.broker.api.TestMetadata;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.AclPermission;
import io.moldau.common.acl.PatternType;
import io.moldau.common.acl.ResourceType;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.TokenSettings;
import io.moldau.metadata.controller.op.AlterClientQuotas;
import io.moldau.metadata.controller.op.AlterScramCredentials;
import io.moldau.metadata.controller.op.CreateAcls;
import io.moldau.metadata.controller.op.DelegationTokens;
import io.moldau.metadata.controller.op.DeleteAcls;
import io.moldau.metadata.image.FeaturesImage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.record.FeatureLevelRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.wire.message.AlterClientQuotasRequestData;
import io.moldau.wire.message.AlterUserScramCredentialsRequestData;
import io.moldau.wire.message.CreateAclsRequestData;
import io.moldau.wire.message.CreateDelegationTokenRequestData;
import io.moldau.wire.message.DeleteAclsRequestData;
import io.moldau.wire.message.ExpireDelegationTokenRequestData;
import io.moldau.wire.message.RenewDelegationTokenRequestData;
import io.moldau.wire.message.UpdateFeaturesRequestData;
import io.moldau.wire.message.UpdateFeaturesResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// The controller's real operations respond before the broker's metadata has their records.
class ForwarderTest {

    private static final String SECRET = "secret";
    private static final String USER = "User:carol";

    private final TestMetadata metadata = TestMetadata.oneBroker();
    private final FakeController controller = new FakeController();
    private final Forwarder forwarder = new Forwarder(controller, metadata.cache(), SECRET);
    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void aScramUserIsCreatedChangedAndDeletedBeforeTheResponse() {
        var delete = new AlterUserScramCredentialsRequestData()
                .setDeletions(List.of(new AlterUserScramCredentialsRequestData.ScramCredentialDeletion()
                        .setName("carol")
                        .setMechanism((byte) 1)));
        for (var request : List.of(password(1, 4096), password(2, 4096), delete)) {
            assertWaits(request, new AlterScramCredentials().plan(image(), request));
        }
    }

    @Test
    void aQuotaIsSetChangedAndRemovedBeforeTheResponse() {
        for (var request : List.of(quota(10, false), quota(20, false), quota(0, true))) {
            assertWaits(request, new AlterClientQuotas().plan(image(), request));
        }
    }

    @Test
    void aTokenIsCreatedRenewedAndExpiredBeforeTheResponse() {
        var tokens = new DelegationTokens(new TokenSettings(SECRET, 90_000, 60_000, 1_000), random);
        var create = new CreateDelegationTokenRequestData();
        var created = tokens.create(create, USER, (short) 3, 0);
        assertWaits(create, created);
        byte[] hmac = created.response().hmac();

        var renew = new RenewDelegationTokenRequestData().setHmac(hmac).setRenewPeriodMs(30_000);
        assertWaits(renew, tokens.renew(image(), renew, USER, 1));
        for (long periodMs : new long[] {10_000, -1}) {
            var expire = new ExpireDelegationTokenRequestData().setHmac(hmac).setExpiryTimePeriodMs(periodMs);
            assertWaits(expire, tokens.expire(image(), expire, USER, 2));
        }
    }

    @Test
    void anAclIsCreatedAndDeletedBeforeTheResponse() {
        var create = new CreateAclsRequestData()
                .setCreations(List.of(new CreateAclsRequestData.AclCreation()
                        .setResourceType(ResourceType.TOPIC.code())
                        .setResourceName("t")
                        .setResourcePatternType(PatternType.LITERAL.code())
                        .setPrincipal(USER)
                        .setHost("*")
                        .setOperation(AclOperation.READ.code())
                        .setPermissionType(AclPermission.ALLOW.code())));
        assertWaits(create, new CreateAcls(random).plan(image(), create));

        var delete = new DeleteAclsRequestData()
                .setFilters(List.of(new DeleteAclsRequestData.DeleteAclsFilter()
                        .setResourceTypeFilter(ResourceType.TOPIC.code())
                        .setResourceNameFilter("t")
                        .setPatternTypeFilter(PatternType.LITERAL.code())
                        .setPrincipalFilter(USER)
                        .setHostFilter("*")
                        .setOperation(AclOperation.READ.code())
                        .setPermissionType(AclPermission.ALLOW.code())));
        assertWaits(delete, new DeleteAcls().plan(image(), delete));
    }

    @Test
    void aFeatureIsFinalizedBeforeTheResponse() {
        var request = new UpdateFeaturesRequestData()
                .setFeatureUpdates(List.of(new UpdateFeaturesRequestData.FeatureUpdateKey()
                        .setFeature(FeaturesImage.SHARE_VERSION)
                        .setMaxVersionLevel((short) 1)));
        var level = FeatureLevelRecord.newBuilder()
                .setName(FeaturesImage.SHARE_VERSION)
                .setLevel(1)
                .build();

        assertWaits(request, ControllerResult.of(List.of(MetadataRecords.of(level)), new UpdateFeaturesResponseData()));
    }

    @Test
    void aRejectedOrValidatedChangeDoesNotWait() {
        var weak = password(1, 1);
        assertThat(forward(weak, new AlterScramCredentials().plan(image(), weak)))
                .hasSize(1);
        for (var request : List.of(quota(-1, false), quota(10, false).setValidateOnly(true))) {
            assertThat(forward(request, new AlterClientQuotas().plan(image(), request)))
                    .hasSize(1);
        }
    }

    @Test
    void aChangeThatNeverShowsIsAcknowledgedAtTheDeadline() {
        var request = quota(10, false);
        var result = new AlterClientQuotas().plan(image(), request);
        List<Message> responses = forward(request, result);
        assertThat(responses).isEmpty();

        metadata.timer().advanceTo(TimeUnit.MILLISECONDS.toNanos(Forwarder.VISIBLE_WAIT_MS + 1_000));

        assertThat(responses).containsExactly(result.response());
    }

    private void assertWaits(Message request, ControllerResult<? extends Message> result) {
        List<Message> responses = forward(request, result);
        metadata.publish();
        assertThat(responses).as("before the metadata has the change").isEmpty();

        metadata.add(result.records()).publish();

        assertThat(responses).containsExactly(result.response());
    }

    private List<Message> forward(Message request, ControllerResult<? extends Message> result) {
        controller.answering(_ -> result.response());
        List<Message> responses = new ArrayList<>();
        forwarder.forward(new Call(ApiKey.API_VERSIONS, 0), request, 30_000, responses::add, failure -> {
            throw failure;
        });
        return responses;
    }

    private MetadataImage image() {
        return metadata.cache().image();
    }

    private static AlterUserScramCredentialsRequestData password(int salt, int iterations) {
        return new AlterUserScramCredentialsRequestData()
                .setUpsertions(List.of(new AlterUserScramCredentialsRequestData.ScramCredentialUpsertion()
                        .setName("carol")
                        .setMechanism((byte) 1)
                        .setIterations(iterations)
                        .setSalt(new byte[] {(byte) salt})
                        .setSaltedPassword(new byte[32])));
    }

    private static AlterClientQuotasRequestData quota(double value, boolean remove) {
        return new AlterClientQuotasRequestData()
                .setEntries(List.of(new AlterClientQuotasRequestData.EntryData()
                        .setEntity(List.of(new AlterClientQuotasRequestData.EntityData()
                                .setEntityType("user")
                                .setEntityName(null)))
                        .setOps(List.of(new AlterClientQuotasRequestData.OpData()
                                .setKey("producer_byte_rate")
                                .setValue(value)
                                .setRemove(remove)))));
    }
}
