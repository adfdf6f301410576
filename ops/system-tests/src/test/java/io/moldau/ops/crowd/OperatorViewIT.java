package io.moldau.ops.crowd;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.cli.Tool;
import io.moldau.ops.node.NodeProcess;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What an operator sees of a default node whose clients misbehave. A process of its own, because the JDK's HTTP server
/// reads its limits once for each JVM.
@RunsIn({Part.CI, Part.LIMITS})
class OperatorViewIT {

    private static final int ADMIN_PORT = NodeProcess.freePort();

    @TempDir
    private static Path folder;

    private static NodeProcess node;

    @BeforeAll
    static void start() {
        node = NodeProcess.start(
                Map.of("MOLDAU_JVM_OPTS", "-XX:TieredStopAtLevel=1 -Xlog:class+load:file=" + folder.resolve("classes")),
                folder.resolve("data"),
                "offsets.topic.num.partitions=1",
                "admin.listener=http://127.0.0.1:" + ADMIN_PORT);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String live(Socket socket) throws IOException {
        socket.setSoTimeout(20_000);
        socket.getOutputStream()
                .write("GET /live HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        return new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
    }

    @Test
    void idleConnectionsDoNotShutOutLive() throws IOException {
        var idle = new ArrayList<Socket>();
        try {
            for (int i = 0; i < 300; i++) {
                idle.add(new Socket(InetAddress.getLoopbackAddress(), ADMIN_PORT));
                assertThat(live(idle.getLast())).as("connection %d", i).isEqualTo("HTTP/1.1 200");
            }
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    @Test
    void noParserOfTokensOrJsonIsLoaded() throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), ADMIN_PORT)) {
            live(socket);
        }
        assertThat(Files.readAllLines(folder.resolve("classes")))
                .anyMatch(line -> line.contains("AdminServer"))
                .noneMatch(line -> line.contains("com.nimbusds") || line.contains("com.fasterxml"));
    }

    @Test
    void aGroupsNameCannotControlTheTerminal() throws Exception {
        String group = "g\u001b]0;x\u0007\u001b[2J\u009b\nforged";
        try (var admin = Admin.create(Map.of("bootstrap.servers", node.bootstrap()))) {
            admin.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();
            admin.alterConsumerGroupOffsets(group, Map.of(new TopicPartition("t", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
        }
        for (List<String> command : List.of(
                List.of("groups", "list"),
                List.of("groups", "list", "--json"),
                List.of("groups", "describe", group),
                List.of("groups", "describe", group + "2"),
                List.of("explain", "group", group),
                List.of("groups", "delete", group))) {
            var words = new ArrayList<>(command);
            words.addAll(List.of("-b", node.bootstrap()));
            var output = new StringWriter();
            Tool.run(
                    InputStream.nullInputStream(),
                    new PrintWriter(output),
                    new PrintWriter(output),
                    words.toArray(String[]::new));

            assertThat(output.toString())
                    .as(command.get(0) + " " + command.get(1))
                    .contains("\\u001b[2J\\u009b\\nforged")
                    .doesNotContain("\u001b", "\u0007", "\u009b", "\nforged");
        }
    }
}
