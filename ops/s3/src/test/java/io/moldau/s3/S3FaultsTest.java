package io.moldau.s3;

import static io.moldau.log.store.StoreContract.kindOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.moldau.log.store.ObjectContent;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreException.Kind;
import io.moldau.log.store.StoreSettings;
import io.moldau.testing.Await;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What S3's documentation allows and a healthy server never does, from a scripted one on loopback.
@SuppressWarnings("NullAway.Init") // Each test starts with serve().
class S3FaultsTest {

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private HttpServer server;
    private ObjectStore store;

    /// The last handler serves all further requests.
    private void serve(int timeoutMs, HttpHandler... script) throws IOException, StoreException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/", exchange -> {
            try (exchange) {
                requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
                script[Math.min(requests.size(), script.length) - 1].handle(exchange);
            }
        });
        server.start();
        String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
        store = S3Store.open(
                new StoreSettings("s3://bucket", endpoint, "us-east-1", true, "static", "KEYID", "SECRET", timeoutMs));
    }

    private void serve(HttpHandler... script) throws IOException, StoreException {
        serve(30_000, script);
    }

    @AfterEach
    void stop() {
        ended.complete(null);
        if (server != null) {
            store.close();
            server.stop(0);
        }
    }

    private static HttpHandler respond(int status, String body) {
        return exchange -> {
            exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
            exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        };
    }

    private static HttpHandler error(int status, String code) {
        return respond(status, "<Error><Code>" + code + "</Code><Message>KEYID\nSECRET</Message></Error>");
    }

    @ParameterizedTest
    @CsvSource({
        "404, NoSuchKey, NOT_FOUND, 1",
        "404, NoSuchBucket, MISCONFIGURED, 1",
        "404, Unknown, MISCONFIGURED, 1",
        "301, PermanentRedirect, MISCONFIGURED, 1",
        "403, InvalidAccessKeyId, DENIED, 1",
        "403, InvalidObjectState, MISCONFIGURED, 1",
        "500, InternalError, UNAVAILABLE, 3",
        "400, RequestTimeout, UNAVAILABLE, 3",
        "408, Unknown, UNAVAILABLE, 3",
        "400, ThrottlingException, THROTTLED, 3",
        "503, SlowDown, THROTTLED, 3"
    })
    void errorsAreClassifiedAndRetriedWithoutShowingCredentials(int status, String code, Kind kind, int attempts)
            throws Exception {
        serve(error(status, code));

        assertThatThrownBy(() -> store.get("k", 10))
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.kind()).isEqualTo(kind))
                .hasNoCause()
                .hasMessageContaining(code)
                .hasMessageNotContainingAny("KEYID", "SECRET", "\n");
        assertThat(requests).hasSize(attempts);
    }

    @Test
    void aDownloadThatBreaksOffStartsAgain() throws Exception {
        serve(exchange -> range(exchange, "xx"), exchange -> range(exchange, "abcd"));
        ByteBuffer target = ByteBuffer.allocate(4);

        store.get("k", 2, target);

        assertThat(target.array()).asString(UTF_8).isEqualTo("abcd");
    }

    private static void range(HttpExchange exchange, String body) throws IOException {
        exchange.getResponseHeaders().add("Content-Range", "bytes 2-5/9");
        exchange.sendResponseHeaders(206, 4);
        exchange.getResponseBody().write(body.getBytes(UTF_8));
        exchange.getResponseBody().flush();
    }

    @Test
    void aWholeObjectIsNotTakenForARange() throws Exception {
        serve(respond(200, "0123456789"));

        assertThat(kindOf(() -> store.get("k", 2, ByteBuffer.allocate(4)))).isEqualTo(Kind.MISCONFIGURED);
    }

    @Test
    void aListingContinuesPastAnEmptyPage() throws Exception {
        serve(
                respond(
                        200,
                        "<ListBucketResult><IsTruncated>true</IsTruncated>"
                                + "<NextContinuationToken>next</NextContinuationToken></ListBucketResult>"),
                respond(
                        200,
                        "<ListBucketResult><IsTruncated>false</IsTruncated><Contents><Key>a</Key><Size>1</Size>"
                                + "<LastModified>2026-01-01T00:00:00Z</LastModified></Contents></ListBucketResult>"));

        assertThat(store.list("", "", 10)).extracting(ObjectStore.Entry::key).containsExactly("a");
        assertThat(requests.getLast()).contains("continuation-token=next");
    }

    @ParameterizedTest
    @ValueSource(strings = {"<Size>1</Size>", "<Key>a</Key>", "<Key>a</Key><Size>1</Size>"})
    void anIncompleteEntryFailsTheListing(String fields) throws Exception {
        serve(respond(200, "<ListBucketResult><Contents>" + fields + "</Contents></ListBucketResult>"));
        assertThat(kindOf(() -> store.list("", "", 10))).isEqualTo(Kind.UNAVAILABLE);
    }

    @Test
    void aDeletionSendsAThousandKeysAtATime() throws Exception {
        serve(respond(200, "<DeleteResult/>"));

        store.delete(Collections.nCopies(2001, "k"));

        assertThat(requests).hasSize(3);
    }

    @Test
    void aDeletionFailsIfOneKeyDoes() throws Exception {
        serve(respond(200, "<DeleteResult><Error><Key>b</Key><Code>AccessDenied</Code></Error></DeleteResult>"));

        assertThat(kindOf(() -> store.delete(List.of("a", "b")))).isEqualTo(Kind.DENIED);
    }

    @Test
    void anErrorInsideASuccessfulCompletionFailsTheUploadAndAbortsIt() throws Exception {
        serve(
                respond(200, "<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>"),
                exchange -> (exchange.getRequestMethod().equals("POST")
                                ? error(200, "InternalError")
                                : respond(200, ""))
                        .handle(exchange));

        assertThat(kindOf(() -> store.put("k", new byte[S3Store.PART_BYTES + 1])))
                .isEqualTo(Kind.UNAVAILABLE);
        assertThat(requests.getLast()).isEqualTo("DELETE /bucket/k?uploadId=u");
    }

    @Test
    void partsThatFinishOutOfOrderAreCompletedInOrder() throws Exception {
        var completions = new CopyOnWriteArrayList<String>();
        var lastParts = new AtomicInteger();
        serve(600_000, exchange -> {
            String query = exchange.getRequestURI().getQuery();
            if (query.equals("uploads")) {
                respond(200, "<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>")
                        .handle(exchange);
            } else if (exchange.getRequestMethod().equals("POST")) {
                completions.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                respond(200, "<CompleteMultipartUploadResult/>").handle(exchange);
            } else if (query.contains("partNumber=1")) {
                Await.until("the later part", () -> completions.isEmpty() || lastParts.get() == 2);
                respond(200, "").handle(exchange);
            } else {
                respond(200, "").handle(exchange);
                lastParts.incrementAndGet();
            }
        });
        var content = ObjectContent.of(new byte[S3Store.PART_BYTES + 1]).withMaxReaders(2);

        store.put("sequential", content);
        store.put("concurrent", content);

        assertThat(completions.getLast()).containsSubsequence("<PartNumber>1<", "<PartNumber>2<");
    }

    @Test
    void aThrottledRequestMakesUploadsSequential() throws Exception {
        serve(
                600_000,
                exchange -> (exchange.getRequestMethod().equals("GET")
                                ? error(503, "SlowDown")
                                : respond(200, "<Result><UploadId>u</UploadId></Result>"))
                        .handle(exchange));
        Set<Thread> readers = ConcurrentHashMap.newKeySet();
        var content = new ObjectContent() {
            @Override
            public long size() {
                return S3Store.PART_BYTES + 1;
            }

            @Override
            public void read(long position, ByteBuffer target) {
                readers.add(Thread.currentThread());
                target.position(target.limit());
            }
        };
        store.put("first", content);

        assertThat(kindOf(() -> store.get("k", 10))).isEqualTo(Kind.THROTTLED);
        store.put("second", content.withMaxReaders(2));

        assertThat(readers).containsExactly(Thread.currentThread());
    }

    @Test
    void aServerThatStopsReadingEndsAnUploadWithoutAnInterrupt() throws Exception {
        serve(300, _ -> ended.join());

        assertThat(kindOf(() -> store.put("k", new byte[S3Store.PART_BYTES]))).isEqualTo(Kind.UNAVAILABLE);
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void aResponseThatTricklesTimesOut() throws Exception {
        serve(300, exchange -> {
            exchange.sendResponseHeaders(200, 100_000);
            while (!ended.isDone()) {
                exchange.getResponseBody().write(0);
                exchange.getResponseBody().flush();
                Await.pass(Duration.ofMillis(20));
            }
        });

        assertThat(kindOf(() -> store.get("k", 100_000))).isEqualTo(Kind.UNAVAILABLE);
    }

    @Test
    void closingEndsARequestThatHangs() throws Exception {
        serve(3_600_000, _ -> ended.join());
        var reading = CompletableFuture.supplyAsync(() -> kindOf(() -> store.get("k", 1)));
        Await.until("the request arrives", () -> !requests.isEmpty());

        store.close();

        assertThat(reading.get()).isEqualTo(Kind.UNAVAILABLE);
    }

    @Test
    void aHugeObjectStaysWithinTenThousandParts() {
        long size = (1L << 40) + 1;
        assertThat(Math.ceilDiv(size, S3Store.partBytes(size))).isEqualTo(10_000);
    }
}
