package io.moldau.broker.coordinator.share;

import io.moldau.broker.coordinator.runtime.Gather;
import io.moldau.broker.coordinator.runtime.Reply;
import io.moldau.broker.coordinator.share.CoordinatedShareState.Services;
import io.moldau.broker.coordinator.share.ShareStateApi.Row;
import io.moldau.common.ApiError;
import io.moldau.common.Errors;
import io.moldau.common.time.Deadline;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.protocol.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The open requests of one API to share coordinators, each partition on its way by itself.
///
/// For each broker and group one request is under way; what is asked meanwhile goes together in the next. A
/// coordinator that moves, loads or is not there is asked again, for a while. Guarded by its own monitor;
/// requests are sent, and answers given, outside it. Holds nothing but open questions, each of which belongs to
/// a caller and ends in time.
final class ShareStateQuestions<Q extends Message, P, R extends Message, A> implements AutoCloseable {

    /// Partitions in one request: enough to share a round trip, too few to fill a frame.
    private static final int MOST_ROWS = 1_000;

    private static final long FIRST_PAUSE_MS = 10;
    private static final long LONGEST_PAUSE_MS = 1_000;

    private final class Asked {
        private final SharePartitionKey key;
        private final P data;
        private final Deadline until;
        private final Reply<Row<A>> reply;
        private long pauseMs = FIRST_PAUSE_MS;

        Asked(SharePartitionKey key, P data, Deadline until, Reply<Row<A>> reply) {
            open.incrementAndGet();
            this.key = key;
            this.data = data;
            this.until = until;
            this.reply = reply;
        }

        void answer(A result) {
            open.decrementAndGet();
            reply.complete(new Row<>(key.topicId(), key.partition(), result));
        }

        void refuse(ApiError error) {
            answer(api.result(key.partition(), error));
        }
    }

    private record Target(int brokerId, String groupId) {}

    private final class Link {
        private final Target target;
        private final Map<SharePartitionKey, ArrayDeque<Asked>> waiting = new LinkedHashMap<>();
        private boolean busy;

        Link(Target target) {
            this.target = target;
        }
    }

    private final ShareStateApi<Q, P, R, A> api;
    private final Services services;
    private final AtomicInteger open = new AtomicInteger();
    private final Map<Target, Link> links = new HashMap<>();
    private boolean closed;

    ShareStateQuestions(ShareStateApi<Q, P, R, A> api, Services services) {
        this.api = api;
        this.services = services;
    }

    /// @return never fails
    CompletableFuture<R> ask(Q request) {
        var answer = new CompletableFuture<R>();
        String group = api.group(request);
        var until = Deadline.afterMillis(services.time().nanoseconds(), services.patienceMs());
        Gather.<Row<P>, Row<A>>all(
                api.questions(request),
                (row, reply) -> route(
                        new Asked(
                                new SharePartitionKey(group, row.topicId(), row.partition()), row.data(), until, reply),
                        true),
                rows -> answer.complete(api.answer(rows)));
        return answer;
    }

    /// To the coordinator, if there is one.
    ///
    /// @param mayCreate whether the topic is created where there is none
    private void route(Asked asked, boolean mayCreate) {
        var topic = services.image().get().topics().topic(ShareStateTopic.NAME);
        if (topic == null || topic.partitions().isEmpty()) {
            if (mayCreate) {
                services.createTopic()
                        .apply(asked.until.nanos())
                        .whenComplete((created, failure) -> route(asked, false));
            } else {
                later(asked, unavailable(asked.key, "the topic " + ShareStateTopic.NAME + " cannot be created"));
            }
            return;
        }
        int index = asked.key.statePartition(topic.partitions().size());
        var partition = topic.partition(index);
        int leader = partition == null ? PartitionRegistration.NO_LEADER : partition.leader();
        if (leader == PartitionRegistration.NO_LEADER) {
            later(asked, unavailable(asked.key, ShareStateTopic.NAME + "-" + index + " has no leader"));
            return;
        }
        Link link;
        synchronized (this) {
            link = links.computeIfAbsent(new Target(leader, asked.key.groupId()), Link::new);
            link.waiting.computeIfAbsent(asked.key, _ -> new ArrayDeque<>(1)).addLast(asked);
        }
        send(link);
    }

