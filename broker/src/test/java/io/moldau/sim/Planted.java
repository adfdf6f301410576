package io.moldau.sim;

import io.moldau.broker.coordinator.group.generated.GroupMetadataValue;
import io.moldau.broker.replica.FollowerCallback;
import io.moldau.broker.replica.FollowerTerm;
import io.moldau.broker.replica.LeaderState;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.TruncationGuard;
import io.moldau.common.TopicPartition;
import io.moldau.log.LogView;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.producer.EndTransactionMarker;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.image.loader.MetadataLoader;
import io.moldau.metadata.message.CutRequest;
import io.moldau.metadata.message.CutResponse;
import io.moldau.metadata.message.MetadataEntry;
import io.moldau.metadata.record.RestoreRecord;
import io.moldau.wire.record.RecordBatch;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a [PlantedBug] does instead. Called from changed code in the place of a method of the first argument, which is
/// an object because its class may not be visible here.
public final class Planted {

    private Planted() {}

    public static long noOffset(Object delayedRecords) {
        return Long.MAX_VALUE;
    }

    public static long firstDueInMemory(Object delayedRecords) throws ReflectiveOperationException {
        var method = delayedRecords.getClass().getDeclaredMethod("firstDueMs");
        method.setAccessible(true);
        return (long) method.invoke(delayedRecords);
    }

    public static void noStandby(Object shares, String groupId, Partition partition) {}

    public static long endOfTime(Object partition, int leaderEpoch) {
        return Long.MAX_VALUE;
    }

    public static void cutAtHighWatermark(Object partition, FollowerTerm term, FollowerCallback callback) {
        Partition replica = (Partition) partition;
        replica.truncateAsFollower(term, replica.highWatermark(), callback);
    }

    public static long noEnd(Object pointer) {
        return Long.MAX_VALUE;
    }

    public static long verifyNothing(Object task, Object partition, Object pointer, long from, long to) {
        return to;
    }

    public static int noEpoch(Object fetch) {
        return -1;
    }

    public static int zero(Object registration) {
        return 0;
    }

    public static int brokerZero(Object state, Object registration) {
        return 0;
    }

    public static long noBrokerEpoch(Object member) {
        return -1L;
    }

    public static boolean anyProcess(Object eligibility, int brokerId, long brokerEpoch) {
        return ((LeaderState.Eligibility) eligibility).isUp(brokerId);
    }

    public static long takeForGranted(Object leaderState) {
        try {
            Field proposed = field(leaderState, "proposed");
            Object wanted = proposed.get(leaderState);
            if (wanted != null) {
                field(leaderState, "isr").set(leaderState, wanted);
            }
            return (long) method(leaderState, "advance").invoke(leaderState);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    public static void doNotForce(Object file) {}

    public static void doNotRedirect(Object redirects) {}

    public static void doNotRaise(Object hazards, Object kind, Object subject, Object text) {}

    public static boolean joinAtOnce(Object appends, long endOffset) {
        return false;
    }

    public static int findLatest(Object entry, int firstSequence, int lastSequence) {
        try {
            int latest = (int) method(entry, "batchCount").invoke(entry) - 1;
            int found = (int) method(entry, "find", int.class, int.class).invoke(entry, firstSequence, lastSequence);
            return found == latest ? found : -1;
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    public static void entriesBackwards(Object loader, List<MetadataEntry> entries) {
        ((MetadataLoader) loader).entries(entries.reversed());
    }

    public static long loadNothing(Object replay, BooleanSupplier wanted) {
        return 0L;
    }

    public static int generationBefore(Object record) {
        return ((GroupMetadataValue) record).generation() - 1;
    }

    public static void anyGeneration(Object group, int generation) {}

    public static Object endByState(
            Object shard, Object producer, boolean commit, short version, long freshId, Object reply, long nowMs) {
        try {
            Method endClassic = Stream.of(shard.getClass().getDeclaredMethods())
                    .filter(method -> method.getName().equals("endClassic"))
                    .findFirst()
                    .orElseThrow();
            endClassic.setAccessible(true);
            return endClassic.invoke(shard, producer, commit, reply, nowMs);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    public static long oneBeyondStable(Object view, long highWatermark) {
        return Math.min(((LogView) view).lastStableOffset(highWatermark) + 1, highWatermark);
    }

    public static boolean no(Object status) {
        return false;
    }

    public static Object initializedUnfenced(Object state, short epoch, int timeoutMs, long nowMs) {
        try {
            short same = (short) method(state, "producerEpoch").invoke(state);
            return method(state, "initialized", short.class, int.class, long.class)
                    .invoke(state, same, timeoutMs, nowMs);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    public static long firstOffset(Object partition) {
        return 0;
    }

    public static List<?> noBatches(Object partition) {
        return List.of();
    }

    public static long laterThanAll(Object newest, ByteBuffer key) {
        return Long.MAX_VALUE;
    }

    public static boolean endsAnything(Object transactions, RecordBatch batch, @Nullable EndTransactionMarker marker) {
        return true;
    }

    public static int lastKnownLeader(
            Object logs, List<Integer> replicas, List<?> absent, int lastKnownLeader, IntPredicate mayLead) {
        return lastKnownLeader >= 0 && mayLead.test(lastKnownLeader) ? lastKnownLeader : -1;
    }

    public static boolean hasItsFiles(Object run, int brokerId, Object topicId, int partitionId, Object partition) {
        return false;
    }

    public static Object unguarded(Object replication) {
        return TruncationGuard.NONE;
    }

    public static Optional<MetadataPosition> noPosition(Object storage, Path directory) {
        return Optional.empty();
    }

    public static void deleteLog(Object logs, TopicPartition partition) {
        ((LogDirs) logs).delete(partition);
    }

    public static boolean holdNothing(Object log, long token) {
        return false;
    }

    public static boolean anyOffsets(Object attempt, CutResponse after) {
        return true;
    }

    public static CompletableFuture<?> collectDataFirst(Object attempt, CutRequest.Step step) {
        CutRequest.Step other = switch (step) {
            case READ_GROUPS -> CutRequest.Step.READ_DATA;
            case READ_DATA -> CutRequest.Step.READ_GROUPS;
            default -> step;
        };
        try {
            return (CompletableFuture<?>)
                    method(attempt, "collect", CutRequest.Step.class).invoke(attempt, other);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    public static Object keepDefault(Object builder, boolean value) {
        return builder;
    }

    private static Field field(Object of, String name) throws NoSuchFieldException {
        Field field = of.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static Method method(Object of, String name, Class<?>... parameters) throws NoSuchMethodException {
        Method method = of.getClass().getDeclaredMethod(name, parameters);
        method.setAccessible(true);
        return method;
    }

    public static boolean anyLoad(RestoreRecord.Load load) {
        return true;
    }

    public static boolean alwaysTiered(Object settings) {
        return true;
    }

    public static long nothingDeleted(Object deleted) {
        return 0;
    }

    public static boolean expiresUnrecorded(Object filter, RecordBatch batch) {
        return batch.hasDeleteHorizon();
    }
}
