package io.moldau.broker.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.sasl.PeerExchange.PeerLoginException;
import io.moldau.broker.sasl.SaslExchange.Challenge;
import io.moldau.broker.sasl.SaslExchange.Judgement;
import io.moldau.broker.sasl.SaslExchange.Refusal;
import io.moldau.broker.sasl.SaslExchange.Step;
import io.moldau.broker.sasl.SaslExchange.Success;
import io.moldau.broker.sasl.ScramServer.Known;
import io.moldau.metadata.security.ScramCredential;
import io.moldau.metadata.security.ScramHash;
import io.moldau.testing.Seeds;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScramTest {

    /// The example of RFC 7677, section 3.
    private static final String CLIENT_NONCE = "rOprNGfwEbeRWgbNEkqO";

    private static final String SERVER_NONCE = "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
    private static final byte[] SALT = Base64.getDecoder().decode("W22ZaJ0SNY7soEsUEjb6gQ==");
    private static final String CLIENT_FIRST = "n,,n=user,r=" + CLIENT_NONCE;
    private static final String SERVER_FIRST =
            "r=" + CLIENT_NONCE + SERVER_NONCE + ",s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096";
    private static final String CLIENT_FINAL =
            "c=biws,r=" + CLIENT_NONCE + SERVER_NONCE + ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=";
    private static final String SERVER_FINAL = "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=";

    private static ScramServer server(ScramHash hash, String user, String password, byte[] salt) {
        ScramCredential credential = ScramCredential.of(hash, password.getBytes(UTF_8), salt, ScramHash.MIN_ITERATIONS);
        return new ScramServer(
                hash,
                new ScramServer.Credentials() {
                    @Override
                    public Known user(String name) {
                        return new Known(credential, name.equals(user) ? Identity.user(name) : null);
                    }

                    @Override
                    public Supplier<Known> token(String id) {
                        return () -> user(id);
                    }
                },
                () -> SERVER_NONCE);
    }

    private static ScramServer ofTheRfc() {
        return server(ScramHash.SHA_256, "user", "pencil", SALT);
    }

    private static String text(Step step) {
        return switch (step) {
            case Challenge(byte[] bytes) -> new String(bytes, UTF_8);
            case Judgement judgement -> text(judgement.verdict().get());
            case Success(Identity who, byte[] bytes) -> new String(bytes, UTF_8);
            case Refusal refusal -> "refused: " + refusal.reason();
            case SaslExchange.Interruption(String reason) -> "interrupted: " + reason;
            case SaslExchange.Work work -> text(work.task().get());
        };
    }

    @Test
    void theServerSaysWhatTheRfcSays() {
        ScramServer server = ofTheRfc();
        assertThat(text(server.next(CLIENT_FIRST.getBytes(UTF_8)))).isEqualTo(SERVER_FIRST);
        Step last = server.next(CLIENT_FINAL.getBytes(UTF_8));
        assertThat(last)
                .isInstanceOfSatisfying(
                        Judgement.class,
                        judgement -> assertThat(judgement.user()).isEqualTo("user"));
        assertThat(text(last)).isEqualTo(SERVER_FINAL);
    }

    @Test
    void theClientSaysWhatTheRfcSays() throws PeerLoginException {
        var client = new ScramClient(ScramHash.SHA_256, "user", "pencil", CLIENT_NONCE);
        assertThat(client.next(new byte[0])).asString(UTF_8).isEqualTo(CLIENT_FIRST);
        assertThat(client.isLast()).isFalse();
        assertThat(client.next(SERVER_FIRST.getBytes(UTF_8))).asString(UTF_8).isEqualTo(CLIENT_FINAL);
        assertThat(client.isLast()).isTrue();
        client.finish(SERVER_FINAL.getBytes(UTF_8));
        org.assertj.core.api.Assertions.assertThatThrownBy(() -> client.finish("v=AAAA".getBytes(UTF_8)))
                .isInstanceOf(PeerLoginException.class);
    }

    /// Names and passwords of any characters get in with the right password only.
    @Seeds(count = 20)
    void bothEndsUnderstandEachOther(long seed) throws PeerLoginException {
        var random = new Random(seed);
        ScramHash hash = ScramHash.values()[random.nextInt(2)];
        String user = word(random, ",=nr ü\"\\€x");
        String password = word(random, ",=pa ß\"\\€x");
        byte[] salt = new byte[1 + random.nextInt(40)];
        random.nextBytes(salt);
        boolean right = random.nextBoolean();
        var client = new ScramClient(hash, user, right ? password : password + "!", "nonce");
        ScramServer server = server(hash, user, password, salt);
        String first = text(server.next(client.next(new byte[0])));
        Step last = server.next(client.next(first.getBytes(UTF_8)));
        if (right) {
            client.finish(text(last).getBytes(UTF_8));
        } else {
            assertThat(text(last)).startsWith("refused");
        }
    }

    private static String word(Random random, String letters) {
        var word = new StringBuilder();
        for (int i = 0; i <= random.nextInt(12); i++) {
            word.append(letters.charAt(random.nextInt(letters.length())));
        }
        return word.toString();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "n",
                "n,,",
                "n,,n=user",
                "n,,r=abc,n=user",
                "n,,n=,r=abc",
                "n,,n=us=er,r=abc",
                "n,,n=us=2cer,r=abc",
                "n,,n=user,r=",
                "p=tls-unique,,n=user,r=abc",
                "n,,m=ext,n=user,r=abc",
                "n,,n=user,r=abc,m=ext",
                "n,a=admin,n=user,r=abc",
                "n,x=user,n=user,r=abc",
                "n,,n=us\0er,r=abc",
            })
    void aFirstMessageThatIsNoneIsRefused(String message) {
        assertThat(text(ofTheRfc().next(message.getBytes(UTF_8)))).startsWith("refused");
    }

    @Test
    void aNameOfAnySizeIsRefused() {
        assertThat(text(ofTheRfc().next(("n,,n=" + "x".repeat(1025) + ",r=abc").getBytes(UTF_8))))
                .startsWith("refused");
        assertThat(text(ofTheRfc().next(new byte[] {'n', ',', ',', 'n', '=', (byte) 0xff, ',', 'r', '=', 'x'})))
                .startsWith("refused");
    }

    @Test
    void aProofCountsOnceAndForItsOwnExchange() {
        List<String> others = List.of(
                CLIENT_FINAL.replace("biws", "eSws"), // "y,,"
                CLIENT_FINAL.replace("$k0", "$k1"),
                CLIENT_FINAL.replace("dHzb", "dHzc"),
                CLIENT_FINAL.replace(",p=", ",m=x,p="),
                CLIENT_FINAL.substring(0, CLIENT_FINAL.indexOf(",p=")),
                "p=" + CLIENT_FINAL);
        for (String other : others) {
            ScramServer server = ofTheRfc();
            server.next(CLIENT_FIRST.getBytes(UTF_8));
            assertThat(text(server.next(other.getBytes(UTF_8)))).as(other).startsWith("refused");
            assertThat(text(server.next(CLIENT_FINAL.getBytes(UTF_8))))
                    .as("a second try behind " + other)
                    .startsWith("refused");
        }
        ScramServer server = ofTheRfc();
        server.next(CLIENT_FIRST.getBytes(UTF_8));
        server.next(CLIENT_FINAL.getBytes(UTF_8));
        assertThat(text(server.next(CLIENT_FINAL.getBytes(UTF_8)))).startsWith("refused");
    }

    @Test
    void aClientThatCouldBindButDoesNotIsLetIn() {
        ScramServer server = ofTheRfc();
        assertThat(text(server.next(("y,," + CLIENT_FIRST.substring(3)).getBytes(UTF_8))))
                .isEqualTo(SERVER_FIRST);
        assertThat(text(server.next(CLIENT_FINAL.getBytes(UTF_8))))
                .as("the header of another first message")
                .startsWith("refused");
    }
}
