package io.moldau.common.acl;

/// One rule of who may do what.
///
/// @param resourceName `*` in a literal entry stands for every resource of the type
/// @param principal such as `User:alice`; `User:*` is everybody
/// @param host an address, a network as `10.0.0.0/8`, or `*`
public record AclEntry(
        ResourceType resourceType,
        String resourceName,
        PatternType patternType,
        String principal,
        String host,
        AclOperation operation,
        AclPermission permission) {

    /// Stands for every name, host or user.
    public static final String WILDCARD = "*";

    public static final String EVERYBODY = "User:*";
}