    private static ApiError unavailable(SharePartitionKey key, String why) {
        return new ApiError(
                Errors.COORDINATOR_NOT_AVAILABLE, "The share coordinator of " + key + " is not available: " + why);
    }

    /// A loop, because this node's own coordinator may respond at once, and a client decides how much waits.
    private void send(Link link) {
        boolean completed;
        do {
            completed = sendNext(link);
        } while (completed);
    }

    /// @return whether a request was sent and has already completed
    private boolean sendNext(Link link) {
        Map<SharePartitionKey, Asked> batch;
        synchronized (this) {
            if (link.busy) {
                return false;
            }
            batch = take(link);
            if (batch.isEmpty()) {
                links.remove(link.target, link);
                return false;
            }
            link.busy = true;
        }
        var rows = new ArrayList<Row<P>>(batch.size());
        batch.forEach((key, asked) -> rows.add(new Row<>(key.topicId(), key.partition(), asked.data)));
        var done = services.brokers()
                .send(
                        link.target.brokerId(),
                        api.key().highestVersion(),
                        api.ask(link.target.groupId(), rows),
                        api.response(),
                        services.tryMs())
                .whenComplete((response, failure) -> {
                    synchronized (this) {
                        link.busy = false;
                    }
                    answer(batch, response, failure);
                });
        if (done.isDone()) {
            return true;
        }
        var _ = done.whenComplete((_, _) -> send(link));
        return false;
    }

    /// A request names a partition once, so that its answer can be told from others.
    private Map<SharePartitionKey, Asked> take(Link link) {
        var batch = new LinkedHashMap<SharePartitionKey, Asked>();
        for (var waiting = link.waiting.values().iterator(); waiting.hasNext() && batch.size() < MOST_ROWS; ) {
            var ofPartition = waiting.next();
            var asked = ofPartition.removeFirst();
            batch.put(asked.key, asked);
            if (ofPartition.isEmpty()) {
                waiting.remove();
            }
        }
        return batch;
    }

    private void answer(Map<SharePartitionKey, Asked> batch, @Nullable R response, @Nullable Throwable failure) {
        var results = new HashMap<SharePartitionKey, A>();
        if (response != null) {
            String group = batch.keySet().iterator().next().groupId();
            for (var row : api.answers(response)) {
                results.put(new SharePartitionKey(group, row.topicId(), row.partition()), row.data());
            }
        }
        for (var asked : batch.values()) {
            A result = results.get(asked.key);
            if (result == null) {
                later(
                        asked,
                        unavailable(
                                asked.key, failure == null ? "its response is incomplete" : "" + failure.getMessage()));
                continue;
            }
            var error = api.error(result);
            switch (error) {
                case NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE ->
                    later(asked, unavailable(asked.key, error.name()));
                case UNKNOWN_TOPIC_OR_PARTITION -> {
                    // What this node knows, the coordinator will have heard of soon.
                    if (isKnown(asked.key)) {
                        later(asked, ApiError.of(error));
                    } else {
                        asked.answer(result);
                    }
                }
                default -> asked.answer(result);
            }
        }
    }

    private boolean isKnown(SharePartitionKey key) {
        return services.image().get().topics().partition(key.topicId(), key.partition()) != null;
    }

    /// @param otherwise what is answered if there is no time left
    private void later(Asked asked, ApiError otherwise) {
        var now = services.time().nanoseconds();
        if (isClosed() || asked.until.hasPassed(now)) {
            asked.refuse(otherwise);
            return;
        }
        var next = Deadline.afterMillis(now, asked.pauseMs).earlier(asked.until);
        asked.pauseMs = Math.min(LONGEST_PAUSE_MS, 2 * asked.pauseMs);
        services.timer().schedule(next, () -> {
            // The executor is closed after this is, and before the timer.
            if (isClosed()) {
                asked.refuse(otherwise);
            } else {
                services.executor().execute(() -> route(asked, true));
            }
        });
    }

    int open() {
        return open.get();
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    @Override
    public synchronized void close() {
        closed = true;
    }
}
