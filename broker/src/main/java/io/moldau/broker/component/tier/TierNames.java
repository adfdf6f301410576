package io.moldau.broker.component.tier;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.partition.EpochGenerations;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The keys of tiered storage: `STORE/TOPIC/PARTITION/INCARNATION-EPOCH-GENERATION-RANDOM.KIND`. No key is written
/// with other records.
public final class TierNames {
    static final String MANIFEST = ".manifest";
    private static final Pattern OBJECT = Pattern.compile("([^-]*)-(\\d{1,9})-(\\d{1,18})-[^-]*");
    private static final Pattern POSITION =
            Pattern.compile(".*/position-([0-9a-f]{32})-([0-9a-f]{32})-(\\d{1,9})-(\\d{1,18})");

    private TierNames() {}

    static String marker(Uuid storeId) {
        return hex(storeId) + "/marker";
    }

    static String positions(Uuid storeId) {
        return hex(storeId) + "/position-";
    }

    static String position(Uuid storeId, MetadataPosition position) {
        return positions(storeId) + hex(position.incarnation()) + "-" + hex(position.activationId()) + "-"
                + position.term() + "-" + position.offset();
    }

    /// Among the positions, so that one listing finds both. Earlier releases ignore it.
    static String owners(Uuid storeId) {
        return positions(storeId) + "owner-";
    }

    /// Null if the key is not one that [#position] makes.
    static @Nullable MetadataPosition positionOf(String key) {
        Matcher parts = POSITION.matcher(key);
        return parts.matches()
                ? new MetadataPosition(
                        id(parts.group(1)),
                        id(parts.group(2)),
                        Integer.parseInt(parts.group(3)),
                        Long.parseLong(parts.group(4)))
                : null;
    }

    static Uuid id(String hex) {
        return new Uuid(HexFormat.fromHexDigitsToLong(hex, 0, 16), HexFormat.fromHexDigitsToLong(hex, 16, 32));
    }

    static String topic(Uuid storeId, Uuid topicId) {
        return hex(storeId) + "/" + hex(topicId) + "/";
    }

    public static String partition(Uuid storeId, Uuid topicId, int partition) {
        return topic(storeId, topicId) + partition + "/";
    }

    /// @param generation that of the manifest which is to name it first
    static String fresh(Uuid incarnation, int leaderEpoch, long generation, RandomGenerator random) {
        return tag(incarnation) + "-" + leaderEpoch + "-" + generation + "-"
                + HexFormat.of().toHexDigits(random.nextLong());
    }

    /// Whether no commit can ever name an object that the manifest of `generation` lacks. Objects from before
    /// a recovery or a restore of the metadata never qualify: a manifest that this metadata lacks may need them.
    static boolean isAbandoned(String name, Uuid incarnation, int leaderEpoch, long generation) {
        Matcher parts = OBJECT.matcher(name);
        if (!parts.matches() || !parts.group(1).equals(tag(incarnation))) {
            return false;
        }
        int epoch = Integer.parseInt(parts.group(2));
        return !EpochGenerations.differ(epoch, leaderEpoch)
                && (epoch < leaderEpoch || (epoch == leaderEpoch && Long.parseLong(parts.group(3)) <= generation));
    }

    /// Whether the object is from before a recovery or a restore of this cluster's metadata. Those of a drill that did
    /// either have a later epoch or an unknown incarnation.
    static boolean predatesRestore(String name, Uuid incarnation, List<Uuid> predecessors, int leaderEpoch) {
        Matcher parts = OBJECT.matcher(name);
        if (!parts.matches()) {
            return false;
        }
        int epoch = Integer.parseInt(parts.group(2));
        return epoch < leaderEpoch
                && (parts.group(1).equals(tag(incarnation))
                        ? EpochGenerations.differ(epoch, leaderEpoch)
                        : predecessors.stream().anyMatch(it -> parts.group(1).equals(tag(it))));
    }

    /// -1 if the name is not one that [#fresh] makes.
    static int leaderEpochOf(String name) {
        Matcher parts = OBJECT.matcher(name);
        return parts.matches() ? Integer.parseInt(parts.group(2)) : -1;
    }

    /// -1 if the name is not one that [#fresh] makes.
    static long generationOf(String name) {
        Matcher parts = OBJECT.matcher(name);
        return parts.matches() ? Long.parseLong(parts.group(3)) : -1;
    }

    static boolean isManifestAfter(String name, long generation) {
        Matcher parts = OBJECT.matcher(name);
        return parts.matches() && name.endsWith(MANIFEST) && Long.parseLong(parts.group(3)) > generation;
    }

    private static String tag(Uuid id) {
        return HexFormat.of().toHexDigits(id.leastSignificantBits());
    }

    static String hex(Uuid id) {
        return HexFormat.of().toHexDigits(id.mostSignificantBits()) + tag(id);
    }
}
