package io.moldau.ops.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.node.NodeProcess;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Logins of every kind and with every mistake, byte by byte, at Apache Kafka and at Moldau: both answer with the same
/// codes, but for what is listed here. Only in the long form: the reference takes its time to start.
@RunsIn(Part.PARITY)
class SaslParityIT {

    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required;";

    /// Answers to a message that neither needs nor gets one.
    private static final String CLOSED = "closed";

    /// Where Moldau does otherwise on purpose.
    private static final Map<String, String> DIFFERENT = Map.of(
            // Kafka decodes such a request, to answer it with an error before it closes.
            "HANDSHAKE PLAIN, METADATA", "closed at once",
            // Kafka refuses at once, and so tells who exists.
            "HANDSHAKE SCRAM-SHA-256, AUTH n,,n=nobody,r=abc", "a salt for everybody",
            // A client that could bind to a channel and sees that the server does not offer it (RFC 5802, section 6).
            "HANDSHAKE SCRAM-SHA-256, AUTH y,,n=carol,r=abc", "let in");

    private static final List<List<String>> TALKS = List.of(
            List.of("METADATA"),
            List.of("VERSIONS", "VERSIONS"),
            List.of("VERSIONS", "HANDSHAKE PLAIN", "AUTH |alice|alice-secret", "METADATA"),
            List.of("AUTH |alice|alice-secret"),
            List.of("HANDSHAKE GUESS", "METADATA"),
            List.of("HANDSHAKE PLAIN", "HANDSHAKE PLAIN", "METADATA"),
            List.of("HANDSHAKE PLAIN", "METADATA"),
            List.of("HANDSHAKE PLAIN", "AUTH |alice|wrong", "METADATA"),
            List.of("HANDSHAKE PLAIN", "AUTH |nobody|wrong"),
            List.of("HANDSHAKE PLAIN", "AUTH |alice|"),
            List.of("HANDSHAKE PLAIN", "AUTH ||x"),
            List.of("HANDSHAKE PLAIN", "AUTH alice|x"),
            List.of("HANDSHAKE PLAIN", "AUTH a|b|c|d|e"),
            List.of("HANDSHAKE PLAIN", "AUTH bob|alice|alice-secret"),
            List.of("HANDSHAKE PLAIN", "AUTH |alice|alice-secret", "AUTH |alice|alice-secret", "METADATA"),
            List.of("HANDSHAKE PLAIN", "AUTH |alice|alice-secret", "HANDSHAKE PLAIN", "METADATA"),
            List.of("HANDSHAKE SCRAM-SHA-256", "AUTH n,,n=carol,r=abc"),
            List.of("HANDSHAKE SCRAM-SHA-256", "AUTH n,,n=nobody,r=abc"),
            List.of("HANDSHAKE SCRAM-SHA-256", "AUTH y,,n=carol,r=abc"),
            List.of("HANDSHAKE SCRAM-SHA-256", "AUTH p=tls-unique,,n=carol,r=abc"),
            List.of("HANDSHAKE SCRAM-SHA-256", "AUTH n,a=zed,n=carol,r=abc"),
            List.of("HANDSHAKE SCRAM-SHA-256", "AUTH garbage"));

    @Test
    void loginsAreAnsweredAsByTheReference(@TempDir Path folder) throws Exception {
        int theirs = NodeProcess.freePort();
        int ours = NodeProcess.freePort();
        List<String> settings = List.of(
                "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL:SASL_PLAINTEXT",
                "inter.broker.listener.name=PLAINTEXT",
                "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256",
                "listener.name.sasl.plain.sasl.jaas.config=" + PLAIN + "user_alice=\"alice-secret\";",
                "listener.name.sasl.scram-sha-256.sasl.jaas.config=" + SCRAM);
        Path ofReference = Files.createDirectory(folder.resolve("reference"));
        try (ReferenceNode reference = ReferenceNode.start(ofReference, settings, "SASL://127.0.0.1:" + theirs)) {
            List<String> own = new ArrayList<>(settings);
            int plaintext = NodeProcess.freePort();
            own.add("listeners=PLAINTEXT://127.0.0.1:" + plaintext + ",SASL://127.0.0.1:" + ours);
            try (NodeProcess node = NodeProcess.start(folder.resolve("moldau"), own.toArray(String[]::new))) {
                for (String bootstrap : List.of(reference.bootstrap(), "127.0.0.1:" + plaintext)) {
                    try (var admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
                        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                                        "carol",
                                        new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096),
                                        "carol-secret")))
                                .all()
                                .get();
                    }
                }
                Map<String, String> expected = new LinkedHashMap<>();
                Map<String, String> answered = new LinkedHashMap<>();
                for (List<String> talk : TALKS) {
                    expected.put(String.join(", ", talk), talk(theirs, talk));
                    answered.put(String.join(", ", talk), talk(ours, talk));
                }
                var different = new TreeSet<String>();
                expected.forEach((talk, answer) -> {
                    if (!answer.equals(answered.get(talk))) {
                        different.add(talk);
                    }
                });
                assertThat(different)
                        .as("Apache Kafka: %s%nMoldau: %s%n%s", expected, answered, node.output())
                        .isEqualTo(new TreeSet<>(DIFFERENT.keySet()));
            }
        }
    }

    private static String talk(int port, List<String> talk) throws IOException {
        List<String> answers = new ArrayList<>();
        try (var socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout(10_000);
            for (String line : talk) {
                answers.add(say(socket, line));
            }
        } catch (EOFException | SocketException e) {
            answers.add(CLOSED);
        }
        return String.join("; ", answers);
    }

    private static String say(Socket socket, String line) throws IOException {
        String[] words = line.split(" ", 2);
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        switch (words[0]) {
            case "METADATA" -> {
                header(out, 3, 1);
                out.writeInt(0);
            }
            case "VERSIONS" -> header(out, 18, 0);
            case "HANDSHAKE" -> {
                header(out, 17, 1);
                text(out, words[1]);
            }
            default -> {
                header(out, 36, 1);
                byte[] message = words[1].replace('|', '\0').getBytes(StandardCharsets.UTF_8);
                out.writeInt(message.length);
                out.write(message);
            }
        }
        var toNode = new DataOutputStream(socket.getOutputStream());
        toNode.writeInt(bytes.size());
        bytes.writeTo(toNode);
        var in = new DataInputStream(socket.getInputStream());
        byte[] answer = new byte[in.readInt()];
        in.readFully(answer);
        return read(words[0], new DataInputStream(new ByteArrayInputStream(answer)));
    }

    private static void header(DataOutputStream out, int api, int version) throws IOException {
        out.writeShort(api);
        out.writeShort(version);
        out.writeInt(1);
        text(out, "parity");
    }

    private static void text(DataOutputStream out, String text) throws IOException {
        out.writeShort(text.length());
        out.writeBytes(text);
    }

    /// What does not depend on chance.
    private static String read(String request, DataInputStream answer) throws IOException {
        answer.readInt();
        if (request.equals("METADATA")) {
            return "answered";
        }
        String code = "code " + answer.readShort();
        if (!request.equals("AUTH")) {
            return code;
        }
        int length = answer.readShort();
        String message = new String(answer.readNBytes(Math.max(0, length)), StandardCharsets.UTF_8);
        return code + (message.isEmpty() ? "" : " with a message") + (answer.readInt() > 0 ? " and bytes" : "");
    }
}
