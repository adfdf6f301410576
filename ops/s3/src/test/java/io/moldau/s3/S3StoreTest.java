package io.moldau.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreContract;
import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreException.Kind;
import io.moldau.log.store.StoreSettings;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/// Against SeaweedFS.
@RunsIn(Part.CI)
class S3StoreTest extends StoreContract {

    private static SeaweedFs server;

    private String prefix;
    private ObjectStore store;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        server = new SeaweedFs(directory);
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    @BeforeEach
    void open(TestInfo test) throws StoreException {
        prefix = test.getTestMethod().orElseThrow().getName();
        store = S3Store.open(server.settings(prefix));
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Override
    protected ObjectStore store() {
        return store;
    }

    @Test
    void onlyTheChosenUploadsAreAborted() throws StoreException {
        try (var http = new BoundedHttpClient(30_000);
                var client = S3Clients.build(server.settings(prefix), http)) {
            for (String key : List.of("t/old", "t/new", "u/old")) {
                client.createMultipartUpload(
                        create -> create.bucket(SeaweedFs.BUCKET).key(prefix + "/" + key));
            }
        }

        assertThat(store.list("", "", 10)).isEmpty();
        assertThat(store.abortUploads("t/", key -> key.endsWith("old"))).isEqualTo(1);
        assertThat(store.abortUploads("", _ -> true)).isEqualTo(2);
    }

    private static ObjectStore with(String url, String keyId, String secret) throws StoreException {
        return S3Store.open(
                new StoreSettings(url, server.endpoint(), "us-east-1", true, "static", keyId, secret, 30_000));
    }

    @Test
    void wrongSettingsAreNamed() throws StoreException {
        try (var wrongSecret = with("s3://moldau", SeaweedFs.KEY_ID, "wrong");
                var wrongBucket = with("s3://other", SeaweedFs.KEY_ID, SeaweedFs.SECRET + "\n")) {
            assertThat(kindOf(() -> wrongSecret.get("k", 1))).isEqualTo(Kind.DENIED);
            assertThat(kindOf(() -> wrongSecret.put("k", new byte[10]))).isEqualTo(Kind.DENIED);
            assertThatThrownBy(() -> wrongBucket.get("k", 1)).hasMessageContaining("Create the bucket");
        }
        assertThatThrownBy(() -> with("s3://moldau", "", "")).hasMessageContaining("has no credentials");
    }
}
