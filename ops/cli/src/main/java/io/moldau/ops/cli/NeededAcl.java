package io.moldau.ops.cli;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;

/// A permission that a command needs. The cluster's refusals do not name the operation.
///
/// @param kind as in the options of `moldau acls add`
record NeededAcl(AclOperation operation, String kind, String name) {

    static NeededAcl onTopic(AclOperation operation, String name) {
        return new NeededAcl(operation, "topic", name);
    }

    static NeededAcl onGroup(AclOperation operation, String name) {
        return new NeededAcl(operation, "group", name);
    }

    static NeededAcl onTransactionalId(AclOperation operation, String name) {
        return new NeededAcl(operation, "transactional-id", name);
    }

    /// @param operations the first is reported if the topic may not even be described
    /// @return whether the topic exists
    static boolean checkTopic(Cluster cluster, String topic, AclOperation... operations) {
        Optional<Set<AclOperation>> allowed = onTopic(operations[0], topic).call(() -> cluster.permissions(topic));
        for (AclOperation operation : operations) {
            if (allowed.isPresent() && !allowed.get().contains(operation)) {
                throw onTopic(operation, topic).missing();
            }
        }
        return allowed.isPresent();
    }

    ToolException missing() {
        return new ToolException(
                "Not authorized: this needs " + operation + " on " + kind.replace('-', ' ') + " " + name + ".",
                "Ask for 'moldau acls add User:NAME --allow " + operation.name().toLowerCase(Locale.ROOT) + " --" + kind
                        + " " + name + "', or use another principal.");
    }

    /// Makes a call that only this permission can be missing for.
    <T extends @Nullable Object> T call(Supplier<T> call) {
        try {
            return call.get();
        } catch (AuthorizationException e) {
            throw missing();
        } catch (ToolException e) {
            throw e.getCause() instanceof AuthorizationException ? missing() : e;
        }
    }
}
