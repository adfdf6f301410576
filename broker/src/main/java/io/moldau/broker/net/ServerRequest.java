package io.moldau.broker.net;

import io.moldau.broker.delayed.Deadlines;
import io.moldau.broker.quota.ClientAllowances;
import io.moldau.broker.request.ClientRedirects;
import io.moldau.broker.request.ClientSoftware;
import io.moldau.broker.request.ColdReadCredit;
import io.moldau.broker.request.ProducerSession;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.Rights;
import io.moldau.broker.sasl.LoginState;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.Message;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// One request of a connection: the handlers' context and the place its answer waits in. One of the nodes' own requests
/// has no handler that sees it; it is only the place. It is also what handlers ask for the sender's rights, so that a
/// refusal can be told with the API it was in.
///
/// Whoever answers first takes the state from OPEN; everything after that happens on the event loop.
final class ServerRequest extends ResponseSequencer.Slot<ServerRequest> implements RequestContext, Rights, Runnable {

    private static final int OPEN = 0;
    private static final int ANSWERED = 1;
    private static final VarHandle STATE;
    private static final VarHandle FRAME_BYTES;

    static {
        try {
            STATE = MethodHandles.lookup().findVarHandle(ServerRequest.class, "state", int.class);
            FRAME_BYTES = MethodHandles.lookup().findVarHandle(ServerRequest.class, "frameBytes", int.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final ConnectionHandler connection;
    private final @Nullable ApiKey apiKey;
    private final short apiVersion;
    private final int correlationId;
    private final @Nullable String clientId;
    private final long receivedNanos;

    private final int bytes;

    /// What is reserved for the frame; 0 once that is released.
    private volatile int frameBytes;

    /// On the event loop: what it has of the connection's [DecodedMemory].
    private long decodedBytes;

    private boolean bare;

    @SuppressWarnings("unused") // through STATE
    private volatile int state = OPEN;

    /// On the event loop: when the handler came back without an answer, and when the answer was there; 0 if not yet.
    private long handledNanos;

    private long answeredNanos;

    /// When the handler began, on the event loop; only of a request whose time is counted.
    private long startedNanos;

    private ClientAllowances allowances = ClientAllowances.NONE;

    private @Nullable Message response;
    private @Nullable String disconnectReason;
    private @Nullable Runnable giveUp;

    ServerRequest(
            ConnectionHandler connection,
            @Nullable ApiKey apiKey,
            short apiVersion,
            int correlationId,
            @Nullable String clientId,
            long receivedNanos,
            int bytes,
            int reservedBytes) {
        this.connection = connection;
        this.apiKey = apiKey;
        this.apiVersion = apiVersion;
        this.correlationId = correlationId;
        this.clientId = clientId;
        this.receivedNanos = receivedNanos;
        this.bytes = bytes;
        FRAME_BYTES.set(this, reservedBytes);
    }

    @Override
    public ApiKey apiKey() {
        ApiKey api = apiKey;
        if (api == null) {
            throw new IllegalStateException("one of the nodes' own requests");
        }
        return api;
    }

    /// It is a message of a SASL mechanism alone, and its answer will be one.
    void comesBare() {
        bare = true;
    }

    boolean isBare() {
        return bare;
    }

    /// Null for one of the nodes' own requests.
    @Nullable
    ApiKey api() {
        return apiKey;
    }

    @Override
    public short apiVersion() {
        return apiVersion;
    }

    @Override
    public int correlationId() {
        return correlationId;
    }

    @Override
    public @Nullable String clientId() {
        return clientId;
    }

    @Override
    public String listenerName() {
        return connection.client().listenerName();
    }

    @Override
    public String principal() {
        return connection.client().principal();
    }

    @Override
    public LoginState login() {
        return connection.client().login();
    }

    @Override
    public ColdReadCredit coldReads() {
        return connection.client().coldReads();
    }

    @Override
    public Rights rights() {
        return this;
    }

    @Override
    public boolean allow(AclOperation operation, ResourceType type, String name) {
        return connection.client().allow(apiKey().name(), operation, type, name);
    }

    @Override
    public boolean may(AclOperation operation, ResourceType type, String name) {
        return connection.client().rights().may(operation, type, name);
    }

    @Override
    public boolean maySomewhere(AclOperation operation, ResourceType type) {
        return connection.client().rights().maySomewhere(operation, type);
    }

    @Override
    public String clientAddress() {
        return connection.client().address();
    }

    @Override
    public int clientPort() {
        return connection.client().port();
    }

    @Override
    public ClientSoftware software() {
        return connection.client().software();
    }

    @Override
    public void introduce(ClientSoftware software) {
        connection.client().introduce(software);
    }

    @Override
    public boolean wasOfferedTopicIds() {
        return connection.client().wasOfferedTopicIds();
    }

    @Override
    public void offerTopicIds(boolean offered) {
        connection.client().offerTopicIds(offered);
    }

    /// Before the request is handled: what it draws from.
    void draw(ClientAllowances from, long nowNanos) {
        allowances = from;
        startedNanos = nowNanos;
    }

    @Override
    public ClientAllowances allowances() {
        return allowances;
    }

    @Override
    public void exemptFromQuotas() {
        allowances = ClientAllowances.NONE;
    }

    /// Time the handler took on the event loop.
    long handlerNanos() {
        return handledNanos() - startedNanos;
    }

    @Override
    public long receivedNanos() {
        return receivedNanos;
    }

    @Override
    public Executor executor() {
        return connection.executor();
    }

    @Override
    public boolean inExecutor() {
        return connection.inExecutor();
    }

    @Override
    public Deadlines deadlines() {
        return connection.deadlines();
    }

    @Override
    public void whenDisconnected(Runnable action) {
        giveUp = action;
        if (connection.isClosed()) {
            action.run();
        }
    }

    @Override
    public Runnable whenConnectionCloses(Runnable action) {
        return connection.whenClosed(action);
    }

    /// The connection is gone or about to go: if this request is not answered yet, its handler need not wait
    /// longer.
    void giveUpWaiting() {
        Runnable action = giveUp;
        if (action != null && (int) STATE.getVolatile(this) == OPEN) {
            giveUp = null;
            action.run();
        }
    }

    /// The handler has come back.
    void handled(long nowNanos) {
        handledNanos = nowNanos;
    }

    /// Whether the answer has come to the event loop.
    boolean isAnswered() {
        return answeredNanos != 0;
    }

    void answered(long nowNanos) {
        answeredNanos = nowNanos;
    }

    /// When the handler was done with it: by an answer, or by leaving that to later.
    long handledNanos() {
        return handledNanos == 0 ? answeredNanos : handledNanos;
    }

    long answeredNanos() {
        return answeredNanos;
    }

    @Override
    public void releaseFrame() {
        if (frameBytes > 0) {
            connection.memory().release((int) FRAME_BYTES.getAndSet(this, 0));
        }
    }

    @Override
    public Runnable retainFrame() {
        int reserved = (int) FRAME_BYTES.getAndSet(this, 0);
        return () -> connection.memory().release(reserved);
    }

    @Override
    public ProducerSession producerSession() {
        return connection.client().producerSession();
    }

    /// Size of the frame.
    int bytes() {
        return bytes;
    }

    void addDecodedBytes(long bytes) {
        decodedBytes += bytes;
    }

    /// Hands over what is to be released of the connection's [DecodedMemory].
    long takeDecodedBytes() {
        long bytes = decodedBytes;
        decodedBytes = 0;
        return bytes;
    }

    @Nullable
    Message response() {
        return response;
    }

    @Nullable
    String disconnectReason() {
        return disconnectReason;
    }

    /// Forgets the answer once it is encoded, since the request may live on in a closure of its handler.
    void dropResponse() {
        response = null;
    }

    @Override
    public void respond(Message answer) {
        claim();
        response = answer;
        complete();
    }

    @Override
    public void respondNothing() {
        claim();
        complete();
    }

    @Override
    public void disconnect(String reason) {
        claim();
        disconnectReason = reason;
        complete();
    }

    @Override
    public void allowRedirect(ClientRedirects redirects) {
        connection.allowRedirect(redirects);
    }

    @Override
    public void closeAfterResponse(String reason) {
        connection.closeAfterResponses(reason);
    }

    /// Ends the request without an answer, unless it has one: its body could not be read.
    void abandon() {
        if (STATE.compareAndSet(this, OPEN, ANSWERED)) {
            complete();
        }
    }

    private void claim() {
        if (!STATE.compareAndSet(this, OPEN, ANSWERED)) {
            throw new IllegalStateException(apiKey + " request " + correlationId + " got two responses");
        }
    }

    private void complete() {
        if (connection.inExecutor()) {
            connection.completed(this);
            return;
        }
        try {
            connection.executor().execute(this);
        } catch (RejectedExecutionException e) {
            // The event loop has stopped, and every connection with it.
            ResponseEncoder.release(response, apiVersion);
        }
    }

    /// An answer that came from another thread arrives on the event loop.
    @Override
    public void run() {
        connection.completed(this);
    }
}
