package io.moldau.broker.api.controller;

import com.google.protobuf.ByteString;
import io.moldau.common.acl.AclEntry;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.AclPermission;
import io.moldau.common.acl.PatternType;
import io.moldau.common.acl.ResourceType;
import io.moldau.metadata.image.ClientQuotasImage.Entity;
import io.moldau.metadata.image.DelegationTokensImage.Token;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.ScramImage;
import io.moldau.metadata.security.TokenHmac;
import io.moldau.wire.message.AlterClientQuotasRequestData;
import io.moldau.wire.message.AlterClientQuotasResponseData;
import io.moldau.wire.message.AlterUserScramCredentialsRequestData;
import io.moldau.wire.message.AlterUserScramCredentialsResponseData;
import io.moldau.wire.message.CreateAclsRequestData;
import io.moldau.wire.message.CreateAclsRequestData.AclCreation;
import io.moldau.wire.message.CreateAclsResponseData;
import io.moldau.wire.message.CreateDelegationTokenResponseData;
import io.moldau.wire.message.DeleteAclsResponseData;
import io.moldau.wire.message.DeleteAclsResponseData.DeleteAclsMatchingAcl;
import io.moldau.wire.message.ExpireDelegationTokenRequestData;
import io.moldau.wire.message.ExpireDelegationTokenResponseData;
import io.moldau.wire.message.RenewDelegationTokenRequestData;
import io.moldau.wire.message.RenewDelegationTokenResponseData;
import io.moldau.wire.message.UpdateFeaturesRequestData;
import io.moldau.wire.message.UpdateFeaturesResponseData;
import io.moldau.wire.protocol.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides whether an image shows what the controller has acknowledged to a client. Pure.
///
/// The handlers for topics and settings have conditions of their own.
final class VisibleChanges {

    private final @Nullable String tokenSecret;

    VisibleChanges(@Nullable String tokenSecret) {
        this.tokenSecret = tokenSecret;
    }

    /// The condition on an image, or null if there is nothing to wait for.
    ///
    /// @param current this node's image when the response arrived
    @Nullable
    Predicate<MetadataImage> condition(Message request, Message response, MetadataImage current) {
        return switch (response) {
            case CreateAclsResponseData done when request instanceof CreateAclsRequestData acls -> created(acls, done);
            case DeleteAclsResponseData done -> deleted(done);
            case AlterUserScramCredentialsResponseData done
            when request instanceof AlterUserScramCredentialsRequestData users -> credentials(users, done);
            case AlterClientQuotasResponseData done
            when request instanceof AlterClientQuotasRequestData quotas && !quotas.validateOnly() ->
                quotas(quotas, done);
            case UpdateFeaturesResponseData done
            when done.errorCode() == 0
                    && request instanceof UpdateFeaturesRequestData features
                    && !features.validateOnly() ->
                image -> features.featureUpdates().stream()
                        .allMatch(update -> image.features().level(update.feature()) == update.maxVersionLevel());
            case CreateDelegationTokenResponseData done
            when done.errorCode() == 0 -> image -> tokens(image).containsKey(done.tokenId());
            case RenewDelegationTokenResponseData done
            when done.errorCode() == 0 && request instanceof RenewDelegationTokenRequestData renew ->
                expiry(current, renew.hmac(), done.expiryTimestampMs());
            case ExpireDelegationTokenResponseData done
            when done.errorCode() == 0 && request instanceof ExpireDelegationTokenRequestData expire ->
                expiry(current, expire.hmac(), done.expiryTimestampMs());
            default -> null;
        };
    }

    private static Predicate<MetadataImage> created(CreateAclsRequestData request, CreateAclsResponseData response) {
        List<AclEntry> created = new ArrayList<>();
        for (int i = 0; i < response.results().size(); i++) {
            if (response.results().get(i).errorCode() == 0) {
                created.add(entry(request.creations().get(i)));
            }
        }
        return image -> image.security().acls().hasAll(created);
    }

