package io.moldau.broker.access;

import io.moldau.broker.audit.AuditTopic;
import io.moldau.broker.audit.AuditTrail;
import io.moldau.broker.authorizer.AclAuthorizer;
import io.moldau.broker.component.Publishers;
import io.moldau.broker.config.AuthorizerKeys;
import io.moldau.broker.config.KnownConfigValidator;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.net.Access;
import io.moldau.broker.peer.PeerClients;
import io.moldau.broker.request.AccessEvents;
import io.moldau.broker.request.RequestMetrics;
import io.moldau.common.time.Time;
import io.moldau.metadata.controller.ControllerMetrics;
import io.moldau.metadata.image.MetadataImage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What a node makes of its settings about access: who may do what, and who hears of it.
public final class AccessControl implements AutoCloseable {

    private final NodeConfig config;
    private final Time time;
    private final @Nullable AclAuthorizer authorizer;

    /// Null where nobody asked for it: without an authorizer there are no names to tell.
    private final @Nullable AuditTrail trail;

    private final Access access;
    private @Nullable AuditTopic topic;

    public AccessControl(NodeConfig config, Time time, RequestMetrics metrics) {
        this.config = config;
        this.time = time;
        authorizer = config.hasAuthorizer()
                ? new AclAuthorizer(
                        AuthorizerKeys.superUsers(config.get(AuthorizerKeys.SUPER_USERS)),
                        config.get(AuthorizerKeys.ALLOW_EVERYONE))
                : null;
        trail = config.hasAuthorizer()
                        || !config.get(AuthorizerKeys.AUDIT_TOPIC).isEmpty()
                ? new AuditTrail(
                                time,
                                metrics,
                                config.get(AuthorizerKeys.AUDIT_REPEAT_INTERVAL_MS),
                                KnownConfigValidator::isSecret)
                        .start()
                : null;
        access = authorizer == null ? Access.OPEN : new Access(authorizer, trail == null ? AccessEvents.NONE : trail);
    }

    /// For the node's listeners.
    public Access access() {
        return access;
    }

    /// To be told of new metadata before all others: who sees a change must find it in force.
    public void addPublishers(Publishers publishers) {
        if (authorizer != null) {
            publishers.add(Publishers.Phase.ACCESS, authorizer);
        }
    }

    /// The events of this node's controller, for those who count and for the audit trail.
    public ControllerMetrics controllerEvents(ControllerMetrics others) {
        return trail == null ? others : new AuditedController(trail, others);
    }

    /// Has the audit trail written to its topic, if it has one.
    public void writeTo(Supplier<MetadataImage> image, PeerClients brokers) {
        String name = config.get(AuthorizerKeys.AUDIT_TOPIC);
        if (trail != null && !name.isEmpty()) {
            topic = new AuditTopic(name, config.interBrokerListener(), brokers, image, time);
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
