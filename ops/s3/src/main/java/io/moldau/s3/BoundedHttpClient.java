package io.moldau.s3;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/// Ends every HTTP exchange at its deadline, by closing the connection. Thread-safe.
///
/// A socket's timeout bounds neither a write nor a response that trickles. The SDK's own timeouts interrupt the caller,
/// which would close the segment file that it is uploading, for all of that file's readers.
final class BoundedHttpClient implements SdkHttpClient {

    private static final int MAX_CONNECT_MS = 5000;

    /// S3 may need minutes for CompleteMultipartUpload, and sends blanks meanwhile. The socket's timeout still ends a
    /// silent one.
    private static final int COMPLETION_MS = 600_000;

    private final SdkHttpClient http;
    private final int timeoutMs;
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().name("s3-timeouts").daemon().factory());
    private final Set<Exchange> running = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    BoundedHttpClient(int timeoutMs) {
        this(
                timeoutMs,
                UrlConnectionHttpClient.builder()
                        .connectionTimeout(Duration.ofMillis(Math.min(timeoutMs, MAX_CONNECT_MS)))
                        .socketTimeout(Duration.ofMillis(timeoutMs))
                        .build());
    }

    BoundedHttpClient(int timeoutMs, SdkHttpClient http) {
        this.timeoutMs = timeoutMs;
        this.http = http;
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(1, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        int limitMs = completesUpload(request.httpRequest()) ? Math.max(timeoutMs, COMPLETION_MS) : timeoutMs;
        return new Exchange(http.prepareRequest(request), limitMs);
    }

    private static boolean completesUpload(SdkHttpRequest request) {
        return request.method() == SdkHttpMethod.POST
                && request.rawQueryParameters().containsKey("uploadId");
    }

    @Override
    public void close() {
        closed = true;
        running.forEach(Exchange::abort);
        http.close();
    }

    private final class Exchange implements ExecutableHttpRequest {

        private final ExecutableHttpRequest request;
        private final int limitMs;
        private volatile boolean aborted;

        // Guarded by this.
        private boolean bodyClosed;
        private boolean reading;

        Exchange(ExecutableHttpRequest request, int limitMs) {
            this.request = request;
            this.limitMs = limitMs;
        }

        @Override
        public HttpExecuteResponse call() throws IOException {
            running.add(this);
            Future<?> deadline = timer.schedule(this::abort, limitMs, TimeUnit.MILLISECONDS);
            boolean hasBody = false;
            try {
                if (closed) {
                    throw new IllegalStateException("the client is closed");
                }
                HttpExecuteResponse response = request.call();
                AbortableInputStream body = response.responseBody().orElse(null);
                if (body == null) {
                    return response;
                }
                hasBody = true;
                return HttpExecuteResponse.builder()
                        .response(response.httpResponse())
                        .responseBody(AbortableInputStream.create(new Body(body, deadline), this))
                        .build();
            } catch (IOException | RuntimeException e) {
                checkDeadline();
                throw e;
            } finally {
                if (!hasBody) {
                    end(deadline);
                }
            }
        }

        private void checkDeadline() throws SocketTimeoutException {
            if (aborted && !closed) {
                throw new SocketTimeoutException("no complete response within " + limitMs + " ms");
            }
        }

        private void end(Future<?> deadline) {
            deadline.cancel(false);
            running.remove(this);
        }

        @Override
        public synchronized void abort() {
            aborted = true;
            if (!bodyClosed && !reading) {
                // Closing can drain the response.
                Thread.startVirtualThread(request::abort);
            }
        }

        /// An abort waits for the read's end, as it would in the JDK. If it got the stream's lock first, the read would
        /// wait for the draining.
        private synchronized void beginRead() throws IOException {
            checkDeadline();
            if (aborted) {
                throw new IOException("the client is closed");
            }
            reading = true;
        }

        private synchronized void endRead() {
            reading = false;
            if (aborted) {
                abort();
            }
        }

        /// After the first close, the JDK can drain the response under the stream's lock, for as long as the server
        /// keeps sending. An overlapping close would wait for that lock, so the caller runs only the first.
        private synchronized boolean mayCloseBody() {
            boolean first = !bodyClosed && !aborted;
            if (aborted) {
                // The earlier abort may have preceded the response.
                abort();
            }
            bodyClosed = true;
            return first;
        }

        private final class Body extends FilterInputStream {

            private final Future<?> deadline;

            Body(InputStream in, Future<?> deadline) {
                super(in);
                this.deadline = deadline;
            }

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                beginRead();
                try {
                    return in.read(bytes, offset, length);
                } finally {
                    endRead();
                }
            }

            @Override
            public void close() throws IOException {
                end(deadline);
                if (mayCloseBody()) {
                    in.close();
                }
            }
        }
    }
}
