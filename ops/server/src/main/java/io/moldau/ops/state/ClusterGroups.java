package io.moldau.ops.state;

import io.moldau.broker.NodeView;
import io.moldau.broker.coordinator.group.GroupCensus;
import io.moldau.common.TopicPartition;
import io.moldau.common.time.Time;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.ops.report.GroupReport;
import io.moldau.ops.state.GroupCalls.Coordinated;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The groups of the whole cluster with their members and lag: this node's coordinator is looked at, the other brokers
/// are asked. Only when somebody wants to see them. Thread-safe; one look at a time, and none within two seconds of the
/// last.
public final class ClusterGroups {

    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// A group as its coordinator knows it, and how far it is behind.
    ///
    /// @param still for how many seconds, as far as anybody has looked, it has stood where it stands; by partition
    /// @param described false if the coordinator listed it, but did not return its members or offsets
    public record Entry(
            GroupReport.Group group, GroupLags.Group lags, Map<TopicPartition, Long> still, boolean described) {

        public Entry(GroupReport.Group group, GroupLags.Group lags, Map<TopicPartition, Long> still) {
            this(group, lags, still, true);
        }

        /// The same as a report.
        public GroupReport report() {
            Map<TopicPartition, Long> ends = new HashMap<>();
            Map<TopicPartition, Long> unread = new HashMap<>();
            for (GroupLags.Lag lag : lags.lags()) {
                if (lag.isKnown()) {
                    var partition = new TopicPartition(lag.topic(), lag.partition());
                    ends.put(partition, lag.endOffset());
                    unread.put(partition, lag.records());
                }
            }
            return GroupReport.of(group, ends, unread);
        }
    }

    /// All of them, by id.
    ///
    /// @param atMs when the look began; ages are as of then
    /// @param leftOff how many more there are
    /// @param loadingShards of this node's coordinator
    /// @param silent brokers that serve and did not answer
    public record Report(long atMs, List<Entry> groups, int leftOff, int loadingShards, List<Integer> silent) {

        /// Why groups may be missing; empty if none is.
        public String gap() {
            if (!silent.isEmpty()) {
                return "brokers " + silent + " did not list their groups";
            }
            if (loadingShards > 0) {
                return "this node's coordinator is still loading";
            }
            return leftOff > 0 ? "a node shows at most " + GroupCalls.MOST_GROUPS + " groups" : "";
        }

        public @Nullable Entry find(String id) {
            return groups.stream()
                    .filter(entry -> entry.group().id().equals(id))
                    .findFirst()
                    .orElse(null);
        }
    }

    /// Where a group stands, and since when it was seen there.
    private record Stand(long offset, long sinceNanos) {}

    private final NodeView node;
    private final NodeView.Broker broker;
    private final Time time;
    private final BrokerCalls calls;
    private final LagReader reader;

    private @Nullable Report last;
    private long lastNanos;
    private Map<String, Map<TopicPartition, Stand>> stands = new HashMap<>();

    public ClusterGroups(NodeView node, NodeView.Broker broker, BrokerCalls calls) {
        this.node = node;
        this.broker = broker;
        this.time = node.time();
        this.calls = calls;
        this.reader = new LagReader(broker, new LeaderReads(node, calls));
    }

    /// As of now, or of the two seconds before.
    public synchronized Report report() {
        Report fresh = last;
        if (fresh != null && time.nanoseconds() - lastNanos < FRESH_NANOS) {
            return fresh;
        }
        long atMs = time.milliseconds();
        List<Coordinated> all = new ArrayList<>();
        List<Integer> silent = new ArrayList<>();
        for (BrokerRegistration other : node.image().get().cluster().brokers()) {
            if (other.id() == node.config().nodeId() || !other.fenced()) {
                Coordinated one = new GroupCalls(node, broker, calls, other.id()).ask();
                if (one == null) {
                    silent.add(other.id());
                } else {
                    all.add(one);
                }
            }
        }
        Report report = together(atMs, all, silent);
        last = report;
        lastNanos = time.nanoseconds();
        return report;
    }

