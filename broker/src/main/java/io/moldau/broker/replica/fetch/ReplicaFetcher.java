package io.moldau.broker.replica.fetch;

import io.moldau.broker.metadata.HungUpBrokers;
import io.moldau.broker.peer.ExpiredTag;
import io.moldau.broker.replica.Durability;
import io.moldau.broker.replica.FollowerCallback;
import io.moldau.broker.replica.FollowerOutcome;
import io.moldau.broker.replica.FollowerTerm;
import io.moldau.broker.replica.Mailbox;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PeerActivity;
import io.moldau.broker.replica.fetch.FetcherState.BackOff;
import io.moldau.broker.replica.fetch.FetcherState.Effect;
import io.moldau.broker.replica.fetch.FetcherState.Phase;
import io.moldau.common.ApiException;
import io.moldau.common.Endpoint;
import io.moldau.common.Errors;
import io.moldau.common.Failures;
import io.moldau.common.FaultHandler;
import io.moldau.common.Uuid;
import io.moldau.common.time.Time;
import io.moldau.common.time.Timer;
import io.moldau.log.LogView;
import io.moldau.log.dir.CorruptLogs;
import io.moldau.log.epoch.LeaderEpochHistory;
import io.moldau.metadata.partition.EpochGenerations;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.message.FetchRequestData.FetchPartition;
import io.moldau.wire.message.FetchRequestData.FetchTopic;
import io.moldau.wire.message.FetchRequestData.ForgottenTopic;
import io.moldau.wire.message.FetchRequestData.ReplicaState;
import io.moldau.wire.message.FetchResponseData;
import io.moldau.wire.message.FetchResponseData.FetchableTopicResponse;
import io.moldau.wire.message.FetchResponseData.PartitionData;
import io.moldau.wire.protocol.BufferRecords;
import io.moldau.wire.protocol.HeapRecords;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies partitions from one leader over one connection, in one fetch session (KIP-227).
///
/// Has no thread: it works in a mailbox, on the event loop that brings an answer, on the thread that publishes
/// metadata, or on a background thread after a pause. What [FetcherState] decides for a partition it has carried
/// out by the [Partition]; only cutting a log, which waits for the disk, goes to another thread. A fetch names
/// those partitions only that are elsewhere than the leader was told last. When there is something to tell while a
/// fetch waits at the leader, a second one is sent behind it, which makes the leader answer the first.
final class ReplicaFetcher {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFetcher.class);

    private static final int MOST_IN_FLIGHT = 2;

    private static final long SHORTEST_THROTTLE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /// The throttle may be another by then, or gone.
    private static final long LONGEST_THROTTLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /// How long those that are forced already are held up by others that are not.
    private static final long LONGEST_FORCE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /// What all fetchers of a node share.
    ///
    /// @param brokerEpoch of this node's registration, -1 if it has none
    /// @param background threads that may wait for the disk
    record Services(
            int localId,
            LongSupplier brokerEpoch,
            LeaderEndpoints endpoints,
            HungUpBrokers hungUp,
            PeerActivity activity,
            CorruptLogs corruptLogs,
            FetcherSettings settings,
            Time time,
            Timer timer,
            Executor background,
            FaultHandler faults) {}

    private record Key(Uuid topicId, int partition) {

        // Written out for the reason given in Uuid.
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key it && partition == it.partition && topicId.equals(it.topicId);
        }

        @Override
        public int hashCode() {
            return 31 * topicId.hashCode() + partition;
        }
    }

    /// One partition. Owned by the mailbox.
    private static final class Followed {
        private final Key key;
        private final Partition partition;
        private final FollowerTerm term;

        /// Null until the partition has said where its log ends.
        private @Nullable FetcherState state;

        /// What the leader was told last, and by which request; null if the session does not hold the partition.
        private @Nullable FetcherState told;

        private long toldBy;

        /// Where the log began when the leader was told last.
        private long toldStart;

        /// Whether what the leader has deleted is being deleted here.
        private boolean followingStart;

        /// The greatest log start that arrived during that deletion. The leader sends each only once.
        private long nextStart = -1;

        /// Whether it had everything that is committed when the leader answered last; before that, whether it is in
        /// sync.
        private boolean caughtUp;

        /// Waits for the throttle.
        private boolean heldBack;

        /// Whether its records are known to be of the same history as those of this term's leader.
        private boolean compared;

        /// Decided with each state, since other threads can empty the log at any time.
        private boolean awaitsComparison;

        /// The partition's, 0 if it has had no unclean election.
        private int uncleanEpoch;

        /// Of a response that was discarded. The leader sends it again only if the position is repeated.
        private long discardedHighWatermark = -1;

        /// Until it has, the replica cannot tell that it has caught up.
        private boolean hasLeaderHighWatermark;

        /// The end of the records that came from a set-aside log. Those that the leader rejects are not retried.
        private long salvagedUpTo;

        Followed(Key key, Partition partition, FollowerTerm term) {
            this.key = key;
            this.partition = partition;
            this.term = term;
        }

        boolean lacks(long leaderHighWatermark) {
            return leaderHighWatermark > (hasLeaderHighWatermark ? partition.highWatermark() : -1);
        }

        /// Its state if it fetches, else null.
        @Nullable
        FetcherState fetching() {
            return state != null && state.phase() == Phase.FETCHING && !heldBack && !awaitsComparison ? state : null;
        }

        boolean needsComparison() {
            if (compared || state == null) {
                return false;
            }
            // An empty log has no epoch that could show another history, in which it has deleted these offsets.
            int epoch = state.lastFetchedEpoch();
            boolean mayHaveOtherHistory = (uncleanEpoch > 0 && epoch < uncleanEpoch)
                    || (epoch < 0 && term.leaderEpoch() >= EpochGenerations.MIN_SKIP);
            return (mayHaveOtherHistory && state.fetchOffset() > 0 && isEmpty())
                    || EpochGenerations.differ(epoch, term.leaderEpoch());
        }

        private boolean isEmpty() {
            LogView view = partition.log().view();
            return view.logStartOffset() == view.logEndOffset();
        }

        /// Whether it fetches from elsewhere than the leader was told, or its log begins elsewhere.
        boolean isNews() {
            FetcherState now = fetching();
            return now != null && (!now.isSameAs(told) || partition.logStartOffset() != toldStart);
        }
    }

    /// A fetch that has been sent.
    private record Sent(long number, LeaderEndpoint endpoint, boolean full) {}

    private final int leaderId;
    private final Services services;
    private final BackOff backOff;
    private final Mailbox mailbox;
    private final FetcherWakeUp wakeUp;

    // All below is owned by the mailbox.
    /// In the order of a full fetch: a partition that received records moves to the end (KIP-74).
    private final SequencedMap<Key, Followed> followed = new LinkedHashMap<>();

    /// Those in another state than the leader knows, perhaps.
    private final Set<Followed> touched = new LinkedHashSet<>();

    private final Set<Followed> backingOff = new LinkedHashSet<>();

    /// Those that wait for the throttle.
    private final Set<Followed> heldBack = new LinkedHashSet<>();

    private long throttleOpensNanos;

    /// Those that must compare their records with the leader's before they fetch.
    private final Set<Followed> uncompared = new LinkedHashSet<>();

    private @Nullable LogComparisons comparisons;
    private boolean comparing;

    /// In the session, and to be taken out of it.
    private final Set<Key> toForget = new LinkedHashSet<>();

    /// The fetches that have been sent to [#endpoint] and have no response yet.
    private int inFlight;

    private @Nullable Endpoint address;
    private @Nullable LeaderEndpoint endpoint;
    private int sessionId;
    private int sessionEpoch;
    private long toldBrokerEpoch = -1;
    private boolean answered;
    private long requests;
    private int appending;
    /// How many of them are being forced to the disk.
    private int forcing;
    /// Until then nothing is fetched meanwhile.
    private long forcingNanos;
    /// The request after which [#hasOthersToFetch] found none.
    private long noOthersSince = -1;

    private int connectFailures;
    private long connectNanos;
    private boolean closed;

    ReplicaFetcher(int leaderId, Services services) {
        this.leaderId = leaderId;
        this.services = services;
        this.backOff = services.settings().backOff();
        this.mailbox = new Mailbox(services.faults());
        this.wakeUp = new FetcherWakeUp(services.timer(), services.background(), mailbox, this::go);
        this.connectNanos = services.time().nanoseconds();
    }

    // --- from the thread that publishes metadata ---

    /// Where the leader listens; null while that is not known. Whatever is known of the leader is news: a pause
    /// after failures ends.
    void reachAt(@Nullable Endpoint newAddress) {
        mailbox.submit(() -> {
            if (newAddress == null || !newAddress.equals(address)) {
                disconnect();
                address = newAddress;
            }
            connectFailures = 0;
            connectNanos = services.time().nanoseconds();
            go();
        });
    }

    /// Follows the partition in that leader epoch, from wherever its log ends.
    void follow(Partition partition, PartitionRegistration registration) {
        int leaderEpoch = registration.leaderEpoch();
        // A member of the ISR is of the same history as the leader.
        boolean inSync = registration.isr().contains(services.localId());
        mailbox.submit(() -> {
            var key = new Key(partition.topicId(), partition.topicPartition().partition());
            Followed before = followed.get(key);
            if (before != null && before.partition == partition && before.term.leaderEpoch() == leaderEpoch) {
                return;
            }
            if (before != null) {
                remove(before);
            }
            var now = new Followed(key, partition, new FollowerTerm(leaderId, leaderEpoch));
            now.compared = inSync;
            now.uncleanEpoch = registration.uncleanEpoch();
            now.caughtUp = inSync;
            followed.put(key, now);
            partition.positionAsFollower(
                    now.term,
                    outcome -> mailbox.submit(() -> {
                        if (followed.get(key) == now
                                && outcome instanceof FollowerOutcome.Position(long end, int epoch)) {
                            enter(now, FetcherState.begin(leaderEpoch, end, epoch));
                            go();
                        }
                    }));
        });
    }

    /// Follows the partition no longer.
    void leave(Uuid topicId, int partition) {
        mailbox.submit(() -> {
            Followed gone = followed.remove(new Key(topicId, partition));
            if (gone != null) {
                remove(gone);
            }
        });
    }

    void close() {
        mailbox.submit(() -> {
            closed = true;
            disconnect();
            followed.clear();
            touched.clear();
            backingOff.clear();
            heldBack.clear();
            uncompared.clear();
            wakeUp.cancel();
        });
    }

    // --- inside the mailbox ---

    private void remove(Followed gone) {
        touched.remove(gone);
        backingOff.remove(gone);
        heldBack.remove(gone);
        uncompared.remove(gone);
        if (gone.told != null) {
            toForget.add(gone.key);
        }
    }

    private void enter(Followed it, FetcherState state) {
        it.state = state;
        touched.add(it);
        if (state.phase() == Phase.BACKING_OFF) {
            backingOff.add(it);
        } else {
            backingOff.remove(it);
        }
        it.awaitsComparison = it.needsComparison();
        if (it.awaitsComparison) {
            uncompared.add(it);
        } else if (!uncompared.isEmpty()) {
            uncompared.remove(it);
        }
        if (state.phase() == Phase.FAILED) {
            LOG.error(
                    "Replication stopped, the log failed partition={} leader={}",
                    it.partition.topicPartition(),
                    leaderId);
        }
    }

    /// Fetches, if there is a reason to and nothing forbids it.
    private void go() {
        Endpoint where = address;
        if (closed || where == null || appending > 0) {
            return;
        }
        long now = services.time().nanoseconds();
        if (now - connectNanos < 0) {
            wakeUp.noLaterThan(connectNanos);
            return;
        }
        if (forcing > 0 && now - forcingNanos < 0 && !hasOthersToFetch()) {
            wakeUp.noLaterThan(forcingNanos);
            return;
        }
        endBackOffs(now);
        endThrottling(now);
        compareNext(where);
        if (inFlight == 0 ? fetchesAny() : sessionId != 0 && inFlight < MOST_IN_FLIGHT && hasNews()) {
            send(where);
        }
    }

    private void compareNext(Endpoint where) {
        if (comparing) {
            return;
        }
        if (uncompared.isEmpty()) {
            closeComparisons();
            return;
        }
        for (Followed it : uncompared) {
            FetcherState state = it.state;
            if (state != null && state.phase() == Phase.FETCHING) {
                if (comparisons == null) {
                    comparisons = new LogComparisons(
                            services.endpoints().connect(leaderId, where.host(), where.port()), services);
                }
                comparing = true;
                comparisons.compare(
                        it.partition,
                        it.term,
                        outcome -> mailbox.submit(() -> {
                            comparing = false;
                            it.compared = outcome instanceof FollowerOutcome.Position;
                            if (outcome instanceof FollowerOutcome.Failed failed
                                    && failed.error() == Errors.NETWORK_EXCEPTION) {
                                closeComparisons();
                            }
                            applied(it, state, 0, outcome);
                        }));
                return;
            }
        }
    }

    private void closeComparisons() {
        if (comparisons != null) {
            comparisons.close();
            comparisons = null;
        }
    }

    /// Whether partitions are followed whose records count as soon as they are replicated. Where there
    /// are none, the next fetch goes when the logs have been forced: it asks for all of them together.
    private boolean hasOthersToFetch() {
        // Asked after each partition of a response, so a search that found none holds until the next request.
        if (noOthersSince == requests) {
            return false;
        }
        for (Followed it : followed.values()) {
            if (it.fetching() != null && it.partition.settings().durability() == Durability.REPLICATED) {
                return true;
            }
        }
        noOthersSince = requests;
        return false;
    }

    private void endBackOffs(long now) {
        long next = Long.MAX_VALUE;
        boolean any = false;
        for (Iterator<Followed> left = backingOff.iterator(); left.hasNext(); ) {
            Followed it = left.next();
            FetcherState before = it.state;
            FetcherState after = before == null ? null : before.onTime(now);
            if (after == null || after.phase() != Phase.BACKING_OFF) {
                left.remove();
                it.state = after;
                touched.add(it);
            } else {
                next = any && next - after.retryNanos() < 0 ? next : after.retryNanos();
                any = true;
            }
        }
        if (any) {
            wakeUp.noLaterThan(next);
        }
    }

    private void endThrottling(long now) {
        if (heldBack.isEmpty()) {
            return;
        }
        if (now - throttleOpensNanos < 0) {
            wakeUp.noLaterThan(throttleOpensNanos);
            return;
        }
        for (Followed it : heldBack) {
            it.heldBack = false;
            touched.add(it);
        }
        heldBack.clear();
    }

    /// A replica that is behind and over the throttle is not asked for (KIP-73).
    private void holdBack(Followed it) {
        if (it.fetching() != null && !it.caughtUp && it.partition.isFetchThrottled()) {
            it.heldBack = true;
            heldBack.add(it);
            long now = services.time().nanoseconds();
            throttleOpensNanos = now
                    + Math.clamp(
                            it.partition.throttleOpensNanos() - now, SHORTEST_THROTTLE_NANOS, LONGEST_THROTTLE_NANOS);
        }
    }

    private boolean fetchesAny() {
        for (Followed it : followed.values()) {
            if (it.fetching() != null) {
                return true;
            }
        }
        return false;
    }

    private boolean hasNews() {
        for (Followed it : touched) {
            if (it.isNews()) {
                return true;
            }
        }
        return false;
    }

    private void send(Endpoint where) {
        LeaderEndpoint to = endpoint;
        if (to == null) {
            to = services.endpoints().connect(leaderId, where.host(), where.port());
            endpoint = to;
        }
        long brokerEpoch = services.brokerEpoch().getAsLong();
        if (brokerEpoch != toldBrokerEpoch) {
            // The leader knows each position by the registration it came under, and takes nobody into the ISR by an
            // older one: what it was told has to be said again, also of partitions where nothing happens.
            toldBrokerEpoch = brokerEpoch;
            endSession();
        }
        boolean full = sessionId == 0;
        FetcherSettings settings = services.settings();
        var request = new FetchRequestData()
                .setReplicaState(
                        new ReplicaState().setReplicaId(services.localId()).setReplicaEpoch(brokerEpoch))
                // The first answer makes the session; until then nothing can be told behind a fetch that waits.
                .setMaxWaitMs(full && !answered ? 0 : settings.waitMaxMs())
                .setMinBytes(settings.minBytes())
                .setMaxBytes(settings.responseMaxBytes())
                .setSessionId(sessionId)
                .setSessionEpoch(sessionEpoch);
        long number = ++requests;
        Map<Uuid, ForgottenTopic> forgotten = new HashMap<>();
        List<Followed> repeatNext = new ArrayList<>(0);
        for (Followed it : full ? followed.values() : touched) {
            holdBack(it);
            FetcherState state = it.fetching();
            if (state != null) {
                boolean lacksHighWatermark = it.lacks(it.discardedHighWatermark);
                if (lacksHighWatermark && !state.isSameAs(it.told)) {
                    repeatNext.add(it);
                } else {
                    it.discardedHighWatermark = -1;
                }
                boolean isNews = full || it.isNews();
                if (isNews || lacksHighWatermark) {
                    it.toldStart = it.partition.logStartOffset();
                    add(request, it, state);
                    it.told = state;
                    // A repeat must not discard the response in flight, which would ask for another repeat.
                    it.toldBy = isNews ? number : it.toldBy;
                    toForget.remove(it.key);
                }
            } else if (it.told != null) {
                it.told = null;
                toForget.add(it.key);
            }
        }
        touched.clear();
        touched.addAll(repeatNext);
        if (!full) {
            for (Key key : toForget) {
                forget(request, forgotten, key);
            }
        }
        toForget.clear();
        if (sessionId != 0) {
            sessionEpoch = sessionEpoch == Integer.MAX_VALUE ? 1 : sessionEpoch + 1;
        }
        var sent = new Sent(number, to, full);
        inFlight++;
        endThrottling(services.time().nanoseconds());
        to.fetch(request, settings.timeoutMs())
                .whenComplete((answer, failure) -> mailbox.submit(() -> onAnswer(sent, answer, failure)));
    }

    /// A topic is named again where that keeps the order of the partitions.
    private void add(FetchRequestData request, Followed it, FetcherState state) {
        List<FetchTopic> topics = request.topics();
        if (topics.isEmpty() || !topics.getLast().topicId().equals(it.key.topicId())) {
            topics.add(new FetchTopic().setTopicId(it.key.topicId()));
        }
        topics.getLast()
                .partitions()
                .add(new FetchPartition()
                        .setPartition(it.key.partition())
                        .setCurrentLeaderEpoch(state.leaderEpoch())
                        .setFetchOffset(state.fetchOffset())
                        .setLastFetchedEpoch(state.lastFetchedEpoch())
                        .setLogStartOffset(it.toldStart)
                        .setPartitionMaxBytes(services.settings().maxBytes()));
    }

    private static void forget(FetchRequestData request, Map<Uuid, ForgottenTopic> topics, Key key) {
        topics.computeIfAbsent(key.topicId(), id -> {
                    var topic = new ForgottenTopic().setTopicId(id).setPartitions(new ArrayList<>());
                    request.forgottenTopicsData().add(topic);
                    return topic;
                })
                .partitions()
                .add(key.partition());
    }

    private void onAnswer(Sent sent, LeaderEndpoint.@Nullable Answer answer, @Nullable Throwable failure) {
        try {
            if (sent.endpoint() != endpoint || closed) {
                return;
            }
            inFlight--;
            if (answer == null) {
                noAnswer(failure);
                return;
            }
            services.activity().responded(leaderId);
            FetchResponseData response = answer.response();
            Errors error = Errors.forCode(response.errorCode());
            switch (error) {
                case NONE -> {
                    answered = true;
                    services.hungUp().answered(leaderId);
                    connectFailures = 0;
                    if (sent.full()) {
                        sessionId = response.sessionId();
                        sessionEpoch = sessionId == 0 ? 0 : 1;
                    }
                    takeOver(sent, response);
                }
                case FETCH_SESSION_ID_NOT_FOUND, INVALID_FETCH_SESSION_EPOCH, FETCH_SESSION_TOPIC_ID_ERROR -> {
                    if (sessionId != 0) {
                        LOG.debug("Fetch session ended leader={} error={}", leaderId, error);
                        endSession();
                    }
                }
                default -> noAnswer(new ApiException(error));
            }
        } finally {
            if (answer != null) {
                answer.close();
            }
            go();
        }
    }

    private void takeOver(Sent sent, FetchResponseData response) {
        for (FetchableTopicResponse topic : response.responses()) {
            for (PartitionData data : topic.partitions()) {
                Followed it = followed.get(new Key(topic.topicId(), data.partitionIndex()));
                FetcherState asked = it == null ? null : it.fetching();
                // An answer to a question that was asked anew meanwhile is worth nothing.
                if (it != null && asked != null && it.toldBy <= sent.number() && asked.isSameAs(it.told)) {
                    take(it, asked, data);
                } else if (it != null && it.lacks(data.highWatermark())) {
                    it.discardedHighWatermark = data.highWatermark();
                    touched.add(it);
                }
            }
        }
    }

    private void take(Followed it, FetcherState asked, PartitionData data) {
        LeaderAnswer answer = answer(data);
        if (answer instanceof LeaderAnswer.Failed(Errors error)) {
            LOG.debug(
                    "Fetch rejected partition={} leader={} leaderEpoch={} error={}",
                    it.partition.topicPartition(),
                    leaderId,
                    asked.leaderEpoch(),
                    error);
        }
        LeaderEpochHistory epochs;
        try {
            epochs = it.partition.log().leaderEpochs();
        } catch (ApiException e) {
            // The first who looks into the log's files finds that they cannot be used.
            applied(it, asked, 0, new FollowerOutcome.Failed(e.error(), String.valueOf(e.getMessage())));
            return;
        }
        if (asked.isStalledBy(answer)
                && asked.fetchOffset() >= it.salvagedUpTo
                && !services.corruptLogs().replacedBy(it.partition.log()).isEmpty()) {
            enter(it, asked.applying());
            it.partition.diskThreads().execute(() -> salvage(it, asked));
            return;
        }
        FetcherState.Step step =
                asked.on(answer, epochs, backOff, services.time().nanoseconds());
        enter(it, step.next());
        switch (step.effect()) {
            case null -> {}
            // The records are fetched again afterwards.
            case Effect.Append _
            when ExpiredTag.of(data) > it.partition.log().expiredBelow() -> {
                long expiredBelow = ExpiredTag.of(data);
                it.partition
                        .diskThreads()
                        .execute(() -> it.partition.followExpiry(
                                it.term,
                                expiredBelow,
                                outcome -> mailbox.submit(() -> applied(it, asked, 0, outcome))));
            }
            case Effect.Append(long highWatermark, long logStartOffset) -> {
                BufferRecords records =
                        data.records() instanceof BufferRecords inMemory ? inMemory : HeapRecords.empty();
                int size = records.sizeInBytes();
                if (size > 0) {
                    followed.putLast(it.key, it);
                }
                appending++;
                it.hasLeaderHighWatermark = true;
                it.partition.appendAsFollower(
                        it.term,
                        asked.fetchOffset(),
                        records,
                        highWatermark,
                        new Appending(it, asked, size, highWatermark, logStartOffset));
            }
            case Effect.TruncateTo(long offset, long confirmedEnd) -> {
                LOG.info(
                        "Truncating the log partition={} offset={} logEnd={} leader={} leaderEpoch={}",
                        it.partition.topicPartition(),
                        offset,
                        asked.fetchOffset(),
                        leaderId,
                        asked.leaderEpoch());
                it.partition
                        .diskThreads()
                        .execute(() -> it.partition.truncateAsFollower(
                                it.term,
                                offset,
                                confirmedEnd,
                                outcome -> mailbox.submit(() -> applied(it, asked, 0, outcome))));
            }
            case Effect.StartAtTier() ->
                it.partition
                        .tier()
                        .startAtEnd(
                                it.term,
                                outcome -> mailbox.submit(() -> {
                                    // A comparison of the empty log would drop the tier's producer states.
                                    it.compared |= outcome instanceof FollowerOutcome.Position;
                                    applied(it, asked, 0, outcome);
                                }));
            case Effect.StartAgainAt(long offset) ->
                it.partition
                        .diskThreads()
                        .execute(() -> it.partition.startAgainAsFollower(
                                it.term, offset, outcome -> mailbox.submit(() -> applied(it, asked, 0, outcome))));
        }
    }

    /// On a thread that may wait for the disk. The leader repairs its records only from an in-sync replica, so a new
    /// copy that has them in its old log has to get past them by itself.
    private void salvage(Followed it, FetcherState asked) {
        ByteBuffer batches = services.corruptLogs().continuation(it.partition.log(), asked.fetchOffset());
        if (!batches.hasRemaining()) {
            mailbox.submit(() -> {
                if (followed.get(it.key) == it) {
                    enter(it, asked.backedOff(backOff, services.time().nanoseconds()));
                    go();
                }
            });
            return;
        }
        int size = batches.remaining();
        // Without a high watermark, since the leader has yet to confirm them.
        it.partition.appendAsFollower(
                it.term,
                asked.fetchOffset(),
                HeapRecords.of(batches),
                -1,
                outcome -> mailbox.submit(() -> {
                    if (outcome instanceof FollowerOutcome.Position position) {
                        it.salvagedUpTo = position.logEndOffset();
                        it.compared = false;
                        it.hasLeaderHighWatermark = false;
                    }
                    applied(it, asked, size, outcome);
                }));
    }

    /// What the leader sent is being appended, and then perhaps forced. Owned by the mailbox.
    private final class Appending implements FollowerCallback {
        private final Followed it;
        private final FetcherState asked;
        private final int size;
        private final long highWatermark;
        private final long logStartOffset;
        private boolean isForcing;
        private boolean isDone;

        Appending(Followed it, FetcherState asked, int size, long highWatermark, long logStartOffset) {
            this.it = it;
            this.asked = asked;
            this.size = size;
            this.highWatermark = highWatermark;
            this.logStartOffset = logStartOffset;
        }

        @Override
        public void forcing() {
            mailbox.submit(() -> {
                if (!isForcing && !isDone) {
                    isForcing = true;
                    appending--;
                    forcing++;
                    forcingNanos = services.time().nanoseconds() + LONGEST_FORCE_NANOS;
                    go();
                }
            });
        }

        @Override
        public void done(FollowerOutcome outcome) {
            mailbox.submit(() -> {
                isDone = true;
                if (isForcing) {
                    if (--forcing == 0) {
                        // It would wake two threads for nothing. If it has another reason, go() sets it again.
                        wakeUp.cancel();
                    }
                } else {
                    appending--;
                }
                it.caughtUp = outcome instanceof FollowerOutcome.Position(long end, int epoch) && end >= highWatermark;
                followStart(it, logStartOffset);
                applied(it, asked, size, outcome);
            });
        }
    }

    /// The leader has deleted more than this replica: deletes it too, one deletion at a time, and reports that.
    private void followStart(Followed it, long leaderStartOffset) {
        if (leaderStartOffset <= it.partition.logStartOffset()) {
            return;
        }
        if (it.followingStart) {
            it.nextStart = Math.max(it.nextStart, leaderStartOffset);
            return;
        }
        it.nextStart = -1;
        it.followingStart = true;
        it.partition.diskThreads().execute(() -> {
            it.partition.followLogStart(it.term, leaderStartOffset);
            mailbox.submit(() -> {
                it.followingStart = false;
                if (followed.get(it.key) == it) {
                    followStart(it, it.nextStart);
                    touched.add(it);
                    go();
                }
            });
        });
    }

    private static LeaderAnswer answer(PartitionData data) {
        Errors error = Errors.forCode(data.errorCode());
        return switch (error) {
            case NONE ->
                data.divergingEpoch().epoch() >= 0
                        ? new LeaderAnswer.Diverging(
                                data.divergingEpoch().epoch(),
                                data.divergingEpoch().endOffset(),
                                data.lastStableOffset())
                        : new LeaderAnswer.Batches(data.highWatermark(), data.logStartOffset());
            case OFFSET_OUT_OF_RANGE -> new LeaderAnswer.OutOfRange(data.logStartOffset());
            default -> new LeaderAnswer.Failed(error);
        };
    }

    /// @param size bytes that were to be appended
    private void applied(Followed it, FetcherState asked, int size, FollowerOutcome outcome) {
        FetcherState state = it.state;
        if (followed.get(it.key) == it && state != null) {
            FollowerOutcome seen = outcome;
            if (outcome instanceof FollowerOutcome.Failed(Errors error, String message)) {
                LOG.warn(
                        "Replication failed partition={} leader={} error={} {}",
                        it.partition.topicPartition(),
                        leaderId,
                        error,
                        message);
                if (error == Errors.KAFKA_STORAGE_ERROR
                        && it.partition.log().wasUnreadable()
                        && !it.partition.isRetired()) {
                    // The log is opened again when its read error ends, which may have happened already.
                    seen = new FollowerOutcome.Failed(Errors.REPLICA_NOT_AVAILABLE, message);
                }
                // Loading the log may have dropped an epoch without records, for which the leader refuses the fetch.
                if (error == Errors.OFFSET_MOVED_TO_TIERED_STORAGE
                        && !it.partition.log().isInDoubt()) {
                    state = state.withLastEpoch(it.partition.log().view().latestEpoch());
                }
            } else if (size > 0
                    && outcome instanceof FollowerOutcome.Position(long end, int epoch)
                    && end == asked.fetchOffset()) {
                // Bytes, and not one whole batch among them that this epoch may hold: asking at once gives the same.
                seen = new FollowerOutcome.Failed(Errors.CORRUPT_MESSAGE, "no batch could be appended");
            }
            enter(it, state.applied(seen, backOff, services.time().nanoseconds()));
        }
        go();
    }

    private void noAnswer(@Nullable Throwable failure) {
        Throwable cause = failure == null ? null : Failures.cause(failure);
        connectFailures++;
        connectNanos = services.time().nanoseconds() + backOff.afterFailures(connectFailures);
        if (answered && cause instanceof ApiException broken && broken.error() == Errors.NETWORK_EXCEPTION) {
            services.hungUp().hungUp(leaderId);
        }
        if (connectFailures == 1) {
            LOG.info(
                    "No response from the leader leader={} address={} reason={}",
                    leaderId,
                    address,
                    String.valueOf(cause));
        }
        disconnect();
    }

    private void disconnect() {
        LeaderEndpoint old = endpoint;
        endpoint = null;
        inFlight = 0;
        answered = false;
        endSession();
        closeComparisons();
        if (old != null) {
            old.close();
        }
    }

    private void endSession() {
        sessionId = 0;
        sessionEpoch = 0;
        toForget.clear();
        for (Followed it : followed.values()) {
            it.told = null;
            touched.add(it);
        }
    }
}
