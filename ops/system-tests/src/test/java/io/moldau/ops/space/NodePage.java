package io.moldau.ops.space;

import io.moldau.ops.report.Scraped;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/// What a node tells of itself at its admin listener.
final class NodePage implements AutoCloseable {

    static final int AMPLE = 0;
    static final int SHORT = 1;
    static final int FULL = 2;

    private final HttpClient client = HttpClient.newHttpClient();
    private final String url;

    NodePage(String url) {
        this.url = url;
    }

    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return client.send(
                HttpRequest.newBuilder(URI.create(url + path))
                        .timeout(Duration.ofSeconds(10))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private Scraped metrics() throws IOException, InterruptedException {
        return new Scraped(get("/metrics").body());
    }

    /// The worst of the levels of directories whose path has this in it.
    int level(String directory) throws IOException, InterruptedException {
        return metrics().values("moldau_log_directory_space_level").entrySet().stream()
                .filter(level -> level.getKey().contains(directory))
                .mapToInt(level -> level.getValue().intValue())
                .max()
                .orElse(-1);
    }

    /// Answers to producers that said there is no space.
    long refused() throws IOException, InterruptedException {
        return metrics().values("kafka_network_requestmetrics_errors_total").entrySet().stream()
                .filter(errors -> errors.getKey().equals("Produce KAFKA_STORAGE_ERROR"))
                .mapToLong(errors -> errors.getValue().longValue())
                .sum();
    }

    @Override
    public void close() {
        client.close();
    }
}
