package io.moldau.broker.share;

import io.moldau.broker.peer.PartitionClient;
import io.moldau.broker.replica.FetchIsolation;
import io.moldau.broker.replica.FileReads;
import io.moldau.broker.replica.MemorySource;
import io.moldau.broker.replica.Partition;
import io.moldau.common.ApiError;
import io.moldau.common.ApiException;
import io.moldau.common.TopicPartition;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.time.Time;
import io.moldau.log.scrub.Damage;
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

/// Dead letters in the topic that a group names (KIP-1191), produced to its leaders as any client would. Any thread.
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
            MemorySource buffers,
            Hazards hazards,
            Executor background) {}

    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterTopic.class);

    /// For a write, and for the creation of a topic.
    public static final int TIMEOUT_MS = 5_000;

    private final Services services;
    private final DeadLetterHazards hazards;

    public DeadLetterTopic(Services services) {
        this.services = services;
        this.hazards = new DeadLetterHazards(services.hazards());
    }

    @Override
    public boolean isWanted(String groupId) {
        return !services.settings().topic(groupId).isEmpty();
    }

    @Override
    public DeadLetterHazards hazards() {
        return hazards;
    }

    @Override
    public CompletableFuture<Attempt> write(String groupId, Partition from, List<DeadRecords> records) {
        String topic = services.settings().topic(groupId);
        if (topic.isEmpty()) {
            return discard(groupId, from, records);
        }
        boolean exists = services.image().get().topics().topic(topic) != null;
        String unfit = unfit(topic, exists, services.settings());
        if (!unfit.isEmpty()) {
            return CompletableFuture.completedFuture(unusable(topic, unfit));
        }
        if (exists) {
            return send(groupId, from, records, topic);
        }
        long deadline = services.time().nanoseconds() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        return services.creator()
                .apply(topic, deadline)
                .thenComposeAsync(
                        error -> error.isFailure()
                                ? CompletableFuture.completedFuture(
                                        unusable(topic, "its creation failed with " + describe(error) + "; create it"))
                                : send(groupId, from, records, topic),
                        services.background());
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
            return "it does not accept dead letters; set errors.deadletterqueue.group.enable=true for the topic";
        }
        return exists || settings.createsTopics()
                ? ""
                : "it does not exist; create it, or set errors.deadletterqueue.auto.create.topics.enable=true";
    }

    private static Attempt unusable(String topic, String reason) {
        return new Failed("topic '" + topic + "' cannot be used, as " + reason, null);
    }

    private static String describe(ApiError error) {
        return error.error() + (error.message() == null ? "" : " (" + error.message() + ")");
    }

    private CompletableFuture<Attempt> discard(String groupId, Partition from, List<DeadRecords> records) {
        long count =
                records.stream().mapToLong(it -> it.last() - it.first() + 1).sum();
        LOG.warn(
                "Records are archived without dead letters because errors.deadletterqueue.topic.name was removed"
                        + " group={} partition={} firstOffset={} records={}",
                groupId,
                from.topicPartition(),
                records.getFirst().first(),
                count);
        services.counters().lettersLost(count);
        return CompletableFuture.completedFuture(new Done(records.getLast().last()));
    }

    private CompletableFuture<Attempt> send(String groupId, Partition from, List<DeadRecords> records, String topic) {
        TopicPartition source = from.topicPartition();
        TopicImage image = services.image().get().topics().topic(topic);
        int partition =
                image == null ? 0 : source.partition() % image.partitions().size();
        PartitionRegistration registration = image == null ? null : image.partition(partition);
        if (registration == null || !registration.hasLeader()) {
            return CompletableFuture.completedFuture(
                    unusable(topic, "its partition " + partition + " has no leader; bring its replicas online"));
        }
        int maxBytes = services.settings().maxMessageBytes(topic);
        boolean copies = services.settings().copiesRecords(groupId);
        long first = records.getFirst().first();
        // Before the read, which starts the download.
        CompletableFuture<Void> download =
                copies && from.tier().isRemote(first) ? from.tier().nextDownload() : null;
        Originals originals;
        try {
            originals = copies ? originals(from, records, maxBytes) : new Originals(Map.of(), Long.MAX_VALUE);
        } catch (IOException | MalformedMessageException | ApiException e) {
            return CompletableFuture.completedFuture(unreadable(from, first, e, download));
        } catch (RuntimeException e) {
            stopWaiting(download);
            throw e;
        }
        stopWaiting(download);
        DeadLetterBatch batch = DeadLetterBatch.of(
                new DeadLetterBatch.Origin(
                        groupId, source.topic(), from.topicId(), source.partition(), from.log()::epochForOffset),
                DeadRecords.between(records, 0, originals.upTo()),
                originals.records(),
                maxBytes,
                services.time().milliseconds());
        return services.client()
                .produce(new TopicPartition(topic, partition), batch.bytes())
                .thenApply(result -> {
                    if (result.isFailure()) {
                        return unusable(
                                topic, "a write failed with " + describe(result) + "; check its replicas and settings");
                    }
                    services.counters().lettersWritten(batch.count());
                    return new Done(batch.lastOffset());
                });
    }

    private static void stopWaiting(@Nullable CompletableFuture<Void> download) {
        if (download != null) {
            download.complete(null);
        }
    }

    private static Attempt unreadable(
            Partition from, long offset, Exception failure, @Nullable CompletableFuture<Void> download) {
        return new Failed(
                "offset " + offset + " of " + from.topicPartition() + " cannot be read (" + failure.getMessage()
                        + "); check "
                        + (download != null ? "tiered storage" : "this broker's log")
                        + ", or set the group's errors.deadletterqueue.copy.record.enable=false",
                download);
    }

    /// As far as one read gives them, without those that no later attempt could copy either.
    ///
    /// @throws IOException if the first one cannot be read now
    private Originals originals(Partition from, List<DeadRecords> records, int maxBytes) throws IOException {
        long first = records.getFirst().first();
        long logStart = from.logStartOffset();
        if (first < logStart) {
            return new Originals(Map.of(), logStart - 1);
        }
        Damage lost = LostRecords.at(from, first);
        if (lost != null) {
            return new Originals(Map.of(), lost.toOffset() - 1);
        }
        var found =
                new DeadOriginals(records, maxBytes, from.log().recordMemory().decompression());
        var reader =
                new ShareReader(from, new FileReads(services.buffers()), FetchIsolation.HIGH_WATERMARK, true, true);
        FetchedRecords read = switch (reader.read(first, ShareReader.READ_BYTES, true)) {
            case ShareReader.Loaded loaded -> loaded.records();
            case ShareReader.Failed failed ->
                throw new IOException(failed.error().toString());
            case ShareReader.NoRecords _ -> throw new IOException("the read returned no records");
        };
        try {
            read.forEach(found);
        } catch (MalformedMessageException e) {
            // Its checksum is right, so no repair would change it.
            LOG.warn(
                    "Writing to the dead-letter topic without the original records partition={}: {}",
                    from.topicPartition(),
                    e.getMessage());
        } finally {
            read.release();
        }
        return new Originals(found.records(), Math.max(found.upTo(), first));
    }

    /// @param records by offset
    /// @param upTo the last offset that was looked at
    private record Originals(Map<Long, Record> records, long upTo) {}
}
