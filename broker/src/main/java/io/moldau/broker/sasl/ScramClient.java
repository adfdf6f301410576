package io.moldau.broker.sasl;

import io.moldau.broker.sasl.ScramMessages.MalformedScramException;
import io.moldau.broker.sasl.ScramMessages.ServerFirst;
import io.moldau.metadata.security.ScramHash;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;

/// One login by SCRAM at the client's side (RFC 5802). The server has to prove that it knows the user, too.
final class ScramClient implements PeerExchange {

    private static final String HEADER = "n,,";

    private final ScramHash hash;
    private final String password;
    private final String nonce;
    private final String firstBare;
    private boolean begun;
    private byte[] expected = {};

    ScramClient(ScramHash hash, String user, String password, String nonce) {
        this.hash = hash;
        this.password = password;
        this.nonce = nonce;
        this.firstBare = "n=" + ScramMessages.escaped(user) + ",r=" + nonce;
    }

    @Override
    public byte[] next(byte[] challenge) throws PeerLoginException {
        if (!begun) {
            begun = true;
            return (HEADER + firstBare).getBytes(StandardCharsets.UTF_8);
        }
        ServerFirst server;
        try {
            server = ScramMessages.serverFirst(challenge);
        } catch (MalformedScramException e) {
            throw new PeerLoginException(String.valueOf(e.getMessage()));
        }
        if (!server.nonce().startsWith(nonce) || server.nonce().length() == nonce.length()) {
            throw new PeerLoginException("the server's nonce does not match ours");
        }
        if (server.iterations() < ScramHash.MIN_ITERATIONS || server.iterations() > ScramHash.MAX_ITERATIONS) {
            throw new PeerLoginException("it asks for " + server.iterations() + " iterations, "
                    + ScramHash.MIN_ITERATIONS + " to " + ScramHash.MAX_ITERATIONS + " are allowed");
        }
        byte[] salted = hash.salted(password.getBytes(StandardCharsets.UTF_8), server.salt(), server.iterations());
        byte[] clientKey = hash.clientKey(salted);
        String withoutProof = "c="
                + Base64.getEncoder().encodeToString(HEADER.getBytes(StandardCharsets.UTF_8)) + ",r="
                + server.nonce();
        byte[] signed = (firstBare + "," + server.text() + "," + withoutProof).getBytes(StandardCharsets.UTF_8);
        byte[] proof = ScramHash.xor(clientKey, hash.hmac(hash.storedKey(clientKey), signed));
        expected = hash.hmac(hash.serverKey(salted), signed);
        return (withoutProof + ",p=" + Base64.getEncoder().encodeToString(proof)).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public boolean isLast() {
        return expected.length > 0;
    }

    @Override
    public void finish(byte[] answer) throws PeerLoginException {
        try {
            if (!MessageDigest.isEqual(expected, ScramMessages.signature(answer))) {
                throw new PeerLoginException("the server's signature is wrong, so it may be an impostor");
            }
        } catch (MalformedScramException e) {
            throw new PeerLoginException(String.valueOf(e.getMessage()));
        }
    }
}
