package io.moldau.metadata.controller;

import io.moldau.common.time.Time;
import io.moldau.metadata.controller.op.DelegationTokens;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.quorum.MetadataQuorum;
import io.moldau.metadata.quota.MutationQuota;
import io.moldau.metadata.quota.MutationQuotas;
import java.util.random.RandomGenerator;

/// What operations and tasks are built from. The mutable parts belong to the controller's thread.
record ControllerParts(
        int nodeId,
        ControllerSettings settings,
        Time time,
        RandomGenerator random,
        ConfigValidator validator,
        TopicConfigDescriber describer,
        ControllerMetrics metrics,
        MetadataQuorum quorum,
        MetadataAdmission admission,
        MutationQuotas mutationQuotas,
        ReplicaReports reports,
        BalanceService balance,
        BrokerLiveness liveness) {

    /// What the client may still create and delete.
    ///
    /// @param strictSince the first version of its request that can be refused for the quota
    MutationQuota quota(MetadataImage image, ControllerContext context, int strictSince) {
        return mutationQuotas.of(
                image.quotas(),
                context.principal(),
                context.clientId(),
                context.apiVersion() >= strictSince,
                time.nanoseconds());
    }

    DelegationTokens tokens() {
        return new DelegationTokens(settings.logins().tokens(), random);
    }
}
