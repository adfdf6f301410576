package io.moldau.broker.request;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclEntry;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;

/// What the sender of a request may do (KIP-11). Handlers ask before they do it, or before they tell that something
/// exists. Any thread; never waits.
@FunctionalInterface
public interface Rights {

    /// Of everybody where no authorizer is set.
    Rights ALL = (operation, type, name) -> true;

    /// Whether the sender may do what it asks for. A refusal is counted and told to the audit trail.
    ///
    /// @param name [ResourceType#CLUSTER_NAME] for the cluster
    boolean allow(AclOperation operation, ResourceType type, String name);

    /// The same, where the sender has not asked for this very thing: to leave out of a list what it may not see, or
    /// to tell what it could do. A no is no refusal then.
    default boolean may(AclOperation operation, ResourceType type, String name) {
        return allow(operation, type, name);
    }

    /// Whether there is a resource of the type, or could be one, to which the sender may do it.
    default boolean maySomewhere(AclOperation operation, ResourceType type) {
        return may(operation, type, AclEntry.WILDCARD);
    }

    default boolean allowTopic(AclOperation operation, String topic) {
        return allow(operation, ResourceType.TOPIC, topic);
    }

    default boolean allowGroup(AclOperation operation, String group) {
        return allow(operation, ResourceType.GROUP, group);
    }

    default boolean allowCluster(AclOperation operation) {
        return allow(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    }

    default boolean mayCluster(AclOperation operation) {
        return may(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    }

    /// @throws ApiException CLUSTER_AUTHORIZATION_FAILED if the sender may not do it to the cluster
    default void demandCluster(AclOperation operation) {
        if (!allowCluster(operation)) {
            throw new ApiException(
                    Errors.CLUSTER_AUTHORIZATION_FAILED,
                    "Not authorized: this needs " + operation
                            + " on the cluster. An administrator can grant it with an ACL.");
        }
    }
}
