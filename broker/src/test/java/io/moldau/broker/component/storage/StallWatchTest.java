package io.moldau.broker.component.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.metadata.MetadataCache;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.time.HashedWheelTimer;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.WatchedStorage;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataProvenance;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.testing.MockTime;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StallWatchTest {
    private static final Path DATA = Path.of("/data");

    private final MockTime time = new MockTime();
    private final HashedWheelTimer timer = new HashedWheelTimer(time.nanoseconds(), () -> {});
    private final MetadataCache metadata = new MetadataCache(timer);
    private final Hazards hazards = new Hazards();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theHazardSaysWhetherTheMetadataWaitsToo(boolean publishing) {
        var storage = new WatchedStorage(diskWhoseCallsTake(2 * StallWatch.BLOCKED_SECONDS), List.of(DATA));
        if (publishing) {
            var provenance = new MetadataProvenance(1, 1, 0);
            var delta = new MetadataDelta(MetadataImage.EMPTY);
            metadata.onMetadataUpdate(delta, delta.apply(provenance), new LoaderManifest.LogDelta(provenance, 1, 0));
        }
        try (var watch = new StallWatch(storage, List.of(DATA), metadata, hazards, time, timer)) {
            watch.start();

            storage.exists(DATA);

            assertThat(hazards.all()).singleElement().matches(it -> it.text().contains("metadata waits") == publishing);
        }
    }

    private LogStorage diskWhoseCallsTake(int seconds) {
        return (LogStorage) Proxy.newProxyInstance(
                LogStorage.class.getClassLoader(), new Class<?>[] {LogStorage.class}, (_, _, _) -> {
                    for (int i = 0; i < seconds; i++) {
                        time.advanceMillis(1_000);
                        timer.advanceTo(time.nanoseconds());
                    }
                    return true;
                });
    }
}
