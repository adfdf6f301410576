package io.moldau.broker.controller;

import io.moldau.broker.component.NodeContext;
import io.moldau.broker.config.MoldauKeys;
import io.moldau.broker.peer.PeerClient;
import io.moldau.broker.peer.PeerClients;
import io.moldau.common.Endpoint;
import io.moldau.common.hazard.Hazard;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.ControllerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.wire.message.DescribeConfigsRequestData;
import io.moldau.wire.message.DescribeConfigsRequestData.DescribeConfigsResource;
import io.moldau.wire.message.DescribeConfigsResponseData;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Raises a hazard on a broker that acknowledges without an fsync although the active controller's settings have
/// `moldau.durability=flushed`. A controller's file has no effect on brokers, and the metadata does not hold it, so
/// each controller process gets one DescribeConfigs request. [#check] runs on the maintenance thread.
public final class ControllerDurability {

    public static final long INTERVAL_MS = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(ControllerDurability.class);
    private static final String KEY = MoldauKeys.DURABILITY.name();
    private static final String FLUSHED = "flushed";

    private record Setting(ControllerRegistration controller, boolean flushed) {}

    private final NodeContext node;
    private final PeerClients controllers;
    private final IntSupplier activeId;
    private volatile @Nullable Setting known;

    public ControllerDurability(NodeContext node, PeerClients controllers, IntSupplier activeId) {
        this.node = node;
        this.controllers = controllers;
        this.activeId = activeId;
    }

    public void check() {
        MetadataImage image = node.image();
        // A stored value applies to all nodes alike.
        if (image.configs().overrides(ConfigResource.brokerDefault()).containsKey(KEY)
                || node.resolver()
                        .ofBroker(MoldauKeys.DURABILITY, image.configs())
                        .equals(FLUSHED)) {
            known = null;
            node.hazards().clear(Hazard.OVERRIDDEN_SETTING, KEY);
            return;
        }
        ControllerRegistration active = image.cluster().controller(activeId.getAsInt());
        if (active == null || active.listeners().isEmpty()) {
            return;
        }
        Setting setting = active.id() == node.nodeId() ? new Setting(active, false) : known;
        if (setting == null || !setting.controller().equals(active)) {
            request(active);
        } else if (setting.flushed()) {
            node.hazards()
                    .raise(
                            Hazard.OVERRIDDEN_SETTING,
                            KEY,
                            "Controller " + active.id() + " has " + KEY + "=flushed in its settings, but this broker"
                                    + " does not, so it acknowledges records without an fsync. Run 'moldau configs set"
                                    + " broker default " + KEY + "=flushed', or remove the setting from the"
                                    + " controllers.");
        } else {
            node.hazards().clear(Hazard.OVERRIDDEN_SETTING, KEY);
        }
    }

    private void request(ControllerRegistration controller) {
        String name = node.config().controllerListener().listenerName();
        Endpoint listener = controller.listeners().stream()
                .filter(it -> it.listenerName().equals(name))
                .findFirst()
                .orElse(controller.listeners().getFirst());
        var request = new DescribeConfigsRequestData()
                .setResources(List.of(new DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.BROKER.code())
                        .setResourceName(Integer.toString(controller.id()))
                        .setConfigurationKeys(List.of(KEY))));
        PeerClient client = controllers.connect(listener.host(), listener.port(), "settings");
        var _ = client.send(request.highestSupportedVersion(), request, INTERVAL_MS)
                .whenComplete((response, failure) -> {
                    try (client;
                            response) {
                        if (response == null) {
                            LOG.debug("The settings of controller {} are unknown", controller.id(), failure);
                        } else {
                            known = new Setting(
                                    controller, isFlushed(controller, response.as(DescribeConfigsResponseData.class)));
                        }
                    }
                });
    }

    private static boolean isFlushed(ControllerRegistration controller, DescribeConfigsResponseData response) {
        response.results().stream()
                .filter(result -> result.errorCode() != 0)
                .forEach(result -> LOG.warn(
                        "Cannot compare {} with controller {}, which refused DescribeConfigs: {}",
                        KEY,
                        controller.id(),
                        result.errorMessage()));
        return response.results().stream()
                .flatMap(result -> result.configs().stream())
                .anyMatch(config -> config.name().equals(KEY) && FLUSHED.equals(config.value()));
    }
}
