package io.moldau.metadata.controller.op;

import com.google.protobuf.ByteString;
import io.moldau.common.ApiError;
import io.moldau.common.Errors;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.ScramImage;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.RemoveUserScramCredentialRecord;
import io.moldau.metadata.record.UserScramCredentialRecord;
import io.moldau.metadata.security.ScramHash;
import io.moldau.wire.message.AlterUserScramCredentialsRequestData;
import io.moldau.wire.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import io.moldau.wire.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import io.moldau.wire.message.AlterUserScramCredentialsResponseData;
import io.moldau.wire.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Gives users passwords for SCRAM, and takes them away (KIP-554); each user succeeds or fails by itself. The client
/// sends the password salted and hashed; what is kept is derived from that.
public final class AlterScramCredentials {

    private static final String TWICE = "The request changes this user twice. Send one change for each user.";

    /// What is to become of one user: a record, or why not.
    private record Change(@Nullable MetadataRecord record, ApiError error) {}

    public ControllerResult<AlterUserScramCredentialsResponseData> plan(
            MetadataImage image, AlterUserScramCredentialsRequestData request) {
        Map<String, Change> changes = new LinkedHashMap<>();
        for (ScramCredentialDeletion deletion : request.deletions()) {
            change(changes, deletion.name(), deletion(image, deletion));
        }
        for (ScramCredentialUpsertion upsertion : request.upsertions()) {
            change(changes, upsertion.name(), upsertion(upsertion));
        }
        List<MetadataRecord> records = new ArrayList<>();
        List<AlterUserScramCredentialsResult> results = new ArrayList<>();
        changes.forEach((user, change) -> {
            if (change.record() != null) {
                records.add(change.record());
            }
            results.add(new AlterUserScramCredentialsResult()
                    .setUser(user)
                    .setErrorCode(change.error().code())
                    .setErrorMessage(change.error().message()));
        });
        return ControllerResult.atomic(records, new AlterUserScramCredentialsResponseData().setResults(results));
    }

    private static void change(Map<String, Change> changes, String user, Change change) {
        changes.merge(
                user,
                change,
                (first, second) -> first.record() == null ? first : refused(Errors.DUPLICATE_RESOURCE, TWICE));
    }

    private static Change refused(Errors error, String message) {
        return new Change(null, new ApiError(error, message));
    }

    private static @Nullable ScramHash hash(int mechanism) {
        for (ScramHash one : ScramHash.values()) {
            if (one.code() == mechanism) {
                return one;
            }
        }
        return null;
    }

    private static Change deletion(MetadataImage image, ScramCredentialDeletion deletion) {
        if (deletion.name().isEmpty()) {
            return refused(Errors.UNACCEPTABLE_CREDENTIAL, "The user's name is empty.");
        }
        if (hash(deletion.mechanism()) == null) {
            return refused(Errors.UNSUPPORTED_SASL_MECHANISM, "The mechanism must be SCRAM-SHA-256 or SCRAM-SHA-512.");
        }
        var key = new ScramImage.Key(deletion.name(), deletion.mechanism());
        if (!image.security().scram().credentials().containsKey(key)) {
            return refused(
                    Errors.RESOURCE_NOT_FOUND,
                    "User " + deletion.name() + " has no password of this mechanism to delete.");
        }
        return new Change(
                MetadataRecords.of(RemoveUserScramCredentialRecord.newBuilder()
                        .setName(deletion.name())
                        .setMechanism(deletion.mechanism())
                        .build()),
                ApiError.NONE);
    }

    private static Change upsertion(ScramCredentialUpsertion upsertion) {
        if (upsertion.name().isEmpty()) {
            return refused(Errors.UNACCEPTABLE_CREDENTIAL, "The user's name is empty.");
        }
        ScramHash hash = hash(upsertion.mechanism());
        if (hash == null) {
            return refused(Errors.UNSUPPORTED_SASL_MECHANISM, "The mechanism must be SCRAM-SHA-256 or SCRAM-SHA-512.");
        }
        if (upsertion.iterations() < ScramHash.MIN_ITERATIONS) {
            return refused(
                    Errors.UNACCEPTABLE_CREDENTIAL,
                    "Hash the password with at least " + ScramHash.MIN_ITERATIONS + " iterations.");
        }
        if (upsertion.iterations() > ScramHash.MAX_ITERATIONS) {
            return refused(
                    Errors.UNACCEPTABLE_CREDENTIAL,
                    "Hash the password with at most " + ScramHash.MAX_ITERATIONS + " iterations.");
        }
        byte[] salted = upsertion.saltedPassword();
        if (salted.length == 0) {
            return refused(Errors.UNACCEPTABLE_CREDENTIAL, "The salted password is empty");
        }
        return new Change(
                MetadataRecords.of(UserScramCredentialRecord.newBuilder()
                        .setName(upsertion.name())
                        .setMechanism(upsertion.mechanism())
                        .setSalt(ByteString.copyFrom(upsertion.salt()))
                        .setStoredKey(ByteString.copyFrom(hash.storedKey(hash.clientKey(salted))))
                        .setServerKey(ByteString.copyFrom(hash.serverKey(salted)))
                        .setIterations(upsertion.iterations())
                        .build()),
                ApiError.NONE);
    }
}
