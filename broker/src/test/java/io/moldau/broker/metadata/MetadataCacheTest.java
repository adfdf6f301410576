package io.moldau.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.TestMetadata;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MetadataCacheTest {

    private final TestMetadata metadata = new TestMetadata();
    private final List<String> events = new ArrayList<>();

    @Test
    void whoAsksWhileAnImageIsPublishedIsToldWhenAllHaveActedOnIt() {
        metadata.tell(new MetadataPublisher() {
            @Override
            public String name() {
                return "partitions";
            }

            @Override
            public void onMetadataUpdate(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
                awaitBroker();
                events.add("acted");
            }
        });

        metadata.broker(1, false, "PLAINTEXT").publish();

        assertThat(events).containsExactly("acted", "told");
    }

    @Test
    void whoAsksAfterwardsIsToldAtOnce() {
        metadata.broker(1, false, "PLAINTEXT").publish();

        awaitBroker();

        assertThat(events).containsExactly("told");
    }

    private void awaitBroker() {
        metadata.cache().whenImage(image -> image.cluster().broker(1) != null, 1_000_000_000L, _ -> events.add("told"));
    }
}
