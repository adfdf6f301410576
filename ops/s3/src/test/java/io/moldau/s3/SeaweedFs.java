package io.moldau.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreSettings;
import io.moldau.testing.Await;
import io.moldau.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;

/// A real S3 server on loopback, with one bucket and static credentials. `.ci/run` installs it.
public final class SeaweedFs implements AutoCloseable {

    public static final String BUCKET = "moldau";
    public static final String KEY_ID = "test-key-id";
    public static final String SECRET = "test-secret-key";

    private final int port = FreePorts.next();
    private final Process process;
    private String lastFailure = "";

    /// Skips the test if the server is not installed, except in CI.
    public SeaweedFs(Path directory) throws IOException, StoreException {
        Path weed = Path.of(
                Objects.requireNonNullElse(
                        System.getenv("XDG_CACHE_HOME"), System.getProperty("user.home") + "/.cache"),
                "moldau/seaweedfs/bin/weed");
        assumeTrue(Files.exists(weed) || System.getenv("CI") != null, "SeaweedFS is missing: run .ci/run clients");
        Files.createDirectories(directory);
        Path users = Files.writeString(directory.resolve("s3.json"), """
                {"identities":[{"name":"test","credentials":[{"accessKey":"%s","secretKey":"%s"}],
                "actions":["Admin","Read","Write","List"]}]}""".formatted(KEY_ID, SECRET));
        var command = new ArrayList<>(List.of(
                weed.toString(),
                "-logtostderr",
                "server",
                "-dir=" + directory,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.electionTimeout=1s",
                "-master.volumeSizeLimitMB=1024",
                "-volume.max=100",
                "-volume.preStopSeconds=0",
                "-s3",
                "-s3.config=" + users,
                "-s3.port.iceberg=0",
                "-s3.port=" + port));
        for (String name :
                "master.port master.port.grpc volume.port volume.port.grpc filer.port filer.port.grpc s3.port.grpc"
                        .split(" ", -1)) {
            command.add("-" + name + "=" + FreePorts.next());
        }
        process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("weed.log").toFile())
                .start();
        boolean ready = false;
        try (var http = new BoundedHttpClient(10_000);
                S3Client client = S3Clients.build(settings("ready"), http);
                ObjectStore store = S3Store.open(settings("ready"))) {
            Await.until(
                    "SeaweedFS stores objects", Duration.ofSeconds(120), () -> works(client, store), () -> lastFailure);
            ready = true;
        } finally {
            if (!ready) {
                close();
            }
        }
    }

    private boolean works(S3Client client, ObjectStore store) {
        assertThat(process.isAlive()).as("SeaweedFS runs").isTrue();
        try {
            if (client.listBuckets().buckets().isEmpty()) {
                client.createBucket(create -> create.bucket(BUCKET));
            }
            store.put("probe", new byte[100_000]);
            return true;
        } catch (SdkException | StoreException e) {
            lastFailure = e.toString();
            return false;
        }
    }

    public String endpoint() {
        return "http://127.0.0.1:" + port;
    }

    public StoreSettings settings(String prefix) {
        return new StoreSettings(
                "s3://" + BUCKET + "/" + prefix, endpoint(), "us-east-1", true, "static", KEY_ID, SECRET, 30_000);
    }

    /// A node's settings for this server, but for the URLs.
    public Map<String, String> nodeSettings() {
        return Map.of(
                "moldau.store.endpoint", endpoint(),
                "moldau.store.access.key.id", KEY_ID,
                "moldau.store.secret.access.key", SECRET);
    }

    /// Gives all its threads the lowest priority. Linux only.
    public void lowerPriority() throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of("renice", "-n", "19", "-p"));
        try (var threads = Files.list(Path.of("/proc", Long.toString(pid()), "task"))) {
            threads.forEach(thread -> command.add(thread.getFileName().toString()));
        }
        Process renice = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        assertThat(renice.waitFor()).as("the status of renice").isZero();
    }

    public long pid() {
        return process.pid();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
