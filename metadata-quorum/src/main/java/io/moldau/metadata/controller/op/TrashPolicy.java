package io.moldau.metadata.controller.op;

import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataWeight;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.TrashedTopic;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.RemoveTopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Decides which deleted topics go to the trash, and when they are purged.
public final class TrashPolicy {
    public static final String KEY = "moldau.topic.trash.ms";

    /// Keeps the listing, and what each deletion costs on a broker, small.
    static final int MAX_TOPICS = 10_000;

    /// Coordinators find their state by these names, so it could not come back beside a new topic.
    private static final Set<String> INTERNAL_TOPICS =
            Set.of("__consumer_offsets", "__transaction_state", "__share_group_state");

    /// @param expired topics whose time was over
    /// @param evicted topics that went early, for lack of memory or because there were too many
    public record Purged(int expired, int evicted) {}

    private TrashPolicy() {}

    /// How long a deleted topic is kept; 0 below level 3.
    ///
    /// @param configuredMs the node's own setting, for a cluster that does not override it
    public static long keepMs(MetadataImage image, long configuredMs) {
        if (!image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_3)) {
            return 0;
        }
        String override =
                image.configs().overrides(ConfigResource.brokerDefault()).get(KEY);
        try {
            return override == null ? configuredMs : Math.max(0, Long.parseLong(override.strip()));
        } catch (NumberFormatException ofAnotherRelease) {
            return configuredMs;
        }
    }

    static boolean isInternal(String name) {
        return INTERNAL_TOPICS.contains(name);
    }

    static MetadataRecord deletion(MetadataImage image, TopicImage topic, long configuredMs, long nowMs) {
        return keepMs(image, configuredMs) == 0 || isInternal(topic.name())
                ? removal(topic.id())
                : TrashedTopic.record(topic.id(), nowMs);
    }

    static MetadataRecord removal(Uuid topicId) {
        return MetadataRecords.of(RemoveTopicRecord.newBuilder()
                .setTopicId(MetadataRecords.id(topicId))
                .build());
    }

    /// Dates every topic in the trash as deleted just now, a millisecond apart so that they keep their order.
    static List<MetadataRecord> restartTimes(MetadataImage image, long nowMs) {
        List<MetadataRecord> records = new ArrayList<>();
        for (TrashedTopic trashed : image.trash().oldestFirst().reversed()) {
            records.add(TrashedTopic.record(trashed.id(), nowMs - records.size()));
        }
        return records;
    }

    public static boolean mayPurge(MetadataImage image) {
        return !image.trash().isEmpty() && !image.isRecoveryUnfinished();
    }

    /// Keeps the newest topics whose time is not over and that fit into every node's memory beside the live ones.
    /// Admission ignores the trash, so it is the trash that yields to new topics.
    ///
    /// @param ownLimit the controller's memory for metadata
    public static ControllerResult<Purged> purge(
            MetadataImage image, long configuredMs, int nodeId, long ownLimit, long nowMs) {
        if (!mayPurge(image)) {
            return ControllerResult.answer(new Purged(0, 0));
        }
        long keepMs = keepMs(image, configuredMs);
        MetadataWeight weight = MetadataWeight.of(image);
        List<MetadataRecord> records = new ArrayList<>();
        int kept = 0;
        int expired = 0;
        for (TrashedTopic trashed : image.trash().oldestFirst().reversed()) {
            MetadataWeight with = weight.plus(MetadataWeight.of(trashed));
            if (keepMs == 0 || nowMs - trashed.deletedMs() >= keepMs) {
                expired++;
                records.add(removal(trashed.id()));
            } else if (kept == MAX_TOPICS || with.bytesOf(nodeId) > ownLimit || !fitsBrokers(image, with)) {
                records.add(removal(trashed.id()));
            } else {
                kept++;
                weight = with;
            }
        }
        return ControllerResult.of(records, new Purged(expired, records.size() - expired));
    }

    private static boolean fitsBrokers(MetadataImage image, MetadataWeight weight) {
        for (BrokerRegistration broker : image.cluster().brokers()) {
            if (broker.partitionMemoryBytes() > 0 && weight.bytesOf(broker.id()) > broker.partitionMemoryBytes()) {
                return false;
            }
        }
        return true;
    }
}
