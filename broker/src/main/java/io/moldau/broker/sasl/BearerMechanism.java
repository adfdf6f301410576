package io.moldau.broker.sasl;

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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// SASL/OAUTHBEARER (RFC 7628, KIP-255, KIP-768): a token of an identity provider says who the client is, and until
/// when.
public final class BearerMechanism implements SaslMechanism {

    public static final String NAME = "OAUTHBEARER";

    private static final Pattern FIRST = Pattern.compile(
            "n,(?:a=([^,\u0001]*))?,\u0001(?:[A-Za-z]+=[^\u0001]*\u0001)*?auth=(?:[Bb]earer) +([-_.A-Za-z0-9=]+)\u0001"
                    + "(?:[A-Za-z]+=[^\u0001]*\u0001)*\u0001");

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
            Matcher first = FIRST.matcher(new String(message, StandardCharsets.UTF_8));
            if (!first.matches()) {
                return new Refusal(
                        "Authentication failed: the first message must have auth=Bearer and a token (RFC 7628).",
                        "no bearer token in the first message");
            }
            String actsAs = first.group(1);
            String token = first.group(2);
            TokenKeys known = keys;
            try {
                if (known != null
                        && (known.isOld()
                                || known.named(TokenCheck.keyId(token)).isEmpty())) {
                    return new Work(() -> {
                        known.refresh();
                        return judge(actsAs, token);
                    });
                }
            } catch (BadTokenException e) {
                return refused(e);
            }
            return judge(actsAs, token);
        }

        private Step judge(@Nullable String actsAs, String text) {
            try {
                TokenKeys known = keys;
                Token token = check.check(
                        text, known == null ? List.of() : known.named(TokenCheck.keyId(text)), time.milliseconds());
                if (actsAs != null && !actsAs.isEmpty() && !actsAs.equals(token.subject())) {
                    String reason = "Authentication failed: a token lets in its subject only. Leave the"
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
            refusal = "the token is not good: " + why.getMessage();
            return new Challenge(INVALID.getBytes(StandardCharsets.UTF_8));
        }
    }
}
