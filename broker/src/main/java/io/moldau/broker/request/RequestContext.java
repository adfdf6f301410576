package io.moldau.broker.request;

import io.moldau.broker.delayed.Deadlines;
import io.moldau.broker.quota.ClientAllowances;
import io.moldau.broker.sasl.LoginState;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.Message;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// One request on its way: who sent it, and the one answer it gets.
///
/// Exactly one of [#respond], [#respondNothing] and [#disconnect] must be called, once, from any thread. Answers
/// leave the connection in the order of its requests, whatever the order of these calls.
public interface RequestContext {

    ApiKey apiKey();

    short apiVersion();

    int correlationId();

    @Nullable
    String clientId();

    String listenerName();

    /// Kafka's form: `User:alice`, or `User:ANONYMOUS` where nobody logged in.
    String principal();

    /// Where the connection stands between stranger and session; open from the start where nobody has to log in. To be
    /// used on [#executor] only.
    default LoginState login() {
        return LoginState.of(false);
    }

    /// What the sender may do.
    Rights rights();

    /// What the sender's quotas leave it; handlers ask only where they decide how much to answer.
    default ClientAllowances allowances() {
        return ClientAllowances.NONE;
    }

    /// The sender is another broker: no quota counts this request.
    default void exemptFromQuotas() {}

    /// How fast the connection's reads of old records were lately.
    ColdReadCredit coldReads();

    /// The peer's address as text, without port.
    String clientAddress();

    /// The peer's port; 0 where there is no network.
    default int clientPort() {
        return 0;
    }

    /// What the peer's library called itself. To be used on [#executor] only.
    default ClientSoftware software() {
        return ClientSoftware.UNKNOWN;
    }

    /// The peer's library says what it is; later requests of the connection know it. To be used on [#executor] only.
    default void introduce(ClientSoftware software) {}

    /// Whether the connection's last ApiVersions response had a version of Produce with topic ids; false if there
    /// was none. To be used on [#executor] only.
    default boolean wasOfferedTopicIds() {
        return false;
    }

    default void offerTopicIds(boolean offered) {}

    /// When the last byte of the request had arrived, on the node's monotonic clock.
    long receivedNanos();

    /// The request's records are no longer needed, although its response is still to come: their memory may serve
    /// other requests. From any thread.
    default void releaseFrame() {}

    /// Keeps the request's memory reserved even if the connection closes, for records that are used after that.
    ///
    /// @return releases it, in place of [#releaseFrame]; to be run once, on any thread
    default Runnable retainFrame() {
        return () -> {};
    }

    /// What produce requests remember of the connection; nothing where there is no network. To be called on
    /// [#executor] only.
    default ProducerSession producerSession() {
        return new ProducerSession();
    }

    /// Sends the answer. Records inside it belong to the context from here on: it releases them once they are sent,
    /// or at once if the connection is gone.
    void respond(Message response);

    /// Ends the request without an answer (Produce with acks=0).
    void respondNothing();

    /// Closes the connection, the only way left to tell the peer; the reason goes to the log.
    void disconnect(String reason);

    /// The connection serves no later request, and closes once this one and those before have their responses. To
    /// be called on [#executor], before the response.
    default void closeAfterResponse(String reason) {}

    /// The connection is added to `redirects`, once. To be called on [#executor].
    default void allowRedirect(ClientRedirects redirects) {}

    /// Runs on [#executor] if the connection goes away, or is about to, before this request is answered, so that a
    /// wait for it is given up; at once if it is gone already. At most one per request, set on [#executor].
    void whenDisconnected(Runnable giveUp);

    /// Runs on [#executor] when the connection has closed, however long after this request; never where there is no
    /// network.
    ///
    /// @return takes the action back, from any thread
    default Runnable whenConnectionCloses(Runnable action) {
        return () -> {};
    }

    /// The event loop of the connection. What runs there must not block.
    Executor executor();

    /// True on the thread of [#executor].
    boolean inExecutor();

    /// Deadlines of the connection's event loop; to be used on [#executor] only.
    Deadlines deadlines();
}
