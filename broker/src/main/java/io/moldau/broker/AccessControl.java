package io.moldau.broker;

import io.moldau.broker.audit.AuditTopic;
import io.moldau.broker.audit.AuditTrail;
import io.moldau.broker.authorizer.AclAuthorizer;
import io.moldau.broker.config.AuthorizerKeys;
import io.moldau.broker.config.KnownConfigValidator;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.net.Access;
import io.moldau.broker.peer.PeerClients;
import io.moldau.broker.request.AccessEvents;
import io.moldau.metadata.controller.ControllerMetrics;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What a node makes of its settings about access: who may do what, and who hears of it.
final class AccessControl implements AutoCloseable {

    private final NodeConfig config;
    private final NodeServices services;
    private final @Nullable AclAuthorizer authorizer;

    /// Null where nobody asked for it: without an authorizer there are no names to tell.
    private final @Nullable AuditTrail trail;

    private final Access access;
    private @Nullable AuditTopic topic;

    AccessControl(NodeConfig config, NodeServices services) {
        this.config = config;
        this.services = services;
        authorizer = config.hasAuthorizer()
                ? new AclAuthorizer(
                        AuthorizerKeys.superUsers(config.get(AuthorizerKeys.SUPER_USERS)),
                        config.get(AuthorizerKeys.ALLOW_EVERYONE))
                : null;
        trail = config.hasAuthorizer()
                        || !config.get(AuthorizerKeys.AUDIT_TOPIC).isEmpty()
                ? new AuditTrail(
                                services.time(),
                                services.meters().requests(),
                                config.get(AuthorizerKeys.AUDIT_REPEAT_INTERVAL_MS),
                                KnownConfigValidator::isSecret)
                        .start()
                : null;
        access = authorizer == null ? Access.OPEN : new Access(authorizer, trail == null ? AccessEvents.NONE : trail);
    }

    /// For the node's listeners.
    Access access() {
        return access;
    }

    /// To be told of new metadata before all others: who sees a change must find it in force.
    List<MetadataPublisher> publishers() {
        return authorizer == null ? List.of() : List.of(authorizer);
    }

    /// The events of this node's controller, for those who count and for the audit trail.
    ControllerMetrics controllerEvents(ControllerMetrics others) {
        return trail == null ? others : new AuditedController(trail, others);
    }

    /// Has the audit trail written to its topic, if it has one.
    void writeTo(Supplier<MetadataImage> image, PeerClients brokers) {
        String name = config.get(AuthorizerKeys.AUDIT_TOPIC);
        if (trail != null && !name.isEmpty()) {
            topic = new AuditTopic(name, config.interBrokerListener(), brokers, image, services.time());
            trail.writeTo(topic);
        }
    }

    @Override
    public void close() {
        if (trail != null) {
            trail.close();
        }
        if (topic != null) {
            topic.close();
        }
    }
}
