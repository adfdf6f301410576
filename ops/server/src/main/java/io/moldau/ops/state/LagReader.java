package io.moldau.ops.state;

import io.moldau.broker.NodeView;
import io.moldau.broker.coordinator.group.GroupCensus;
import io.moldau.broker.replica.HostedPartition;
import io.moldau.broker.replica.Partition;
import io.moldau.common.ApiException;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.LogSlice;
import io.moldau.log.ReadOutcome;
import io.moldau.log.storage.StorageException;
import io.moldau.ops.state.GroupLags.Group;
import io.moldau.ops.state.GroupLags.Lag;
import io.moldau.wire.protocol.MalformedMessageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads how far groups are behind.
///
/// The end of a partition is its leader's high watermark. A follower's is behind it, so where this node does not lead
/// the leader is asked; only if it does not answer, a replica here says up to where records were committed for sure.
/// The [Backlog] and the age of the oldest unread record are read from the log, once for each position a group stands
/// at. For one thread at a time.
final class LagReader {

    private static final Logger LOG = LoggerFactory.getLogger(LagReader.class);

    /// Look-ups in logs for one report. Those that are left over have their turn in the next.
    private static final int MOST_LOOKUPS = 5_000;

    /// Look-ups at leaders for one report: one after the other.
    private static final int MOST_ASKED = 100;

    /// Bytes that one report reads to scan transactional batches.
    private static final int MOST_SCANNED_BYTES = 16 << 20;

    /// Waits of one report for downloads from tiered storage.
    private static final int MOST_WAITS = 4;

    private static final long UNKNOWN = -1;

    /// Where a group stands in a log.
    private record Place(Uuid topicId, TopicPartition partition, long offset) {}

    /// A group's position in a partition that has offsets behind it.
    ///
    /// @param replica null if the log here does not reach that far
    private record Behind(Place place, @Nullable Partition replica, long end) {}

    /// What lies behind a place.
    ///
    /// @param skipped offsets that are no lag
    /// @param timestamp of the oldest unread record, -1 if there is none or it is not known
    /// @param validUpTo the highest log end for which this holds
    private record Unread(long skipped, long timestamp, long validUpTo) {}

    private static final Unread NOT_READ = new Unread(0, UNKNOWN, UNKNOWN);

    private final NodeView.Broker broker;
    private final LeaderReads leaders;

    private Map<Place, Unread> known = new HashMap<>();

    LagReader(NodeView.Broker broker, LeaderReads leaders) {
        this.broker = broker;
        this.leaders = leaders;
    }

    /// What one report may still read.
    private static final class Budget {
        int lookups = MOST_LOOKUPS;
        int asked = MOST_ASKED;
        long bytes = MOST_SCANNED_BYTES;

        int waits = MOST_WAITS;

        boolean mayWait() {
            return waits-- > 0;
        }

        boolean take(boolean local) {
            return (local ? lookups-- : asked--) > 0;
        }
    }

    /// How far the groups of a census are behind.
    ///
    /// @param atMs when the look began, by the wall clock; ages are as of then
    List<Group> groups(long atMs, GroupCensus census) {
        Map<TopicPartition, Long> ends = ends(census);
        Map<GroupCensus.Offset, Behind> behind = new LinkedHashMap<>();
        for (GroupCensus.Group group : census.groups()) {
            for (GroupCensus.Offset offset : group.offsets()) {
                long end = ends.getOrDefault(name(offset), UNKNOWN);
                if (end > offset.offset()) {
                    behind.put(offset, behind(offset, end));
                }
            }
        }
        known = read(behind.values());
        List<Group> groups = new ArrayList<>(census.groups().size());
        for (GroupCensus.Group group : census.groups()) {
            List<Lag> lags = group.offsets().stream()
                    .map(offset -> lag(offset, ends.getOrDefault(name(offset), UNKNOWN), behind.get(offset), atMs))
                    .toList();
            groups.add(new Group(group.groupId(), group.state(), group.protocolType(), group.members(), lags));
        }
        return List.copyOf(groups);
    }

    private static TopicPartition name(GroupCensus.Offset offset) {
        return new TopicPartition(offset.topic(), offset.partition());
    }

    private @Nullable Partition replica(TopicPartition name) {
        return broker.partitions().get(name) instanceof HostedPartition.Online(Partition it) ? it : null;
    }

    private Map<TopicPartition, Long> ends(GroupCensus census) {
        Map<TopicPartition, Long> ends = new HashMap<>();
        Set<TopicPartition> elsewhere = new HashSet<>();
        for (GroupCensus.Group group : census.groups()) {
            for (GroupCensus.Offset offset : group.offsets()) {
                TopicPartition name = name(offset);
                Partition replica = replica(name);
                if (replica != null) {
                    ends.put(name, replica.highWatermark());
                }
                if (replica == null || !replica.isLeader()) {
                    elsewhere.add(name);
                }
            }
        }
        if (!elsewhere.isEmpty()) {
            leaders.ends(elsewhere).forEach((name, end) -> ends.merge(name, end, Math::max));
        }
        return ends;
    }

