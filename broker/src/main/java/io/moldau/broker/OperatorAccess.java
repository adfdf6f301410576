package io.moldau.broker;

import io.moldau.broker.api.security.PasswordLogin;
import io.moldau.broker.net.Access;
import io.moldau.broker.request.AccessEvents.Attempt;
import io.moldau.broker.request.Rights;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;

/// Who somebody is that asks this node otherwise than by Kafka's protocol, and what he may do: the users, the ACLs and
/// the audit trail are the same. Thread-safe.
public final class OperatorAccess {

    private final PasswordLogin passwords;
    private final Access access;

    OperatorAccess(PasswordLogin passwords, Access access) {
        this.passwords = passwords;
        this.access = access;
    }

    /// Takes some milliseconds.
    ///
    /// @param address the sender's, as text without port
    public PasswordLogin.Outcome login(String user, String password, String address) {
        return passwords.check(user, password, address);
    }

    /// @param listener where the request came, for the audit trail
    /// @param request what is asked for, for the same
    public Rights rights(String principal, String address, String listener, String request) {
        Rights rights = access.authorizer().of(principal, address);
        return new Rights() {
            @Override
            public boolean allow(AclOperation operation, ResourceType type, String name) {
                boolean allowed = rights.allow(operation, type, name);
                var attempt = new Attempt(principal, address, listener, request, operation, type, name);
                if (!allowed) {
                    access.events().denied(attempt);
                } else if (access.events().wantsAllowed()) {
                    access.events().allowed(attempt);
                }
                return allowed;
            }

            @Override
            public boolean may(AclOperation operation, ResourceType type, String name) {
                return rights.may(operation, type, name);
            }
        };
    }
}