    private static Predicate<MetadataImage> deleted(DeleteAclsResponseData response) {
        Set<AclEntry> deleted = new HashSet<>();
        response.filterResults().forEach(result -> result.matchingAcls().forEach(acl -> deleted.add(entry(acl))));
        return image -> !image.security().acls().hasAny(deleted);
    }

    private static Predicate<MetadataImage> credentials(
            AlterUserScramCredentialsRequestData request, AlterUserScramCredentialsResponseData response) {
        Set<String> changed = new HashSet<>();
        response.results().stream()
                .filter(result -> result.errorCode() == 0)
                .forEach(result -> changed.add(result.user()));
        return image -> {
            ScramImage scram = image.security().scram();
            return request.deletions().stream()
                            .filter(user -> changed.contains(user.name()))
                            .allMatch(user -> scram.credential(user.name(), user.mechanism()) == null)
                    && request.upsertions().stream()
                            .filter(user -> changed.contains(user.name()))
                            .allMatch(user -> hasSalt(scram.credential(user.name(), user.mechanism()), user.salt()));
        };
    }

    /// Clients draw a salt for each change, so it distinguishes the new password from the old one.
    private static boolean hasSalt(ScramImage.@Nullable Credential credential, byte[] salt) {
        return credential != null && credential.salt().equals(ByteString.copyFrom(salt));
    }

    private static Predicate<MetadataImage> quotas(
            AlterClientQuotasRequestData request, AlterClientQuotasResponseData response) {
        Map<Entity, List<AlterClientQuotasRequestData.OpData>> changes = new HashMap<>();
        for (var entry : request.entries()) {
            Map<String, Optional<String>> names = new HashMap<>();
            entry.entity().forEach(part -> names.put(part.entityType(), Optional.ofNullable(part.entityName())));
            changes.put(new Entity(names), entry.ops());
        }
        for (var entry : response.entries()) {
            if (entry.errorCode() != 0) {
                Map<String, Optional<String>> names = new HashMap<>();
                entry.entity().forEach(part -> names.put(part.entityType(), Optional.ofNullable(part.entityName())));
                changes.remove(new Entity(names));
            }
        }
        return image -> changes.entrySet().stream().allMatch(change -> {
            Map<String, Double> quotas = image.quotas().of(change.getKey());
            return change.getValue().stream()
                    .allMatch(op -> op.remove()
                            ? !quotas.containsKey(op.key())
                            : Double.valueOf(op.value()).equals(quotas.get(op.key())));
        });
    }

    /// A token that this node does not know cannot authenticate here, so it needs no wait.
    private @Nullable Predicate<MetadataImage> expiry(MetadataImage current, byte[] hmac, long expiryMs) {
        for (String id : tokens(current).keySet()) {
            if (tokenSecret != null && TokenHmac.matches(tokenSecret, id, hmac)) {
                return image -> {
                    Token token = tokens(image).get(id);
                    return token == null || token.expirationTimestampMs() == expiryMs;
                };
            }
        }
        return null;
    }

    private static Map<String, Token> tokens(MetadataImage image) {
        return image.security().delegationTokens().tokens();
    }

    private static AclEntry entry(AclCreation creation) {
        return new AclEntry(
                ResourceType.forCode(creation.resourceType()),
                creation.resourceName(),
                PatternType.forCode(creation.resourcePatternType()),
                creation.principal(),
                creation.host(),
                AclOperation.forCode(creation.operation()),
                AclPermission.forCode(creation.permissionType()));
    }

    private static AclEntry entry(DeleteAclsMatchingAcl acl) {
        return new AclEntry(
                ResourceType.forCode(acl.resourceType()),
                acl.resourceName(),
                PatternType.forCode(acl.patternType()),
                acl.principal(),
                acl.host(),
                AclOperation.forCode(acl.operation()),
                AclPermission.forCode(acl.permissionType()));
    }
}
