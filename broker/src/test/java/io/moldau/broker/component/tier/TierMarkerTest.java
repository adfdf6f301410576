package io.moldau.broker.component.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.log.store.StoreException.Kind;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.image.TiersImage;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;

class TierMarkerTest {
    private static final Uuid STORE = new Uuid(-1, 2);
    private static final String ID = "ffffffffffffffff0000000000000002";

    @Test
    void aClusterWithoutUploadsIsOfferedTheCommandThatWritesItsMarker() {
        assertThat(remedy(TierPointer.NONE, Kind.NOT_FOUND)).contains("'moldau store adopt --store-id " + ID + "'");
        assertThat(TierMarker.parse(ID)).isEqualTo(new TierMarker(STORE));
        assertThat(TierMarker.parse(ID.substring(1))).isNull();
    }

    @Test
    void aClusterWithUploadsMustCopyThem() {
        assertThat(remedy(new TierPointer(1, 0, 9, 0, 9, "manifest"), Kind.NOT_FOUND))
                .contains("copy all objects under " + ID + "/")
                .doesNotContain("adopt");
    }

    @Test
    void anUnreachableStoreIsNotTakenForANewOne() {
        assertThat(remedy(TierPointer.NONE, Kind.UNAVAILABLE)).doesNotContain("new store");
    }

    private static String remedy(TierPointer pointer, Kind failure) {
        var tiers = new TiersImage(
                STORE,
                HashTreePMap.singleton(new Uuid(3, 4), HashTreePMap.singleton(0, pointer)),
                HashTreePSet.empty());
        return TierMarker.remedy(tiers, failure);
    }
}
