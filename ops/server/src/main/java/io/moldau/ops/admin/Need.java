package io.moldau.ops.admin;

import io.moldau.broker.request.Rights;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;
import org.jspecify.annotations.Nullable;

/// The right that an answer takes: the one that Kafka's request for the same takes.
///
/// @param parameter the part of the path that names the resource; null for the cluster
record Need(
        AclOperation operation, ResourceType type, @Nullable String parameter) {

    /// Health, which is everybody's, and lists that show each what he may see.
    static final Need NOTHING = new Need(AclOperation.ANY, ResourceType.ANY, null);

    static Need cluster(AclOperation operation) {
        return new Need(operation, ResourceType.CLUSTER, null);
    }

    static Need topic(AclOperation operation) {
        return new Need(operation, ResourceType.TOPIC, "topic");
    }

    static Need group(AclOperation operation) {
        return new Need(operation, ResourceType.GROUP, "group");
    }

    /// @throws Refusal if it is not there
    void demand(Parameters asked, Rights rights) {
        if (equals(NOTHING)) {
            return;
        }
        String name = parameter == null ? ResourceType.CLUSTER_NAME : asked.named(parameter);
        if (!rights.allow(operation, type, name)) {
            throw new Refusal(
                    403,
                    "this requires the permission " + operation + " on " + type + " " + name
                            + "; an administrator can grant it with an ACL");
        }
    }
}
