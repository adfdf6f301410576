package io.moldau.metadata.image;

import io.moldau.common.Uuid;
import io.moldau.metadata.record.AccessControlEntryRecord;
import io.moldau.metadata.record.DelegationTokenRecord;
import io.moldau.metadata.record.UserScramCredentialRecord;

/// Who is who, and who may do what.
public record SecurityImage(AclsImage acls, ScramImage scram, DelegationTokensImage delegationTokens) {

    public static final SecurityImage EMPTY =
            new SecurityImage(AclsImage.EMPTY, ScramImage.EMPTY, DelegationTokensImage.EMPTY);

    SecurityImage with(AccessControlEntryRecord record) {
        return new SecurityImage(acls.with(record), scram, delegationTokens);
    }

    SecurityImage withoutAcl(Uuid id) {
        return new SecurityImage(acls.without(id), scram, delegationTokens);
    }

    SecurityImage with(UserScramCredentialRecord record) {
        return new SecurityImage(acls, scram.with(record), delegationTokens);
    }

    SecurityImage withoutCredential(ScramImage.Key key) {
        return new SecurityImage(acls, scram.without(key), delegationTokens);
    }

    SecurityImage with(DelegationTokenRecord record) {
        return new SecurityImage(acls, scram, delegationTokens.with(record));
    }

    SecurityImage withoutToken(String id) {
        return new SecurityImage(acls, scram, delegationTokens.without(id));
    }
}
