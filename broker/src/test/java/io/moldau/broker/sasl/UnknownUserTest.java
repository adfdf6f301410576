package io.moldau.broker.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.moldau.broker.api.security.PasswordLogin;
import io.moldau.broker.api.security.Refusals;
import io.moldau.broker.api.security.SaslServices;
import io.moldau.broker.config.SaslLogins.PeerCredentials;
import io.moldau.broker.sasl.PeerExchange.PeerLoginException;
import io.moldau.broker.sasl.SaslExchange.Challenge;
import io.moldau.broker.sasl.SaslExchange.Judgement;
import io.moldau.broker.sasl.SaslExchange.Refusal;
import io.moldau.broker.sasl.SaslExchange.Step;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.UserScramCredentialRecord;
import io.moldau.metadata.security.ScramCredential;
import io.moldau.metadata.security.ScramHash;
import io.moldau.testing.MockTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Nobody learns by guessing whom there is: an unknown user and a wrong password cost the node the same hashes at every
/// step, and get the same answer. Names are of one length here, as they are hashed, too.
class UnknownUserTest {

    private static final String KNOWN = "alice";
    private static final String UNKNOWN = "nobod";

    private final MockTime time = new MockTime();
    private final MetadataImage image = image();
    private final List<SaslMechanism> mechanisms = List.of(
            new PlainMechanism(Map.of(KNOWN, "right"), new Random(1)),
            scram(ScramHash.SHA_256),
            scram(ScramHash.SHA_512));

    private static MetadataImage image() {
        var delta = new MetadataDelta(MetadataImage.EMPTY);
        for (ScramHash hash : ScramHash.values()) {
            // As Kafka's tools make it.
            byte[] salt = "1b2c3d4e5f6g7h8i9j0k1l2m3".getBytes(UTF_8);
            var credential = ScramCredential.of(hash, "right".getBytes(UTF_8), salt, 8192);
            delta.replay(MetadataRecords.of(UserScramCredentialRecord.newBuilder()
                    .setName(KNOWN)
                    .setMechanism(hash.code())
                    .setSalt(ByteString.copyFrom(credential.salt()))
                    .setStoredKey(ByteString.copyFrom(credential.storedKey()))
                    .setServerKey(ByteString.copyFrom(credential.serverKey()))
                    .setIterations(credential.iterations())
                    .build()));
        }
        return delta.current();
    }

    private ScramMechanism scram(ScramHash hash) {
        return new ScramMechanism(hash, new KnownUsers(() -> image, null, time), new Random(1));
    }

    /// What each message of a login costs, and the answer at the end.
    private record Login(List<Map<String, Integer>> hashed, Refusal answer) {}

    private static Login login(CountedHashing hashing, SaslMechanism mechanism, String user) throws PeerLoginException {
        var client = new PasswordLogins(new PeerCredentials.Password(mechanism.name(), user, "wrong"), new Random(2))
                .begin("");
        SaslExchange server = mechanism.begin();
        var hashed = new ArrayList<Map<String, Integer>>();
        byte[] said = {};
        while (true) {
            byte[] message = client.next(said);
            var answer = new Step[1];
            hashed.add(hashing.of(() -> {
                Step step = server.next(message);
                answer[0] = step instanceof Judgement judgement
                        ? judgement.verdict().get()
                        : step;
                return answer[0];
            }));
            if (answer[0] instanceof Refusal refusal) {
                return new Login(hashed, refusal);
            }
            said = ((Challenge) answer[0]).bytes();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void anUnknownUserCostsWhatAWrongPasswordDoes(int index) throws PeerLoginException {
        SaslMechanism mechanism = mechanisms.get(index);
        try (var hashing = new CountedHashing()) {
            login(hashing, mechanism, UNKNOWN); // what is looked up once
            Login known = login(hashing, mechanism, KNOWN);
            Login unknown = login(hashing, mechanism, UNKNOWN);
            assertThat(known.hashed()).allSatisfy(step -> assertThat(step).isNotEmpty());
            assertThat(unknown).isEqualTo(known);
        }
    }

    /// The admin listener's users come with a password by HTTP; the node does the client's part as well.
    @Test
    void soItIsWithHttp() {
        var guesses = new Guesses(new Random(1), time.nanoseconds());
        var sasl = new SaslServices(
                Map.of(), guesses, LoginMetrics.NONE, new Refusals(), 0, Runnable::run, time, new Random(1));
        var logins = new PasswordLogin("admin.listener", mechanisms, sasl, () -> image);
        try (var hashing = new CountedHashing()) {
            logins.check(UNKNOWN, "wrong", "10.0.0.1"); // what is looked up once
            Map<String, Integer> known = hashing.of(() -> {
                var outcome = logins.check(KNOWN, "wrong", "10.0.0.2");
                assertThat(outcome).isEqualTo(new PasswordLogin.Outcome.Refused());
                return outcome;
            });
            time.advance(Duration.ofSeconds(1)); // else the second guess would be too fast
            Map<String, Integer> unknown = hashing.of(() -> {
                var outcome = logins.check(UNKNOWN, "wrong", "10.0.0.3");
                assertThat(outcome).isEqualTo(new PasswordLogin.Outcome.Refused());
                return outcome;
            });
            assertThat(known.get("HmacSHA512")).isGreaterThan(8192);
            assertThat(unknown).isEqualTo(known);
        }
    }
}