    private Report together(long atMs, List<Coordinated> all, List<Integer> silent) {
        int total = 0;
        int loading = 0;
        List<GroupCensus.Group> some = new ArrayList<>();
        Map<String, Coordinated> coordinators = new HashMap<>();

        for (Coordinated one : all) {
            total += one.census().groups().size() + one.census().groupsLeftOff();
            loading += one.census().loadingShards();

            one.census().groups().stream()
                    .limit(GroupCalls.MOST_GROUPS - some.size())
                    .forEach(group -> {
                        // While a coordinator moves two brokers may tell of a group.
                        if (coordinators.putIfAbsent(group.groupId(), one) == null) {
                            some.add(group);
                        }
                    });
        }
        List<Entry> entries = new ArrayList<>();
        Map<String, Map<TopicPartition, Stand>> seen = new HashMap<>();
        // All at once: leaders are asked once, and what was read is known the next time.
        List<GroupLags.Group> read = reader.groups(atMs, new GroupCensus(some, 0, 0, 0));
        for (int i = 0; i < some.size(); i++) {
            GroupCensus.Group listed = some.get(i);
            Coordinated one = Objects.requireNonNull(coordinators.get(listed.groupId()));
            GroupLags.Group lags = withShareLags(read.get(i), one.shareLags().getOrDefault(listed.groupId(), Map.of()));
            GroupDescription described = one.described().get(listed.groupId());
            GroupReport.Group group = group(listed, described, one.broker());
            entries.add(new Entry(group, lags, still(group, seen), described != null));
        }
        stands = seen;
        entries.sort(Comparator.comparing(entry -> entry.group().id()));
        return new Report(
                atMs, List.copyOf(entries), Math.max(0, total - entries.size()), loading, List.copyOf(silent));
    }

    private Map<TopicPartition, Long> still(GroupReport.Group group, Map<String, Map<TopicPartition, Stand>> seen) {
        long now = time.nanoseconds();
        Map<TopicPartition, Stand> before = stands.getOrDefault(group.id(), Map.of());
        Map<TopicPartition, Stand> after = new HashMap<>();
        Map<TopicPartition, Long> still = new HashMap<>();
        group.committed().forEach((partition, offset) -> {
            Stand stand = before.get(partition);
            Stand kept = stand != null && stand.offset() == offset ? stand : new Stand(offset, now);
            after.put(partition, kept);
            still.put(partition, TimeUnit.NANOSECONDS.toSeconds(now - kept.sinceNanos()));
        });
        seen.put(group.id(), after);
        return Map.copyOf(still);
    }

    /// A share group may have acknowledged records behind its start offset.
    private static GroupLags.Group withShareLags(GroupLags.Group group, Map<TopicPartition, Long> shareLags) {
        if (shareLags.isEmpty()) {
            return group;
        }
        List<GroupLags.Lag> lags = group.lags().stream()
                .map(lag -> {
                    long records = Math.min(
                            lag.records(),
                            shareLags.getOrDefault(new TopicPartition(lag.topic(), lag.partition()), Long.MAX_VALUE));
                    return new GroupLags.Lag(
                            lag.topic(),
                            lag.partition(),
                            lag.offset(),
                            lag.committedMs(),
                            lag.endOffset(),
                            records,
                            records == 0 ? 0 : lag.seconds());
                })
                .toList();
        return new GroupLags.Group(group.groupId(), group.state(), group.protocolType(), group.members(), lags);
    }

    private static GroupReport.Group group(
            GroupCensus.Group listed, @Nullable GroupDescription described, int coordinator) {
        Map<TopicPartition, Long> committed = new HashMap<>();
        listed.offsets().forEach(it -> committed.put(new TopicPartition(it.topic(), it.partition()), it.offset()));
        return new GroupReport.Group(
                listed.groupId(),
                listed.type(),
                described == null ? listed.state() : described.state(),
                described == null ? "" : described.assignor(),
                coordinator,
                described == null ? List.of() : described.members(),
                committed,
                listed.protocolType(),
                Map.of());
    }
}
