package io.moldau.broker.metadata;

import io.moldau.broker.request.Rights;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;
import java.util.List;

/// Which operations a client may do, as bit fields over Kafka's operation codes (KIP-430).
public final class AuthorizedOperations {

    /// Nobody asked.
    public static final int NOT_ASKED = Integer.MIN_VALUE;

    private static final List<AclOperation> OF_TOPIC = List.of(
            AclOperation.READ,
            AclOperation.WRITE,
            AclOperation.CREATE,
            AclOperation.DELETE,
            AclOperation.ALTER,
            AclOperation.DESCRIBE,
            AclOperation.DESCRIBE_CONFIGS,
            AclOperation.ALTER_CONFIGS);

    private static final List<AclOperation> OF_GROUP = List.of(
            AclOperation.READ,
            AclOperation.DELETE,
            AclOperation.DESCRIBE,
            AclOperation.DESCRIBE_CONFIGS,
            AclOperation.ALTER_CONFIGS);

    private static final List<AclOperation> OF_CLUSTER = List.of(
            AclOperation.CREATE,
            AclOperation.ALTER,
            AclOperation.DESCRIBE,
            AclOperation.CLUSTER_ACTION,
            AclOperation.DESCRIBE_CONFIGS,
            AclOperation.ALTER_CONFIGS,
            AclOperation.IDEMPOTENT_WRITE);

    private AuthorizedOperations() {}

    public static int ofTopic(Rights rights, String name) {
        return bits(rights, OF_TOPIC, ResourceType.TOPIC, name);
    }

    public static int ofGroup(Rights rights, String groupId) {
        return bits(rights, OF_GROUP, ResourceType.GROUP, groupId);
    }

    /// None for a client that may not describe the cluster.
    public static int ofCluster(Rights rights) {
        return rights.allowCluster(AclOperation.DESCRIBE)
                ? bits(rights, OF_CLUSTER, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)
                : 0;
    }

    private static int bits(Rights rights, List<AclOperation> operations, ResourceType type, String name) {
        int bits = 0;
        for (AclOperation operation : operations) {
            if (rights.may(operation, type, name)) {
                bits |= 1 << operation.code();
            }
        }
        return bits;
    }
}
