package io.moldau.broker.authorizer;

import io.moldau.broker.request.Rights;

/// Decides what the senders of requests may do.
@FunctionalInterface
public interface Authorizer {

    /// Where no authorizer is set.
    Authorizer NONE = (principal, address) -> Rights.ALL;

    /// @param principal as Kafka writes it, such as `User:alice`
    /// @param address the sender's address as text, without port
    /// @return good for as long as the sender is the same; what it says follows the metadata
    Rights of(String principal, String address);
}