    private Behind behind(GroupCensus.Offset offset, long end) {
        TopicPartition name = name(offset);
        Partition replica = replica(name);
        if (replica == null) {
            return new Behind(new Place(leaders.topicId(name.topic()), name, offset.offset()), null, end);
        }
        // What retention has taken cannot be read any more: the oldest unread record is then the first that is left.
        long from = Math.max(offset.offset(), replica.logStartOffset());
        boolean isHere =
                from < replica.log().view().logEndOffset() && !replica.tier().isRemote(from);
        return new Behind(new Place(replica.topicId(), name, from), isHere ? replica : null, end);
    }

    /// Positions that have not moved since the last report come first: their result lasts, so that busy groups cannot
    /// use up every report's budget.
    private Map<Place, Unread> read(Collection<Behind> all) {
        var budget = new Budget();
        Map<Place, Unread> read = new HashMap<>();
        for (boolean unmoved : new boolean[] {true, false}) {
            for (Behind behind : all) {
                Unread before = known.get(behind.place());
                if ((before != null) == unmoved && !read.containsKey(behind.place())) {
                    Unread now = before != null && behind.end() <= before.validUpTo() ? before : read(behind, budget);
                    read.put(behind.place(), now.equals(NOT_READ) && before != null ? before : now);
                }
            }
        }
        return read;
    }

    private Unread read(Behind behind, Budget budget) {
        long from = behind.place().offset();
        if (from >= behind.end() || !budget.take(behind.replica() != null)) {
            return NOT_READ;
        }
        try {
            LeaderReads.First first = first(behind, from, budget);
            if (first == null) {
                return NOT_READ;
            }
            if (!first.transactional()) {
                return new Unread(0, first.timestamp(), first.timestamp() < 0 ? UNKNOWN : Long.MAX_VALUE);
            }
            return budget.bytes > 0 ? scan(behind, first, budget) : NOT_READ;
        } catch (StorageException | ApiException | MalformedMessageException | IOException e) {
            // Whoever serves the partition finds the same and takes it offline.
            LOG.debug(
                    "lag cannot be read partition={} offset={}", behind.place().partition(), from, e);
            return NOT_READ;
        }
    }

    private Unread scan(Behind behind, LeaderReads.First first, Budget budget) throws IOException {
        var backlog = new Backlog(behind.place().offset());
        while (!backlog.isFinished() && backlog.next() < behind.end()) {
            if (!addBatches(behind, backlog, budget)) {
                return NOT_READ;
            }
        }
        long validUpTo = backlog.isFinished() ? Long.MAX_VALUE : behind.end();
        long oldest = backlog.firstUnread();
        if (oldest >= behind.end()) {
            return new Unread(backlog.skipped(), UNKNOWN, validUpTo);
        }
        LeaderReads.First unread = oldest == behind.place().offset() ? first : first(behind, oldest, budget);
        return unread == null ? NOT_READ : new Unread(backlog.skipped(), unread.timestamp(), validUpTo);
    }

    /// @return false if the log cannot be read there now
    private boolean addBatches(Behind behind, Backlog backlog, Budget budget) throws IOException {
        int maxBytes = Backlog.WINDOW_BYTES - backlog.bytes();
        Partition replica = behind.replica();
        if (replica == null || backlog.next() >= replica.log().view().logEndOffset()) {
            return leaders.lend(behind.place().partition(), backlog.next(), maxBytes, budget::mayWait, batches -> {
                budget.bytes -= batches.remaining();
                backlog.add(batches, behind.end());
            });
        }
        if (!(replica.log().read(backlog.next(), maxBytes, behind.end(), false)
                instanceof ReadOutcome.Slice(LogSlice slice))) {
            return false;
        }
        try {
            var batches = ByteBuffer.allocate(slice.sizeInBytes());
            slice.read(batches);
            budget.bytes -= slice.sizeInBytes();
            backlog.add(batches.flip(), behind.end());
            return true;
        } finally {
            slice.release();
        }
    }

    private LeaderReads.@Nullable First first(Behind behind, long offset, Budget budget) throws IOException {
        Partition replica = behind.replica();
        if (replica == null || offset >= replica.log().view().logEndOffset()) {
            return leaders.first(behind.place().partition(), offset, budget::mayWait);
        }
        if (!(replica.log().read(offset, 1, behind.end(), true) instanceof ReadOutcome.Slice(LogSlice slice))) {
            return null;
        }
        try {
            return slice.sizeInBytes() == 0
                    ? null
                    : new LeaderReads.First(
                            replica.log().timestampAt(offset, behind.end()),
                            Backlog.isTransactional(slice.headerAt(0)));
        } finally {
            slice.release();
        }
    }

    private Lag lag(GroupCensus.Offset offset, long end, @Nullable Behind behind, long atMs) {
        long records = end < 0 ? UNKNOWN : 0;
        double seconds = (double) records;
        if (behind != null) {
            Unread unread = known.getOrDefault(behind.place(), NOT_READ);
            records = Math.max(0, end - offset.offset() - unread.skipped());
            if (behind.place().offset() + unread.skipped() < end) {
                seconds = unread.timestamp() < 0 ? UNKNOWN : Math.max(0, atMs - unread.timestamp()) / 1e3;
            }
        }
        return new Lag(
                offset.topic(), offset.partition(), offset.offset(), offset.committedMs(), end, records, seconds);
    }
}
