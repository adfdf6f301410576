package io.moldau.broker.sasl;

import com.nimbusds.jwt.JWT;
import io.moldau.broker.config.SaslLogins.TokenRules;
import io.moldau.broker.sasl.SaslExchange.Challenge;
import io.moldau.broker.sasl.SaslExchange.Refusal;
import io.moldau.broker.sasl.SaslExchange.Step;
import io.moldau.broker.sasl.SaslExchange.Success;
import io.moldau.broker.sasl.SaslExchange.Work;
import io.moldau.broker.sasl.TokenCheck.BadTokenException;
import io.moldau.broker.sasl.TokenCheck.Token;
import io.moldau.common.time.Time;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// SASL/OAUTHBEARER (RFC 7628, KIP-255, KIP-768): a token of an identity provider says who the client is, and until
/// when.
public final class BearerMechanism implements SaslMechanism {

    public static final String NAME = "OAUTHBEARER";

    /// What a refused client is told, and what it answers before it hears the end.
    private static final String INVALID = "{\"status\":\"invalid_token\"}";

    private static final byte[] NOTHING = {};

    private final TokenCheck check;
    private final @Nullable TokenKeys keys;
    private final Time time;

    /// @param keys null where tokens need no signature
    public BearerMechanism(TokenRules rules, @Nullable TokenKeys keys, Time time) {
        this.check = new TokenCheck(rules);
        this.keys = keys;
        this.time = time;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public SaslExchange begin() {
        return new Exchange();
    }

    private final class Exchange implements SaslExchange {
        private @Nullable String refusal;

        @Override
        public Step next(byte[] message) {
            if (refusal != null) {
                return new Refusal(INVALID, refusal);
            }
            BearerMessage first = BearerMessage.parse(new String(message, StandardCharsets.UTF_8));
            if (first == null) {
                return new Refusal(
                        "Authentication failed: the first message must have auth=Bearer and a token (RFC 7628).",
                        "no bearer token in the first message");
            }
            try {
                JWT token = TokenCheck.parse(first.token());
                TokenKeys known = keys;
                boolean unknown =
                        known != null && known.named(TokenCheck.keyId(token)).isEmpty();
                if (known != null && (unknown || known.isOld())) {
                    return new Work(() -> {
                        known.refresh(unknown);
                        return judge(first.actsAs(), token);
                    });
                }
                return judge(first.actsAs(), token);
            } catch (BadTokenException e) {
                return refused(e);
            }
        }

        private Step judge(@Nullable String actsAs, JWT jwt) {
            try {
                TokenKeys known = keys;
                Token token = check.check(
                        jwt, known == null ? List.of() : known.named(TokenCheck.keyId(jwt)), time.milliseconds());
                if (actsAs != null && !actsAs.isEmpty() && !actsAs.equals(token.subject())) {
                    String reason = "Authentication failed: a token authenticates only its subject. Leave the"
                            + " authorization id empty.";
                    return new Refusal(reason, reason);
                }
                return new Success(
                        new Identity("User:" + token.subject(), new Identity.Basis.Settled(), token.expiresMs()),
                        NOTHING);
            } catch (BadTokenException e) {
                return refused(e);
            }
        }

        private Step refused(BadTokenException why) {
            refusal = "the token is invalid: " + why.getMessage();
            return new Challenge(INVALID.getBytes(StandardCharsets.UTF_8));
        }
    }
}
