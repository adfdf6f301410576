package io.moldau.broker.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.TestNode;
import io.moldau.broker.net.NetworkState;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.testing.Await;
import io.moldau.wire.message.CreateTopicsRequestData;
import io.moldau.wire.message.CreateTopicsRequestData.CreatableTopic;
import io.moldau.wire.message.CreateTopicsRequestData.CreatableTopicConfig;
import io.moldau.wire.message.FindCoordinatorRequestData;
import io.moldau.wire.protocol.ApiKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// A whole node whose log is read while it runs: what fails inside fails the test that caused it.
///
/// It has the topics `here` and `there`, of which `there` is compacted and has a codec of its own, so that every record
/// that comes to it is looked at; and the topics that keep groups and transactions.
final class WatchedNode implements AutoCloseable {

    /// What a failure of our own looks like in the log; a refusal of what a peer said has neither.
    private static final Pattern FAILURE =
            Pattern.compile("(?m)^.*( ERROR |^\\tat |^[a-z.]+\\.[A-Z]\\w+(Exception|Error)\\b|\\[LEAK).*$");

    private static final PrintStream REAL = System.err;

    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    private final TestNode node;

    /// Each fails one test. All of them fail the class, when the node stops.
    private int knownFaults;

    /// @param settings keys and values; the listener PLAINTEXT must be there, and its clients may do everything
    private WatchedNode(Path directory, String... settings) throws InterruptedException {
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        try {
            node = TestNode.start(directory, settings);
        } catch (RuntimeException | InterruptedException e) {
            System.setErr(REAL);
            REAL.print(log.toString(StandardCharsets.UTF_8));
            throw e;
        }
    }

    static WatchedNode start(Path directory, String... settings) throws Exception {
        var started = new WatchedNode(directory, settings);
        started.createTopics();
        assertThat(started.topicIds()).as("topics that are there and not").hasSize(4);
        return started;
    }

    /// Those that are not there.
    void createTopics() throws IOException {
        short version = 7;
        var here = new CreatableTopic().setName("here").setNumPartitions(2).setReplicationFactor((short) 1);
        var there = new CreatableTopic()
                .setName("there")
                .setNumPartitions(2)
                .setReplicationFactor((short) 1)
                .setConfigs(List.of(
                        new CreatableTopicConfig().setName("cleanup.policy").setValue("compact"),
                        new CreatableTopicConfig().setName("compression.type").setValue("lz4")));
        try (var client = connect("PLAINTEXT", 1)) {
            client.send(Requests.request(
                    ApiKey.CREATE_TOPICS,
                    version,
                    1,
                    new CreateTopicsRequestData()
                            .setTopics(List.of(here, there))
                            .setTimeoutMs(10_000)));
            assertThat(client.receive()).isNotNull();
            // These make the topics that keep groups and transactions.
            for (byte type = 0; type < 2; type++) {
                var find = new FindCoordinatorRequestData().setKey("group").setKeyType(type);
                client.send(Requests.request(ApiKey.FIND_COORDINATOR, (short) 1, 1, find));
                assertThat(client.receive()).isNotNull();
            }
        }
    }

    /// @param address the last byte of the address it comes from: wrong passwords count by address
    RawClient connect(String listener, int address) throws IOException {
        return RawClient.connect(node.address(listener), address);
    }

    String address(String listener) {
        return node.address(listener);
    }

    MetadataImage image() {
        return node.node().view().image().get();
    }

    /// Those of the topics that clients made, and two that nobody has.
    List<Uuid> topicIds() {
        var ids = new ArrayList<>(image().topics().topics().stream()
                .filter(topic -> !topic.name().startsWith("__"))
                .map(TopicImage::id)
                .toList());
        ids.add(new Uuid(0, 0));
        ids.add(new Uuid(5, 5));
        return List.copyOf(ids);
    }

    TestNode node() {
        return node;
    }

    void assertNothingFailed(String after) {
        var faults = node.faults();
        int known = knownFaults;
        knownFaults = faults.size();
        assertThat(faults.subList(known, faults.size())).as(after).isEmpty();
        String said = log.toString(StandardCharsets.UTF_8);
        log.reset();
        var failure = FAILURE.matcher(said);
        if (failure.find()) {
            throw new AssertionError("the node's log after " + after + "\n"
                    + said.substring(
                            Math.max(0, failure.start() - 500), Math.min(said.length(), failure.end() + 4000)));
        }
    }

    /// The node lets go of a connection some moments after its client has.
    void assertNothingIsLeft(String after) throws InterruptedException {
        var network = node.node().view().network();
        Await.until(
                "the node to release its buffers after " + after,
                Duration.ofSeconds(10),
                Duration.ofMillis(5),
                () -> {
                    NetworkState state = network.get();
                    return state.requestBytes() == 0 && state.unsentBytes() == 0;
                },
                () -> String.valueOf(network.get()));
    }

    @Override
    public void close() {
        try {
            node.close();
        } finally {
            System.setErr(REAL);
        }
        assertNothingFailed("the end");
    }
}
