package io.moldau.broker.component.tier;

import io.moldau.common.Uuid;
import io.moldau.log.store.ObjectFormat;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.TiersImage;
import org.jspecify.annotations.Nullable;

/// The object by which brokers recognize their cluster's store. Only an operator puts it into a second store, because a
/// broker cannot distinguish a new store from an unmounted one.
public record TierMarker(Uuid storeId) {
    private static final ObjectFormat FORMAT = new ObjectFormat("store marker", 0x4D54_534D, 1, 1024);

    /// Null unless the id is in the form that keys and [#remedy] have.
    public static @Nullable TierMarker parse(String storeId) {
        return storeId.matches("[0-9a-f]{32}") ? new TierMarker(TierNames.id(storeId)) : null;
    }

    public void write(ObjectStore objects) throws StoreException {
        FORMAT.put(objects, TierNames.marker(storeId), new byte[0]);
    }

    void check(ObjectStore objects) throws StoreException {
        FORMAT.get(objects, TierNames.marker(storeId));
    }

    /// Offers an empty store only if no topic, live or in the trash, needs an object of the old one.
    static String remedy(TiersImage tiers, StoreException.Kind failure) {
        String check = "Check that moldau.store.url names the same mounted, reachable store on all brokers.";
        if (failure != StoreException.Kind.NOT_FOUND) {
            return check;
        }
        String id = TierNames.hex(tiers.storeId());
        boolean unused = tiers.topics().values().stream()
                .flatMap(pointers -> pointers.values().stream())
                .allMatch(pointer -> pointer.manifest().isEmpty());
        return check + " If all of them have moved to a new store on purpose, "
                + (unused
                        ? "run 'moldau store adopt --store-id " + id + "' with a broker's settings."
                        : "copy all objects under " + id + "/ from the old one, the marker last.");
    }
}
