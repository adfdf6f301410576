package io.moldau.ops.admin;

import io.moldau.broker.NodeView;
import io.moldau.broker.replica.HostedPartition;
import io.moldau.broker.replica.Partition;
import io.moldau.common.TopicPartition;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.ops.records.Bytes;
import io.moldau.ops.records.LatestRecords;
import io.moldau.ops.records.LeaderSource;
import io.moldau.ops.records.LocalSource;
import io.moldau.ops.records.RecordPage;
import io.moldau.ops.records.RecordQuery;
import io.moldau.ops.records.RecordSearch;
import io.moldau.ops.records.RecordSource;
import io.moldau.ops.records.SourceException;
import io.moldau.ops.records.TextFilter;
import io.moldau.ops.records.TopicSearch;
import io.moldau.ops.state.LeaderReads;
import io.moldau.ops.state.Leaders;
import io.moldau.ops.state.PartitionUsage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Answers what is in a partition. So many searches at a time; another one waits a little, and is then refused.
final class RecordAnswers {

    private static final int SEARCHES = 2;
    private static final long WAIT_SECONDS = 5;

    private static final int USUAL_RECORDS = 50;
    private static final int MOST_RECORDS = 500;

    private final NodeView node;
    private final LeaderReads leaders;
    private final PartitionUsage usage;
    private final Semaphore searches = new Semaphore(SEARCHES);

    RecordAnswers(NodeView node, LeaderReads leaders, PartitionUsage usage) {
        this.usage = usage;
        this.node = node;
        this.leaders = leaders;
    }

    RecordPage page(TopicImage topic, Parameters asked) {
        asked.only("offset", "time", "newest", "key", "keyHex", "text", "limit");
        int id = asked.numberNamed("partition");
        PartitionRegistration partition = topic.partition(id);
        if (partition == null) {
            throw new Refusal(404, "topic " + topic.name() + " has no partition " + id);
        }
        var name = new TopicPartition(topic.name(), id);
        RecordSource source = source(name, partition);
        if (source == null) {
            throw new Refusal(503, name + " is offline: it has no leader, so it cannot be read");
        }
        RecordQuery query = query(asked);
        return oneOfFew(() -> new RecordSearch(source, query, node.time()).run(name, partition.leader()));
    }

    TopicSearch.Answer find(TopicImage topic, Parameters asked) {
        asked.only("time", "key", "keyHex", "text", "limit");
        RecordQuery query = query(asked);
        if (query.key() == null && query.text() == null) {
            throw new Refusal(400, "give key=TEXT, keyHex=BYTES or text=TEXT");
        }
        Map<Integer, @Nullable RecordSource> sources = new LinkedHashMap<>();
        new TreeSet<>(topic.partitions().keySet())
                .stream()
                        .limit(TopicSearch.MOST_PARTITIONS)
                        .forEach(id -> sources.put(
                                id,
                                source(
                                        new TopicPartition(topic.name(), id),
                                        topic.partitions().get(id))));
        return oneOfFew(() ->
                TopicSearch.run(topic.name(), sources, topic.partitions().size() - sources.size(), query, node.time()));
    }

    LatestRecords.Result latest(TopicImage topic, Parameters asked) {
        asked.only("partition", "key", "keyHex", "text", "limit");
        RecordQuery query = query(asked);
        Long only = asked.number("partition", 0, Integer.MAX_VALUE);
        if (only != null && topic.partition(only.intValue()) == null) {
            throw new Refusal(404, "topic " + topic.name() + " has no partition " + only);
        }
        Set<Integer> ids = only == null ? new TreeSet<>(topic.partitions().keySet()) : Set.of(only.intValue());
        return oneOfFew(() -> {
            Map<TopicPartition, PartitionUsage.Offsets> offsets = usage.offsets(topic);
            List<LatestRecords.Input> inputs = new ArrayList<>();
            List<Integer> offline = new ArrayList<>();
            for (int id : ids) {
                var name = new TopicPartition(topic.name(), id);
                RecordSource source = source(name, topic.partition(id));
                PartitionUsage.Offsets range = offsets.get(name);
                if (source == null || range == null) {
                    offline.add(id);
                } else {
                    inputs.add(new LatestRecords.Input(
                            id, source, new RecordSource.Bounds(range.startOffset(), range.endOffset())));
                }
            }
            return new LatestRecords(query, node.time(), RecordSearch.BOUNDS).run(topic.name(), inputs, offline);
        });
    }

    private static @Nullable TextFilter text(Parameters asked) {
        String text = asked.text("text");
        try {
            return text == null ? null : new TextFilter(text);
        } catch (IllegalArgumentException e) {
            throw new Refusal(400, "the search text is invalid: " + e.getMessage());
        }
    }

    /// Null if nobody leads it.
    private @Nullable RecordSource source(TopicPartition name, @Nullable PartitionRegistration partition) {
        NodeView.Broker broker = node.broker();
        if (broker != null
                && broker.partitions().get(name) instanceof HostedPartition.Online(Partition replica)
                && replica.isLeader()
                // A fetch reaches tiered storage too, and has a timeout.
                && !replica.settings().tier().enabled()) {
            return new LocalSource(replica);
        }
        return partition == null || Leaders.isOffline(node.image().get().cluster(), partition)
                ? null
                : new LeaderSource(leaders, name);
    }

    private static RecordQuery query(Parameters asked) {
        Long offset = asked.number("offset", 0, Long.MAX_VALUE);
        Long timestamp = asked.number("time", 0, Long.MAX_VALUE);
        boolean newest = asked.flag("newest");
        if ((offset == null ? 0 : 1) + (timestamp == null ? 0 : 1) + (newest ? 1 : 0) > 1) {
            throw new Refusal(400, "give only one of offset, time and newest");
        }
        RecordQuery.Start start = newest
                ? new RecordQuery.Start.Newest()
                : timestamp != null
                        ? new RecordQuery.Start.Since(timestamp)
                        : new RecordQuery.Start.At(offset == null ? 0 : offset);
        return new RecordQuery(start, key(asked), text(asked), asked.number("limit", USUAL_RECORDS, 1, MOST_RECORDS));
    }

    private static @Nullable ByteBuffer key(Parameters asked) {
        String text = asked.text("key");
        String hex = asked.text("keyHex");
        if (text != null && hex != null) {
            throw new Refusal(400, "give only one of key and keyHex");
        }
        try {
            return text != null ? Bytes.ofText(text) : hex != null ? Bytes.ofHex(hex) : null;
        } catch (IllegalArgumentException e) {
            throw new Refusal(400, "the key is invalid: " + e.getMessage());
        }
    }

    private <T> T oneOfFew(Supplier<T> search) {
        boolean mine = false;
        try {
            mine = searches.tryAcquire(WAIT_SECONDS, TimeUnit.SECONDS);
            if (!mine) {
                throw new Refusal(503, "too many concurrent searches; a node runs " + SEARCHES + " searches at a time");
            }
            return search.get();
        } catch (SourceException e) {
            throw new Refusal(503, String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            // The server is closing.
            Thread.currentThread().interrupt();
            throw new Refusal(503, "the node is stopping");
        } finally {
            if (mine) {
                searches.release();
            }
        }
    }
}
