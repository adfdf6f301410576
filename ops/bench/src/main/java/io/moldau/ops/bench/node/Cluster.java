package io.moldau.ops.bench.node;

import io.moldau.ops.bench.load.Asker;
import io.moldau.ops.bench.load.BenchFailure;
import io.moldau.ops.bench.load.Clock;
import io.moldau.ops.bench.load.FirstRecords;
import io.moldau.ops.bench.load.Topic;
import io.moldau.ops.bench.load.Wire;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Running nodes that are measured as one, and how clients reach them. Owned by one thread.
public record Cluster(List<BenchNode> nodes, Asker asker, Wire.Dialer dialer, Clock clock) {

    private static final Duration LONGEST_DELETION = Duration.ofSeconds(40);
    private static final Duration BETWEEN_ELECTIONS = Duration.ofSeconds(2);

    /// A broker that creates many more replicas at once on a small machine misses its heartbeats and is fenced.
    private static final int PARTITIONS_AT_ONCE = 120;

    private static final Duration POLL = Duration.ofMillis(100);

    public Cluster {
        nodes = List.copyOf(nodes);
    }

    public static Cluster of(Target target, Clock clock) {
        return new Cluster(List.of(target.node()), target.asker(), target.dialer(), clock);
    }

    /// The sum over all nodes. Empty on another system than Linux.
    public Optional<Usage> usage() {
        return nodes.stream().flatMap(node -> node.usage().stream()).reduce(Usage::plus);
    }

    /// What all nodes have used since an earlier [#usage].
    public Optional<Usage> usageSince(Optional<Usage> before) {
        return before.flatMap(then -> usage().map(now -> now.since(then)));
    }

    /// True on the first call with this key.
    public boolean isFirst(String key) {
        return nodes.getFirst().isFirst(key);
    }

    /// A topic name with this prefix that these nodes have not had.
    public String unusedName(String prefix) {
        int number = 1;
        while (!isFirst("name " + prefix + "." + number)) {
            number++;
        }
        return prefix + "." + number;
    }

    /// Creates the topic, with a replica on every node, unless it exists. Waits until every partition holds
    /// a record, has all replicas in sync and is led by its first replica.
    ///
    /// @throws BenchFailure if a node leads none of its partitions although there are enough of them
    public Topic topic(String name, int partitions, Map<String, String> settings) throws IOException {
        awaitInSync();
        int existing = asker.find(name).map(Topic::partitions).orElse(0);
        while (existing < partitions) {
            int next = Math.min(partitions, existing + PARTITIONS_AT_ONCE);
            if (existing == 0) {
                asker.create(List.of(name), next, nodes.size(), settings);
            } else {
                asker.grow(name, next);
            }
            FirstRecords.write(asker, clock, List.of(name), existing, next);
            awaitInSync();
            existing = next;
        }
        restoreLeaders();
        Topic topic = asker.find(name).orElseThrow(() -> new BenchFailure("topic " + name + " has lost a leader"));
        int leaders = Set.copyOf(topic.leaders()).size();
        if (leaders < Math.min(partitions, nodes.size())) {
            throw new BenchFailure("only " + leaders + " of " + nodes.size() + " nodes lead partitions of " + name);
        }
        return topic;
    }

    void awaitInSync() {
        clock.await(nodes.size() + " brokers in sync", Clock.LONG, () -> {
            nodes.forEach(BenchNode::checkAlive);
            if (asker.isWhole(nodes.size())) {
                return true;
            }
            // The metadata of all partitions is too costly to request every few milliseconds.
            clock.pause(POLL);
            return false;
        });
    }

    /// A broker that was fenced under load has lost its partitions to the others.
    private void restoreLeaders() throws IOException {
        long deadline = clock.nanos() + Clock.LONG.toNanos();
        while (!asker.hasPreferredLeaders()) {
            if (clock.nanos() - deadline > 0) {
                throw new BenchFailure("the preferred replicas did not become leaders again");
            }
            asker.electPreferredLeaders();
            clock.pause(BETWEEN_ELECTIONS);
        }
    }

    /// Deletes topics and waits for their directories to go, so that the deletion does not run during the next
    /// measurement. A broker that keeps the files for long is not waited for.
    public void delete(List<String> topics) throws IOException {
        if (topics.isEmpty()) {
            return;
        }
        asker.delete(topics);
        long deadline = clock.nanos() + LONGEST_DELETION.toNanos();
        while (hasDirectoryOf(topics) && clock.nanos() - deadline < 0) {
            clock.pause(POLL);
        }
    }

    private boolean hasDirectoryOf(List<String> topics) {
        List<String> prefixes = topics.stream().map(topic -> topic + "-").toList();
        return nodes.stream()
                .flatMap(node -> children(node.plan().folder().toFile()))
                .flatMap(Cluster::children)
                .map(File::getName)
                .anyMatch(name -> prefixes.stream().anyMatch(name::startsWith));
    }

    /// Unlike `Files.list`, this tolerates a directory that is being deleted.
    private static Stream<File> children(File directory) {
        File[] files = directory.listFiles();
        return files == null ? Stream.empty() : Stream.of(files);
    }
}
