package io.moldau.broker.request;

import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;

/// Hears who asked for what, and what was refused. Called on event loops: implementations must be quick and
/// thread-safe.
public interface AccessEvents {

    AccessEvents NONE = attempt -> {};

    /// Somebody wants to do something.
    ///
    /// @param principal as Kafka writes it, such as `User:alice`
    /// @param address the sender's, as text without port
    /// @param api name of the request
    record Attempt(
            String principal,
            String address,
            String listener,
            String api,
            AclOperation operation,
            ResourceType resourceType,
            String resourceName) {}

    void denied(Attempt attempt);

    /// Whether [#allowed] is to be called as well.
    default boolean wantsAllowed() {
        return false;
    }

    default void allowed(Attempt attempt) {}
}
