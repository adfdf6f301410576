package io.moldau.broker.sasl;

import io.moldau.broker.sasl.ScramMessages.ClientFinal;
import io.moldau.broker.sasl.ScramMessages.ClientFirst;
import io.moldau.broker.sasl.ScramMessages.MalformedScramException;
import io.moldau.metadata.security.ScramCredential;
import io.moldau.metadata.security.ScramHash;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One login by SCRAM at the server's side (RFC 5802), with Kafka's extension for delegation tokens.
///
/// Who does not exist is asked for a proof like everybody, and refused like with a wrong password.
final class ScramServer implements SaslExchange {

    private static final String TOKEN_AUTH = "tokenauth";

    /// What the exchange goes by.
    ///
    /// @param identity null if nobody has that name: no proof is good then
    record Known(ScramCredential credential, @Nullable Identity identity) {}

    /// Where credentials come from.
    interface Credentials {

        Known user(String name);

        /// Some milliseconds, the first time.
        Supplier<Known> token(String id);
    }

    private final ScramHash hash;
    private final Credentials credentials;
    private final Supplier<String> nonces;
    private @Nullable ClientFirst first;
    private @Nullable Known known;
    private String serverFirst = "";
    private String nonce = "";

    ScramServer(ScramHash hash, Credentials credentials, Supplier<String> nonces) {
        this.hash = hash;
        this.credentials = credentials;
        this.nonces = nonces;
    }

    @Override
    public Step next(byte[] message) {
        try {
            ClientFirst begun = first;
            Known found = known;
            if (begun == null) {
                return begin(ScramMessages.clientFirst(message));
            }
            if (found == null) {
                return new Refusal(null, "unexpected message");
            }
            return finish(begun, found, ScramMessages.clientFinal(message));
        } catch (MalformedScramException e) {
            known = null;
            return new Refusal(null, String.valueOf(e.getMessage()));
        }
    }

    private Step begin(ClientFirst message) {
        if (!message.actsAs().isEmpty() && !message.actsAs().equals(message.user())) {
            String reason = "Authentication failed: acting as another user is not supported. Leave the"
                    + " authorization id empty.";
            return new Refusal(reason, reason);
        }
        first = message;
        if (Boolean.parseBoolean(message.extensions().get(TOKEN_AUTH))) {
            Supplier<Known> token = credentials.token(message.user());
            return new Work(() -> challenge(message, token.get()));
        }
        return challenge(message, credentials.user(message.user()));
    }

    private Step challenge(ClientFirst message, Known found) {
        nonce = message.nonce() + nonces.get();
        known = found;
        serverFirst = ScramMessages.serverFirst(
                nonce, found.credential().salt(), found.credential().iterations());
        return new Challenge(serverFirst.getBytes(StandardCharsets.UTF_8));
    }

    private Step finish(ClientFirst begun, Known found, ClientFinal message) {
        // Whatever comes, one proof is one guess.
        known = null;
        if (!message.nonce().equals(nonce)) {
            return new Refusal(null, "the final message's nonce differs from the first's");
        }
        if (!message.channelBinding().equals(begun.header())) {
            return new Refusal(null, "the final message's header differs from the first's");
        }
        return new Judgement(begun.user(), () -> judge(begun, found, message));
    }

    private Step judge(ClientFirst begun, Known found, ClientFinal message) {
        ScramCredential credential = found.credential();
        byte[] signed =
                (begun.bare() + "," + serverFirst + "," + message.withoutProof()).getBytes(StandardCharsets.UTF_8);
        byte[] signature = hash.hmac(credential.storedKey(), signed);
        byte[] proof = message.proof();
        boolean proven = proof.length == signature.length
                && MessageDigest.isEqual(hash.storedKey(ScramHash.xor(proof, signature)), credential.storedKey());
        byte[] answer = hash.hmac(credential.serverKey(), signed);
        Identity who = found.identity();
        if (!proven || who == null) {
            return new Refusal(null, "wrong user or password");
        }
        return new Success(who, ScramMessages.serverFinal(answer).getBytes(StandardCharsets.UTF_8));
    }
}
