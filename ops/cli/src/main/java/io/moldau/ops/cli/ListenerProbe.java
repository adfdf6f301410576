package io.moldau.ops.cli;

import io.moldau.common.Errors;
import io.moldau.ops.client.RawClient;
import io.moldau.wire.message.ApiVersionsRequestData;
import io.moldau.wire.message.DescribeClusterRequestData;
import io.moldau.wire.message.MetadataRequestData;
import io.moldau.wire.message.SaslHandshakeRequestData;
import io.moldau.wire.message.SaslHandshakeResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.protocol.Message;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Properties;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out whether a listener wants another `security.protocol` than the client has. Such a listener only
/// closes the connection, which Kafka's client retries until its timeout.
///
/// If the two match, this costs one connection and one request. No credentials are sent.
final class ListenerProbe {

    private static final Logger LOG = LoggerFactory.getLogger(ListenerProbe.class);

    private static final int TIMEOUT_MS = 3_000;
    private static final short METADATA_VERSION = 4;
    private static final byte CONTROLLER_ENDPOINT = 2;

    private final String host;
    private final int port;
    private final Properties client;
    private final Supplier<SSLSocketFactory> tls;

    /// @param tls with the client's trust and key
    ListenerProbe(String host, int port, Properties client, Supplier<SSLSocketFactory> tls) {
        this.host = host;
        this.port = port;
        this.client = client;
        this.tls = tls;
    }

    Machine.Probed probe() {
        String protocol = ClientSettings.protocol(client);
        boolean encrypted = protocol.endsWith("SSL");
        boolean sasl = protocol.startsWith("SASL");
        try (RawClient connection = connect(encrypted)) {
            greet(connection, sasl);
            return new Machine.Probed(true, null);
        } catch (SocketTimeoutException | KafkaException e) {
            // A slow node, or TLS settings that the client itself will report.
            LOG.debug("the listener was not probed", e);
            return new Machine.Probed(false, null);
        } catch (IOException | MalformedMessageException e) {
            LOG.debug("the listener closed the connection", e);
            return new Machine.Probed(false, cause(protocol, encrypted, sasl, e));
        }
    }

    /// A request that only a listener with the client's protocol responds to.
    private void greet(RawClient connection, boolean sasl) throws IOException {
        if (sasl) {
            connection.call(ApiKey.API_VERSIONS, (short) 0, new ApiVersionsRequestData(), Message.class);
        } else if (Bootstrap.asksControllers(client)) {
            connection.call(
                    ApiKey.DESCRIBE_CLUSTER,
                    (short) 1,
                    new DescribeClusterRequestData().setEndpointType(CONTROLLER_ENDPOINT),
                    Message.class);
        } else {
            connection.call(
                    ApiKey.METADATA, METADATA_VERSION, new MetadataRequestData().setTopics(List.of()), Message.class);
        }
    }

    private @Nullable ToolException cause(String protocol, boolean encrypted, boolean sasl, Exception failure) {
        String listener = "The listener at " + host + ":" + port;
        String uses = ", but this client uses security.protocol=" + protocol + ".";
        String where = " in a --command-config file or a profile.";
        List<String> mechanisms = sasl ? null : mechanisms(encrypted);
        if (mechanisms != null && !mechanisms.isEmpty()) {
            return new ToolException(
                    listener + " requires SASL authentication" + uses,
                    "Set security.protocol=SASL_" + protocol + ", sasl.mechanism (" + String.join(" or ", mechanisms)
                            + ") and sasl.jaas.config" + where);
        }
        if (!encrypted) {
            return mechanisms == null && speaksTls()
                    ? new ToolException(
                            listener + " requires TLS" + uses,
                            "Set security.protocol=" + (sasl ? "SASL_SSL" : "SSL (with SASL, SASL_SSL)")
                                    + " and, for a private certificate authority, ssl.truststore.location" + where)
                    : null;
        }
        List<String> plain = failure instanceof SSLException && !isOfTlsPeer(failure) ? mechanisms(false) : null;
        if (plain != null) {
            return new ToolException(
                    "TLS handshake failed. " + listener + " does not use TLS" + uses,
                    "Set security.protocol=" + (plain.isEmpty() ? "PLAINTEXT" : "SASL_PLAINTEXT")
                            + ", or use the port of a TLS listener.");
        }
        return isOfTlsPeer(failure) ? AdminCalls.tlsFailure(host + ":" + port, failure) : null;
    }

    /// The listener's SASL mechanisms: empty if it has none, null if it does not respond over this transport.
    private @Nullable List<String> mechanisms(boolean encrypted) {
        boolean responded = false;
        try (RawClient connection = connect(encrypted)) {
            greet(connection, true);
            responded = true;
            // No listener has this mechanism, and the error lists those that it has.
            var response = connection.call(
                    ApiKey.SASL_HANDSHAKE,
                    (short) 1,
                    new SaslHandshakeRequestData().setMechanism("LIST"),
                    SaslHandshakeResponseData.class);
            return response.errorCode() == Errors.UNSUPPORTED_SASL_MECHANISM.code() ? response.mechanisms() : List.of();
        } catch (IOException | MalformedMessageException e) {
            LOG.debug("no SASL mechanisms", e);
            return responded ? List.of() : null;
        }
    }

    private boolean speaksTls() {
        try (RawClient _ = connect(true)) {
            return true;
        } catch (IOException | KafkaException e) {
            return isOfTlsPeer(e);
        }
    }

    /// Whether the other side has sent a certificate or an alert.
    private static boolean isOfTlsPeer(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException
                    || (cause instanceof SSLException
                            && String.valueOf(cause.getMessage()).contains("Received fatal alert"))) {
                return true;
            }
        }
        return false;
    }

    private RawClient connect(boolean encrypted) throws IOException {
        Socket socket = encrypted ? tls.get().createSocket() : new Socket();
        try {
            socket.connect(new InetSocketAddress(host, port), TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            if (socket instanceof SSLSocket secure) {
                secure.startHandshake();
            }
            return new RawClient(socket, "moldau");
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }
}
