package io.moldau.metadata.controller.op;

import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.FeaturesImage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.snapshot.ImageWriter;
import io.moldau.metadata.record.ClusterRecord;
import io.moldau.metadata.record.ConfigRecord;
import io.moldau.metadata.record.FeatureLevelRecord;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// The first records of a new cluster.
public final class Bootstrap {

    private Bootstrap() {}

    /// For founders that all run this release.
    public static List<MetadataRecord> records(Uuid clusterId, ControllerSettings settings, RandomGenerator random) {
        return records(clusterId, settings, MoldauVersion.LATEST.level(), random);
    }

    /// @param settings tell the levels to finalize, and the `min.insync.replicas` of the cluster: with eligible leaders
    ///     it is part of the metadata, so that controller and brokers never go by different ones
    /// @param random draws the incarnation, which tells this cluster from another of the same id
    /// @param foundingLevel the highest level of `moldau.version` that all founding controllers support
    public static List<MetadataRecord> records(
            Uuid clusterId, ControllerSettings settings, int foundingLevel, RandomGenerator random) {
        var features = new TreeMap<>(settings.features());
        features.computeIfPresent(MoldauVersion.FEATURE, (_, level) -> (short) Math.min(level, foundingLevel));
        features.remove(MoldauVersion.FEATURE, (short) 0);
        var records = new ArrayList<MetadataRecord>();
        records.add(MetadataRecords.of(ClusterRecord.newBuilder()
                .setClusterId(MetadataRecords.id(clusterId))
                .setIncarnation(MetadataRecords.id(Uuid.random(random)))
                .build()));
        features.forEach((name, level) -> records.add(MetadataRecords.of(
                FeatureLevelRecord.newBuilder().setName(name).setLevel(level).build())));
        if (features.getOrDefault(FeaturesImage.ELIGIBLE_LEADER_REPLICAS, (short) 0) >= 1) {
            records.add(MetadataRecords.of(ConfigRecord.newBuilder()
                    .setResourceType(ConfigResource.Type.BROKER.code())
                    .setResourceName("")
                    .setName(TopicRules.MIN_INSYNC_REPLICAS)
                    .setValue(Integer.toString(settings.minInsyncReplicas()))
                    .build()));
        }
        if (features.getOrDefault(MoldauVersion.FEATURE, (short) 0) >= MoldauVersion.LEVEL_2.level()) {
            records.add(MetadataRecords.balanceDefault());
        }
        settings.logins().initialUsers().forEach(user -> records.add(MetadataRecords.of(user)));
        return records;
    }

    /// The first records of a cluster that continues one of Apache Kafka. They can fill many batches, so they are a
    /// transaction: no node acts on a topic without its settings, or serves a client without the ACLs.
    ///
    /// @param founding what a new cluster would begin with. Its identity, its users and the levels of its
    ///     formats are kept; the other features stay as they were in Kafka
    /// @param interrupted the records of an attempt that an earlier leader did not finish. Its incarnation is
    ///     reused, because voters read theirs from the first batch of the log
    public static List<MetadataRecord> adopting(
            List<MetadataRecord> founding, MetadataImage adopted, List<MetadataRecord> interrupted) {
        var records = new ArrayList<MetadataRecord>();
        records.add(MetadataRecords.beginTransaction("adoption of an Apache Kafka cluster"));
        records.add(Stream.concat(interrupted.stream(), founding.stream())
                .filter(MetadataRecord::hasCluster)
                .findFirst()
                .orElseThrow());
        Set<String> formats = Set.of(MoldauVersion.FEATURE, FeaturesImage.METADATA_VERSION);
        for (MetadataRecord record : founding) {
            if (record.hasUserScramCredential()
                    || formats.contains(record.getFeatureLevel().getName())) {
                records.add(record);
            }
        }
        ImageWriter.records(adopted, record -> {
            if (!record.hasCluster()
                    && !formats.contains(record.getFeatureLevel().getName())) {
                records.add(record);
            }
        });
        records.add(MetadataRecords.endTransaction());
        return records;
    }
}
