package io.moldau.broker.api.security;

import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;
import io.moldau.metadata.image.ScramImage;
import io.moldau.wire.message.DescribeUserScramCredentialsRequestData;
import io.moldau.wire.message.DescribeUserScramCredentialsResponseData;
import io.moldau.wire.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import io.moldau.wire.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/// DescribeUserScramCredentials (KIP-554): who has a password for SCRAM, never the password or what is kept of it.
public final class DescribeUserScramCredentialsHandler
        implements RequestHandler<DescribeUserScramCredentialsRequestData> {

    private final MetadataCache cache;

    public DescribeUserScramCredentialsHandler(MetadataCache cache) {
        this.cache = cache;
    }

    @Override
    public void handle(RequestContext context, DescribeUserScramCredentialsRequestData request) {
        if (!context.rights().allow(AclOperation.DESCRIBE, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)) {
            throw new ApiException(Errors.CLUSTER_AUTHORIZATION_FAILED);
        }
        var known = new TreeMap<String, List<CredentialInfo>>();
        cache.image()
                .security()
                .scram()
                .credentials()
                .forEach((key, credential) -> known.computeIfAbsent(key.user(), user -> new ArrayList<>())
                        .add(info(key, credential)));
        List<DescribeUserScramCredentialsResult> results = new ArrayList<>();
        var users = request.users();
        if (users == null || users.isEmpty()) {
            known.forEach((user, infos) -> results.add(result(user, infos)));
        } else {
            Set<String> asked = new HashSet<>();
            Set<String> twice = new HashSet<>();
            users.forEach(user -> {
                if (!asked.add(user.name())) {
                    twice.add(user.name());
                }
            });
            for (String user : asked) {
                List<CredentialInfo> infos = known.get(user);
                if (twice.contains(user)) {
                    results.add(refused(
                            user, Errors.DUPLICATE_RESOURCE, "Name each user once. The request repeats " + user));
                } else if (infos == null) {
                    results.add(
                            refused(user, Errors.RESOURCE_NOT_FOUND, "No SCRAM password is stored for user " + user));
                } else {
                    results.add(result(user, infos));
                }
            }
        }
        context.respond(new DescribeUserScramCredentialsResponseData()
                .setErrorMessage(null)
                .setResults(results));
    }

    private static CredentialInfo info(ScramImage.Key key, ScramImage.Credential credential) {
        return new CredentialInfo().setMechanism((byte) key.mechanism()).setIterations(credential.iterations());
    }

    private static DescribeUserScramCredentialsResult result(String user, List<CredentialInfo> infos) {
        return new DescribeUserScramCredentialsResult()
                .setUser(user)
                .setErrorMessage(null)
                .setCredentialInfos(infos);
    }

    private static DescribeUserScramCredentialsResult refused(String user, Errors error, String message) {
        return new DescribeUserScramCredentialsResult()
                .setUser(user)
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }
}
