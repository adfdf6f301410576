package io.moldau.broker.api.metadata;

import io.moldau.broker.request.Rights;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.metadata.image.ConfigResource;

/// Which right it takes to see or change the settings of something: those of a topic or a group belong to it, all
/// others to the cluster.
public final class ConfigRights {

    private ConfigRights() {}

    /// @param resourceType as requests name it; an unknown one is left to whoever reads the request
    /// @throws ApiException with the error of the resource's kind if the sender may not do it
    public static void demand(Rights rights, AclOperation operation, byte resourceType, String name) {
        if (!ConfigResource.Type.exists(resourceType)) {
            return;
        }
        switch (ConfigResource.Type.forCode(resourceType)) {
            case TOPIC -> demand(rights.allowTopic(operation, name), Errors.TOPIC_AUTHORIZATION_FAILED);
            case GROUP -> demand(rights.allowGroup(operation, name), Errors.GROUP_AUTHORIZATION_FAILED);
            case BROKER, BROKER_LOGGER, CLIENT_METRICS ->
                demand(rights.allowCluster(operation), Errors.CLUSTER_AUTHORIZATION_FAILED);
        }
    }

    private static void demand(boolean allowed, Errors otherwise) {
        if (!allowed) {
            throw new ApiException(otherwise);
        }
    }
}
