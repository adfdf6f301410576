package io.moldau.ops.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.node.Ran;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreAdoptTest {
    @Test
    void itWarnsAgainstEmptyingTheOldStore(@TempDir Path store) throws Exception {
        String id = "0123456789abcdef".repeat(2);

        Ran adopted = Ran.command("store", "adopt", "--store-id", id, "-o", "moldau.store.url=file:" + store);

        adopted.succeeded();
        assertThat(adopted.output()).contains("copy all objects under " + id + "/", "Do not empty it");
    }
}
