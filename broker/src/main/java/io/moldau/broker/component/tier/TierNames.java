package io.moldau.broker.component.tier;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.partition.EpochGenerations;
import java.util.HexFormat;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The keys of tiered storage: `STORE/TOPIC/PARTITION/INCARNATION-EPOCH-GENERATION-RANDOM.KIND`. No key is written
/// twice.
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

    private static Uuid id(String hex) {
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
        if (!parts.matches() || !isOfThisHistory(name, incarnation, leaderEpoch)) {
            return false;
        }
        int epoch = Integer.parseInt(parts.group(2));
        return epoch < leaderEpoch || (epoch == leaderEpoch && Long.parseLong(parts.group(3)) <= generation);
    }

    /// Whether the object was written since the last recovery or restore of the metadata.
    static boolean isOfThisHistory(String name, Uuid incarnation, int leaderEpoch) {
        Matcher parts = OBJECT.matcher(name);
        return parts.matches()
                && parts.group(1).equals(tag(incarnation))
                && !EpochGenerations.differ(Integer.parseInt(parts.group(2)), leaderEpoch);
    }

    static boolean isManifestAfter(String name, long generation) {
        Matcher parts = OBJECT.matcher(name);
        return parts.matches() && name.endsWith(MANIFEST) && Long.parseLong(parts.group(3)) > generation;
    }

    private static String tag(Uuid id) {
        return HexFormat.of().toHexDigits(id.leastSignificantBits());
    }

    private static String hex(Uuid id) {
        return HexFormat.of().toHexDigits(id.mostSignificantBits()) + tag(id);
    }
}
