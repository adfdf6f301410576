package io.moldau.ops.parity.protocol;

import static org.apache.kafka.common.protocol.ApiKeys.API_VERSIONS;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.parity.Cluster;
import io.moldau.ops.parity.Observations;
import io.moldau.ops.parity.Script;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;

/// Sends every version of every API that a cluster advertises, at a broker and at the controller.
public final class ProtocolScript implements Script {

    private static final List<Consumer<Round>> AT_BROKER = List.of(
            RecordStories::produce,
            RecordStories::fetch,
            RecordStories::offsets,
            RecordStories::deletion,
            TopicStories::metadata,
            TopicStories::pages,
            TopicStories::logDirs,
            GroupStories::coordinators,
            GroupStories::classic,
            GroupStories::offsets,
            GroupStories::consumer,
            TransactionStories::transaction,
            TransactionStories::markers,
            ShareStories::group,
            ShareStories::state,
            StreamsStories::group,
            SecurityStories::tokens,
            SecurityStories::logins,
            ConfigStories::resources,
            ConfigStories::telemetry);

    private static final List<Consumer<Round>> AT_BOTH = List.of(
            TopicStories::lifecycle,
            TopicStories::leaders,
            ConfigStories::topics,
            ConfigStories::brokers,
            ConfigStories::loggers,
            ConfigStories::quotas,
            SecurityStories::acls,
            SecurityStories::scram,
            SecurityStories::withoutLogin,
            ClusterStories::apiVersions,
            ClusterStories::description,
            ClusterStories::membership,
            ClusterStories::features);

    @Override
    public String name() {
        return "protocol";
    }

    @Override
    public void run(Cluster cluster, Observations seen) {
        var coverage = new Coverage();
        int rounds = 0;
        try (var peers = new Peers(cluster)) {
            for (Consumer<Round> story :
                    Stream.concat(AT_BROKER.stream(), AT_BOTH.stream()).toList()) {
                for (Listener listener :
                        AT_BOTH.contains(story) ? List.of(Listener.values()) : List.of(Listener.BROKER)) {
                    Round round;
                    int number = 0;
                    do {
                        round = new Round(peers, seen, coverage, listener, number++, "raw-n%03d".formatted(rounds++));
                        story.accept(round);
                    } while (round.hasLowerVersions());
                }
            }
            assertThat(Stream.of(Listener.values()).flatMap(listener -> gaps(peers, coverage, listener)))
                    .as("advertised but not exercised")
                    .isEmpty();
        }
    }

    private static Stream<String> gaps(Peers peers, Coverage coverage, Listener listener) {
        Answer advertised = peers.ask(peers.at(listener), API_VERSIONS, 0, "{}", Answer::isSuccess);
        return advertised
                .json()
                .get("apiKeys")
                .valueStream()
                .flatMap(range -> coverage
                        .gaps(
                                listener,
                                ApiKeys.forId(range.get("apiKey").asInt()),
                                range.get("minVersion").asInt(),
                                range.get("maxVersion").asInt())
                        .stream());
    }
}
