package io.moldau.broker.sasl.kerberos;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.security.auth.login.LoginException;

/// Bounds how long this node waits for its KDC. The JDK gives up on one that hangs after `kdc_timeout` × `max_retries`
/// of krb5.conf, a minute and a half by default, and asks the next one only then.
///
/// Therefore a question goes on when nobody waits for its answer any more: it is how the JDK learns which KDC to leave
/// alone. Thread-safe.
final class KdcWait {

    static final Duration LONGEST = Duration.ofSeconds(10);

    private static final int MOST_OPEN = 100;

    private final Duration longest;
    private final Semaphore open = new Semaphore(MOST_OPEN);

    KdcWait(Duration longest) {
        this.longest = longest;
    }

    /// The answer to a question that may need a KDC.
    ///
    /// @throws LoginException if the question fails with one, or there is no answer in time
    /// @throws ExecutionException if the question fails with anything else
    <T> T ask(Callable<T> question) throws LoginException, ExecutionException {
        if (!open.tryAcquire()) {
            throw new LoginException(MOST_OPEN + " requests to the KDC are pending: " + remedy());
        }
        var task = new FutureTask<>(question);
        Thread.ofVirtual().name("moldau-kdc").start(() -> {
            try {
                task.run();
            } finally {
                open.release();
            }
        });
        try {
            return task.get(longest.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new LoginException("the KDC did not respond within " + longest.toMillis() + " ms: " + remedy());
        } catch (InterruptedException e) {
            task.cancel(true);
            Thread.currentThread().interrupt();
            throw new LoginException("this node is stopping");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof LoginException refusal) {
                throw refusal;
            }
            throw e;
        }
    }

    private static String remedy() {
        return "check that the kdc of krb5.conf is reachable from this node";
    }
}
