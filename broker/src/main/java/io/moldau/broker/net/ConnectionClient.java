package io.moldau.broker.net;

import io.moldau.broker.request.AccessEvents;
import io.moldau.broker.request.AccessEvents.Attempt;
import io.moldau.broker.request.ClientSoftware;
import io.moldau.broker.request.ColdReadCredit;
import io.moldau.broker.request.ProducerSession;
import io.moldau.broker.request.Rights;
import io.moldau.broker.sasl.LoginState;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;
import org.jspecify.annotations.Nullable;

/// Who speaks on one connection, and what he may do. Any thread may ask.
final class ConnectionClient {

    /// What a sender may do, for as long as it is the same.
    private record Known(String principal, Rights rights) {}

    private final String listenerName;
    private final LoginState login;
    private final Access access;
    private final ColdReadCredit coldReads = new ColdReadCredit();
    private String address = "";
    private int port;

    /// On the event loop only.
    private ClientSoftware software = ClientSoftware.UNKNOWN;

    private boolean offeredTopicIds;
    private @Nullable ProducerSession producerSession;

    private volatile @Nullable Known known;

    ConnectionClient(String listenerName, LoginState login, Access access) {
        this.listenerName = listenerName;
        this.login = login;
        this.access = access;
    }

    /// The connection is open. On the event loop, before the first request.
    void connectedFrom(String from, int fromPort) {
        address = from;
        port = fromPort;
    }

    void introduce(ClientSoftware as) {
        software = as;
    }

    ClientSoftware software() {
        return software;
    }

    void offerTopicIds(boolean offered) {
        offeredTopicIds = offered;
    }

    boolean wasOfferedTopicIds() {
        return offeredTopicIds;
    }

    /// The listener that was connected to.
    String listenerName() {
        return listenerName;
    }

    String address() {
        return address;
    }

    int port() {
        return port;
    }

    ColdReadCredit coldReads() {
        return coldReads;
    }

    /// On the event loop only.
    ProducerSession producerSession() {
        if (producerSession == null) {
            producerSession = new ProducerSession();
        }
        return producerSession;
    }

    LoginState login() {
        return login;
    }

    String principal() {
        return login.principal();
    }

    Rights rights() {
        String principal = principal();
        Known now = known;
        if (now == null || !now.principal().equals(principal)) {
            now = new Known(principal, access.authorizer().of(principal, address));
            known = now;
        }
        return now.rights();
    }

    /// Whether the sender may do what one of its requests asks for. The answer is told to whoever keeps the audit
    /// trail.
    boolean allow(String api, AclOperation operation, ResourceType type, String name) {
        boolean allowed = rights().allow(operation, type, name);
        AccessEvents events = access.events();
        if (!allowed) {
            events.denied(new Attempt(principal(), address, listenerName, api, operation, type, name));
        } else if (events.wantsAllowed()) {
            events.allowed(new Attempt(principal(), address, listenerName, api, operation, type, name));
        }
        return allowed;
    }
}
