package io.moldau.broker.share;

import io.moldau.broker.peer.PartitionClient;
import io.moldau.broker.replica.FetchIsolation;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionRead;
import io.moldau.common.ApiError;
import io.moldau.common.ApiException;
import io.moldau.common.TopicPartition;
import io.moldau.common.time.Time;
import io.moldau.common.time.Timer;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.Record;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Dead letters in the topic that a group names (KIP-1191), produced to its leaders as any client would. A letter that
/// cannot be written after five tries is given up, and the log says so.
///
/// Any thread; all work is done on background threads.
public final class DeadLetterTopic implements DeadLetters {

    /// @param creator makes a topic of that name, for letters, until a deadline on the monotonic clock
    /// @param background may wait for the disk
    public record Services(
            PartitionClient client,
            Supplier<MetadataImage> image,
            DeadLetterSettings settings,
            BiFunction<String, Long, CompletableFuture<ApiError>> creator,
            ShareCounters counters,
            Time time,
            Timer timer,
            Executor background) {}

    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterTopic.class);

    /// For a write, and for the creation of a topic.
    public static final int TIMEOUT_MS = 5_000;

    private static final int TRIES = 5;
    private static final long FIRST_PAUSE_MS = 1_000;

    /// So much of a log is read at a time for the sake of letters.
    private static final int READ_BYTES = 1 << 20;

    /// How often, and how many times, a letter looks whether its record has come from tiered storage.
    private static final long DOWNLOAD_PAUSE_MS = 100;

    private static final int DOWNLOAD_LOOKS = 600;

    private final Services services;

    public DeadLetterTopic(Services services) {
        this.services = services;
    }

    @Override
    public boolean isWanted(String groupId) {
        return !services.settings().topic(groupId).isEmpty();
    }

    @Override
    public CompletableFuture<Void> write(String groupId, Partition from, List<DeadRecords> records) {
        var mail = new Mail(groupId, from, records);
        services.background().execute(mail::step);
        return mail.done;
    }

    /// Why a topic must not have a group's letters; empty if it may.
    static String unfit(String topic, boolean exists, DeadLetterSettings settings) {
        if (topic.startsWith("__")) {
            return "the name of a dead-letter topic must not begin with __";
        }
        if (!topic.startsWith(settings.namePrefix())) {
            return "its name must begin with '" + settings.namePrefix()
                    + "' (errors.deadletterqueue.topic.name.prefix)";
        }
        if (exists && !settings.accepts(topic)) {
            return "it does not accept them: set errors.deadletterqueue.group.enable=true for the topic";
        }
        return exists || settings.createsTopics()
                ? ""
                : "it does not exist; create it, or set errors.deadletterqueue.auto.create.topics.enable=true";
    }

    /// The letters for one change, written one batch after the other. One thread at a time.
    private final class Mail {

        private final String groupId;
        private final Partition from;
        private final CompletableFuture<Void> done = new CompletableFuture<>();
        private List<DeadRecords> left;
        private int tries;
        private int looks;

        Mail(String groupId, Partition from, List<DeadRecords> records) {
            this.groupId = groupId;
            this.from = from;
            this.left = records;
        }

        /// On a background thread.
        void step() {
            try {
                if (left.isEmpty()) {
                    done.complete(null);
                    return;
                }
                String topic = services.settings().topic(groupId);
                TopicImage image = services.image().get().topics().topic(topic);
                String unfit = topic.isEmpty()
                        ? "the group no longer has a dead-letter topic (errors.deadletterqueue.topic.name)"
                        : unfit(topic, image != null, services.settings());
                if (!unfit.isEmpty()) {
                    giveUp(topic, unfit);
                } else if (image == null) {
                    create(topic);
                } else {
                    send(topic, image);
                }
            } catch (RuntimeException e) {
                LOG.error(
                        "Writing to the dead-letter topic failed group={} partition={}",
                        groupId,
                        from.topicPartition(),
                        e);
                loseRest();
            }
        }

        private void create(String topic) {
            long deadline = services.time().nanoseconds() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
            services.creator().apply(topic, deadline).thenAccept(error -> {
                if (error.isFailure()) {
                    tryAgain(topic, "it cannot be created: " + error);
                } else {
                    services.background().execute(this::step);
                }
            });
        }

        private void send(String topic, TopicImage image) {
            int partition =
                    from.topicPartition().partition() % image.partitions().size();
            PartitionRegistration registration = image.partition(partition);
            if (registration == null || !registration.hasLeader()) {
                tryAgain(topic, "partition " + partition + " has no leader");
                return;
            }
            Originals originals = services.settings().copiesRecords(groupId)
                    ? originals(topic, left.getFirst().first(), left.getLast().last())
                    : new Originals(Map.of(), Long.MAX_VALUE);
            if (originals == null) {
                stepAfter(DOWNLOAD_PAUSE_MS);
                return;
            }
            DeadLetterBatch batch = DeadLetterBatch.of(
                    new DeadLetterBatch.Origin(
                            groupId,
                            from.topicPartition().topic(),
                            from.topicPartition().partition()),
                    DeadRecords.between(left, 0, originals.upTo()),
                    originals.records(),
                    services.settings().maxMessageBytes(topic),
                    services.time().milliseconds());
            var _ = services.client()
                    .produce(new TopicPartition(topic, partition), batch.bytes())
                    .thenAccept(result -> answered(topic, batch, result));
        }

        private void answered(String topic, DeadLetterBatch batch, ApiError result) {
            if (result.isFailure()) {
                tryAgain(topic, result.error() + " " + result.message());
                return;
            }
            tries = 0;
            services.counters().lettersWritten(batch.count());
            left = DeadRecords.between(left, batch.lastOffset() + 1, Long.MAX_VALUE);
            services.background().execute(this::step);
        }

        private void tryAgain(String topic, String reason) {
            if (++tries >= TRIES) {
                giveUp(topic, reason);
                return;
            }
            stepAfter(FIRST_PAUSE_MS << (tries - 1));
        }

        private void stepAfter(long pauseMs) {
            services.timer()
                    .schedule(
                            services.time().nanoseconds() + TimeUnit.MILLISECONDS.toNanos(pauseMs),
                            () -> services.background().execute(this::step));
        }

        private void giveUp(String topic, String reason) {
            LOG.warn(
                    "Records are archived without being written to the dead-letter topic group={}"
                            + " partition={} firstOffset={} topic={}: {}",
                    groupId,
                    from.topicPartition(),
                    left.getFirst().first(),
                    topic,
                    reason);
            loseRest();
        }

        private void loseRest() {
            left.forEach(it -> services.counters().lettersLost(it.last() - it.first() + 1));
            done.complete(null);
        }

        /// As far as one read gives them. One that is not in the log any more gets its letter without it.
        ///
        /// @return null while they are downloaded from tiered storage
        private @Nullable Originals originals(String topic, long first, long last) {
            PartitionRead read = from.read(first, READ_BYTES, true, FetchIsolation.HIGH_WATERMARK, -1, -1, true);
            if (read instanceof PartitionRead.Data some && some.records().sizeInBytes() > 0) {
                looks = 0;
            } else if (from.isLeader() && from.tier().isRemote(first)) {
                if (++looks < DOWNLOAD_LOOKS) {
                    return null;
                }
                LOG.warn(
                        "Writing to the dead-letter topic without the original records partition={}: tiered storage does not return offset {}",
                        from.topicPartition(),
                        first);
            }
            var found = new DeadOriginals(
                    left,
                    services.settings().maxMessageBytes(topic),
                    from.log().recordMemory().decompression());
            if (read instanceof PartitionRead.Data data) {
                try {
                    found.collect(data.records());
                } catch (IOException | MalformedMessageException | ApiException e) {
                    LOG.warn(
                            "Writing to the dead-letter topic without the original records partition={}: {}",
                            from.topicPartition(),
                            e.getMessage());
                }
            }
            return new Originals(found.records(), Math.clamp(found.upTo(), first, last));
        }
    }

    /// @param records by offset
    /// @param upTo the last offset that was looked at
    private record Originals(Map<Long, Record> records, long upTo) {}
}
