package io.moldau.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.testing.Await;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpResponse;

class BoundedHttpClientTest {

    /// Notes the threads that close its one response.
    private static final class Connection implements SdkHttpClient, ExecutableHttpRequest {
        private final List<Thread> closers = new CopyOnWriteArrayList<>();
        private Runnable onRead = () -> {};

        @Override
        public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
            return this;
        }

        @Override
        public HttpExecuteResponse call() {
            var body = new ByteArrayInputStream(new byte[1]) {
                @Override
                public synchronized int read(byte[] bytes, int offset, int length) {
                    onRead.run();
                    return super.read(bytes, offset, length);
                }

                @Override
                public void close() {
                    abort();
                }
            };
            return HttpExecuteResponse.builder()
                    .response(SdkHttpResponse.builder().statusCode(200).build())
                    .responseBody(AbortableInputStream.create(body))
                    .build();
        }

        @Override
        public void abort() {
            closers.add(Thread.currentThread());
        }

        @Override
        public void close() {}
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theCallerClosesAResponseOnlyIfNothingElseHas(boolean aborted) throws IOException {
        var connection = new Connection();
        try (var http = new BoundedHttpClient(3_600_000, connection)) {
            var request = prepareGet(http);
            var body = request.call().responseBody().orElseThrow();
            if (aborted) {
                request.abort();
            }

            body.close();
            body.close();

            Await.until("the end of the connection", () -> !connection.closers.isEmpty());
            assertThat(connection.closers)
                    .filteredOn(Thread.currentThread()::equals)
                    .hasSize(aborted ? 0 : 1);
        }
    }

    @Test
    void aTimeoutClosesTheResponseOnlyAfterARead() throws IOException {
        var connection = new Connection();
        try (var http = new BoundedHttpClient(3_600_000, connection)) {
            var request = prepareGet(http);
            var body = request.call().responseBody().orElseThrow();
            connection.onRead = () -> {
                request.abort();
                Await.pass(Duration.ofMillis(100));
                assertThat(connection.closers).isEmpty();
            };

            assertThat(body.read()).isZero();

            Await.until("the end of the connection", () -> !connection.closers.isEmpty());
            assertThatThrownBy(body::read).isInstanceOf(SocketTimeoutException.class);
        }
    }

    private static ExecutableHttpRequest prepareGet(BoundedHttpClient http) {
        var get = SdkHttpRequest.builder()
                .method(SdkHttpMethod.GET)
                .protocol("http")
                .host("127.0.0.1")
                .build();
        return http.prepareRequest(HttpExecuteRequest.builder().request(get).build());
    }

    @Test
    void theCompletionOfAnUploadMayOutlastTheTimeout() throws Exception {
        var aborts = new AtomicInteger();
        var slow = new ExecutableHttpRequest() {
            @Override
            public HttpExecuteResponse call() {
                Await.pass(Duration.ofMillis(200));
                return HttpExecuteResponse.builder()
                        .response(SdkHttpResponse.builder().statusCode(200).build())
                        .build();
            }

            @Override
            public void abort() {
                aborts.incrementAndGet();
            }
        };
        var server = new SdkHttpClient() {
            @Override
            public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
                return slow;
            }

            @Override
            public void close() {}
        };
        var completion = SdkHttpRequest.builder()
                .method(SdkHttpMethod.POST)
                .protocol("http")
                .host("127.0.0.1")
                .putRawQueryParameter("uploadId", "u")
                .build();

        try (var http = new BoundedHttpClient(1, server)) {
            http.prepareRequest(HttpExecuteRequest.builder().request(completion).build())
                    .call();

            assertThat(aborts).hasValue(0);
        }
    }
}
