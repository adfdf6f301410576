package io.moldau.broker.api.controller;

import io.moldau.broker.api.metadata.BrokerResources;
import io.moldau.metadata.image.ConfigResource;
import java.nio.file.Path;
import java.util.List;

/// Whose own settings may be changed at a listener.
///
/// @param id of the broker, or [BrokerResources#ANY]
/// @param logDirs of the broker, absolute and normalized; of no meaning for any
/// @param stores looks into the broker's key stores
public record LocalBroker(int id, List<Path> logDirs, StoreCheck stores) {

    /// At a controller, which takes changes for each broker and knows nothing of their disks.
    public static final LocalBroker ANY = new LocalBroker(BrokerResources.ANY, List.of(), StoreCheck.NONE);

    public LocalBroker {
        logDirs = List.copyOf(logDirs);
    }

    /// Whether a resource is this broker.
    boolean is(byte type, String name) {
        return type == ConfigResource.Type.BROKER.code() && name.equals(Integer.toString(id));
    }
}
