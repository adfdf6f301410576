package io.moldau.ops.cli;

import com.google.protobuf.MessageLite;
import io.moldau.common.MoldauVersion;
import io.moldau.common.time.Time;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.record.FormatLevels;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;

/// Sends operators' requests to any node that responds, and retries while nodes restart or the controller
/// changes. Owned by the command's thread.
final class OperatorClient implements AutoCloseable {

    /// Longer than a node takes to report that it found no active controller.
    private static final long ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(8);

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Properties properties;
    private final AdminCalls calls;
    private final Function<MessageLite, Collection<Node>> discovery;
    private final Time time;
    private final Deque<Node> nodes = new ArrayDeque<>();
    private @Nullable OperatorConnection connection;

    /// @param discovery the nodes that serve a request; fails with a remedy if the cluster does not
    OperatorClient(
            Properties properties, AdminCalls calls, Function<MessageLite, Collection<Node>> discovery, Time time) {
        this.properties = properties;
        this.calls = calls;
        this.discovery = discovery;
        this.time = time;
    }

    <Q extends MessageLite, R extends MessageLite> R call(NodeCall<Q, R> call, Q request) {
        String what = "the request " + call.name();
        if (nodes.isEmpty()) {
            // The nodes that the operator named have just responded, so they come first.
            List<String> named = List.of(calls.asked().split(" *, *", -1));
            discovery.apply(request).stream()
                    .sorted(Comparator.comparing(node -> !named.contains(node.host() + ":" + node.port())))
                    .forEach(nodes::addLast);
        }
        long deadline = time.nanoseconds() + TimeUnit.MILLISECONDS.toNanos(calls.timeoutMs());
        while (true) {
            String failure;
            try {
                long until = time.nanoseconds() + ATTEMPT_NANOS;
                return call.parseResponse(connected(until).call(call.key(), request.toByteArray(), until));
            } catch (IOException | RetriableException e) {
                failure = e.getMessage();
            } catch (UnsupportedVersionException e) {
                throw new ToolException(
                        "The cluster does not support " + what + ": " + e.getMessage(),
                        "'moldau upgrade status' shows the level of the cluster and of each node.");
            } catch (KafkaException e) {
                throw calls.explained(what, e);
            }
            close();
            if (!nodes.isEmpty()) {
                nodes.addLast(nodes.removeFirst());
            }
            if (time.nanoseconds() - deadline >= 0) {
                throw calls.explained(what, new TimeoutException(failure));
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /// Whether a node whose release supports up to this level knows the request.
    static boolean isKnown(int supportedLevel, MessageLite request) {
        return supportedLevel >= MoldauVersion.LATEST.level()
                || (supportedLevel >= MoldauVersion.LEVEL_2.level()
                        && supportedLevel
                                >= FormatLevels.CURRENT.needed(request).level());
    }

    private OperatorConnection connected(long deadlineNanos) throws IOException {
        OperatorConnection open = connection;
        if (open == null) {
            Node node = nodes.peekFirst();
            if (node == null) {
                throw new IOException("the cluster lists no node");
            }
            open = new OperatorConnection(new AdminClientConfig(properties), time);
            connection = open;
            open.connect(new InetSocketAddress(node.host(), node.port()), deadlineNanos);
        }
        return open;
    }

    @Override
    public void close() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }
}
