package io.moldau.ops.chaos.cluster;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/// Requests to the admin listener of a node.
public final class AdminPages {

    private AdminPages() {}

    public static HttpResponse<String> get(NodeHandle node, String path) throws IOException, InterruptedException {
        try (var client = HttpClient.newHttpClient()) {
            return client.send(
                    HttpRequest.newBuilder(URI.create(node.plan().adminUrl() + path))
                            .timeout(Duration.ofSeconds(10))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }

    public static boolean isReady(NodeHandle node) throws IOException, InterruptedException {
        return get(node, "/ready").statusCode() == 200;
    }

    public static boolean hasHazard(NodeHandle node, String kind) throws IOException, InterruptedException {
        return get(node, "/ready").body().contains("\"kind\":\"" + kind + "\"");
    }
}
