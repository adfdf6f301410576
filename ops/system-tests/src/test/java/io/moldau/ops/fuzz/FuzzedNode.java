package io.moldau.ops.fuzz;

import io.moldau.ops.client.RawClient;
import io.moldau.ops.node.NodeProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// The node under test, on loopback ports of its own, and the check of its output.
final class FuzzedNode implements AutoCloseable {

    static final String HOST = "127.0.0.1";
    static final InetAddress ADDRESS = InetAddress.ofLiteral(HOST);
    static final int ID = 1;

    /// A refusal of a request logs neither an error nor a stack trace.
    private static final Pattern FAILURE =
            Pattern.compile("(?m)^(\\S+ ERROR |\\tat |Exception in thread|Terminating due)");

    private static final int QUOTED_CHARS = 3000;
    private static final int STOPPED_BY_SIGTERM = 143;

    /// @param sink is held by the test and never responds: the only address that a request may tell the node
    record Ports(int plain, int sasl, int controller, int admin, int sink) {

        static Ports free() {
            Integer first = Integer.getInteger("moldau.fuzz.port");
            Supplier<Integer> next = () -> first == null ? NodeProcess.freePort() : NodeProcess.freePort(first);
            return new Ports(next.get(), next.get(), next.get(), next.get(), next.get());
        }
    }

    private final Ports ports;
    private final List<String> logDirs;
    private final ServerSocket sink;
    private NodeProcess process;
    private int checkedChars;

    FuzzedNode(Path folder, Ports ports, boolean withAuthorizer) throws IOException {
        this.ports = ports;
        this.logDirs =
                List.of(folder.resolve("a").toString(), folder.resolve("b").toString());
        var settings = """
                node.id=%d
                log.dirs=%s
                listeners=PLAINTEXT://%s:%d,SASL://%3$s:%d,CONTROLLER://%3$s:%d
                admin.listener=http://%3$s:%d
                listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
                inter.broker.listener.name=PLAINTEXT
                sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256
                listener.name.sasl.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule \
                required user_alice="secret";
                delegation.token.secret.key=fuzz
                connection.failed.authentication.delay.ms=0
                offsets.topic.num.partitions=2
                transaction.state.log.num.partitions=2
                share.coordinator.state.topic.num.partitions=2
                group.initial.rebalance.delay.ms=0
                group.streams.initial.rebalance.delay.ms=0
                group.consumer.assignment.interval.ms=0
                group.share.assignment.interval.ms=0
                group.streams.assignment.interval.ms=0
                group.min.session.timeout.ms=1
                moldau.streams.topology.descriptions.max.bytes=1000000
                log.cleaner.backoff.ms=200
                log.retention.check.interval.ms=200
                offsets.retention.check.interval.ms=500
                transaction.abort.timed.out.transaction.cleanup.interval.ms=200
                """.formatted(
                ID, String.join(",", logDirs), HOST, ports.plain(), ports.sasl(), ports.controller(), ports.admin());
        if (withAuthorizer) {
            settings += """
                    authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                    super.users=User:ANONYMOUS
                    allow.everyone.if.no.acl.found=true
                    """;
        }
        var file = Files.writeString(Files.createDirectories(folder).resolve("node.properties"), settings);
        this.sink = new ServerSocket(ports.sink(), 50, ADDRESS);
        try {
            this.process = NodeProcess.startWithFile(file);
        } catch (AssertionError e) {
            sink.close();
            throw e;
        }
    }

    Ports ports() {
        return ports;
    }

    List<String> logDirs() {
        return logDirs;
    }

    static RawClient connect(int port) throws IOException {
        return new RawClient(new InetSocketAddress(ADDRESS, port), "quiet");
    }

    /// Fails if the process has ended, or has logged a failure since the last check.
    void check() {
        String said = process.outputAfter(checkedChars);
        checkedChars += said.length();
        var failure = FAILURE.matcher(said);
        if (failure.find()) {
            throw new AssertionError("The node logged a failure:\n" + quote(said, failure.start() - 300));
        }
        if (!process.isAlive()) {
            throw new AssertionError("The node ended:\n" + quote(said, said.length() - QUOTED_CHARS));
        }
    }

    private static String quote(String text, int from) {
        String shortLines = text.substring(Math.max(0, from)).replaceAll("(?m)^(.{400}).*$", "$1...");
        return shortLines.substring(0, Math.min(shortLines.length(), QUOTED_CHARS));
    }

    void restart(boolean byKill) {
        check();
        if (byKill) {
            process.kill();
        } else {
            int status = process.stop();
            String said = process.outputAfter(checkedChars);
            if (status != STOPPED_BY_SIGTERM || FAILURE.matcher(said).find()) {
                throw new AssertionError("The node stopped with status " + status + ":\n" + quote(said, 0));
            }
        }
        process = process.startAgain();
        checkedChars = 0;
        check();
    }

    @Override
    public void close() throws IOException {
        process.close();
        sink.close();
    }
}
