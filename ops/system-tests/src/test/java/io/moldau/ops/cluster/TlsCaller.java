package io.moldau.ops.cluster;

import io.moldau.broker.tls.TestAuthority;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/// Speaks TLS to listeners of this machine without being a client of Kafka. Any thread.
final class TlsCaller {

    private static final int PATIENCE_MS = 20_000;
    private static final short METADATA = 3;
    private static final short API_VERSIONS = 18;
    private static final int CORRELATION = 7;

    private final SSLContext context;

    private TlsCaller(SSLContext context) {
        this.context = context;
    }

    /// Shows a certificate of the authority, and trusts it.
    static TlsCaller withCertificate(TestAuthority authority) throws IOException, GeneralSecurityException {
        KeyStore store = trusting(authority);
        TestAuthority.Identity own = authority.issue("CN=caller");
        store.setKeyEntry("own", own.key(), new char[0], own.chain().toArray(Certificate[]::new));
        return of(store);
    }

    /// Trusts the authority and says nothing of itself.
    static TlsCaller anonymous(TestAuthority authority) throws IOException, GeneralSecurityException {
        return of(trusting(authority));
    }

    private static KeyStore trusting(TestAuthority authority) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("authority", authority.certificate());
        return store;
    }

    private static TlsCaller of(KeyStore store) throws GeneralSecurityException {
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, new char[0]);
        TrustManagerFactory trusted = TrustManagerFactory.getInstance("PKIX");
        trusted.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trusted.getTrustManagers(), null);
        return new TlsCaller(context);
    }

    SSLSocket connect(int port) throws IOException {
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(PATIENCE_MS);
        socket.startHandshake();
        return socket;
    }

    /// The certificate that a new connection is shown.
    Certificate shown(int port) {
        try (SSLSocket socket = connect(port)) {
            return socket.getSession().getPeerCertificates()[0];
        } catch (IOException e) {
            throw new AssertionError("a new connection failed", e);
        }
    }

    /// Whether somebody answers on the connection, which he does before a login too.
    static boolean answersVersions(Socket socket) throws IOException {
        return answers(socket, API_VERSIONS, new byte[0]);
    }

    /// Whether it is told which topics there are, by version 0 of Metadata.
    static boolean answersMetadata(Socket socket) throws IOException {
        return answers(socket, METADATA, new byte[4]);
    }

    private static boolean answers(Socket socket, short api, byte[] body) throws IOException {
        ByteBuffer request = ByteBuffer.allocate(14 + body.length)
                .putInt(10 + body.length)
                .putShort(api)
                .putShort((short) 0)
                .putInt(CORRELATION)
                .putShort((short) -1)
                .put(body);
        try {
            socket.getOutputStream().write(request.array());
            var in = new DataInputStream(socket.getInputStream());
            // Who takes the request for a broken handshake may say so in TLS, which has no correlation id there.
            in.readInt();
            return in.readInt() == CORRELATION;
        } catch (EOFException | SocketException e) {
            // The other side has ended the connection: that is the answer.
            return false;
        }
    }
}
