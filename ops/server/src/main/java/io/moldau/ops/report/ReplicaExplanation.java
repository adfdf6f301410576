package io.moldau.ops.report;

import io.moldau.common.TopicPartition;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What is wrong with one broker's replica of a partition, or held up there, as only that broker knows. Functions.
public final class ReplicaExplanation {

    /// A move that is held back for longer than this stands still for whoever waits for it.
    private static final Duration LONG_MOVE = Duration.ofHours(1);

    /// Of places that are damaged, so many are told one by one.
    private static final int MOST_PLACES = 5;

    private ReplicaExplanation() {}

    private static String replica(TopicPartition partition, int broker) {
        return "The replica of " + partition + " on broker " + broker;
    }

    /// @param reason as the broker has it
    /// @param alone whether no other broker has a replica
    public static Finding unusable(TopicPartition partition, int broker, String reason, boolean alone) {
        return Finding.problem(
                replica(partition, broker) + " cannot be used: that broker rejects requests for its records.",
                alone
                        ? "No other broker has a replica: keep the directory as it is, restore the missing files"
                                + " from a backup, and restart the broker."
                        : "If the disk failed, repair it and restart the broker. A corrupt log is copied from"
                                + " another replica automatically as soon as one is in sync.",
                Finding.problem(reason, ""));
    }

    public static Finding recovering(TopicPartition partition, int broker) {
        return Finding.note(
                replica(partition, broker)
                        + " is being recovered after an unclean shutdown, and comes online afterwards.",
                "The broker's log shows the progress (\"Recovering\").");
    }

    /// @param retryInMs when it tries again
    public static Finding uncleanable(
            TopicPartition partition, int broker, int failures, long retryInMs, String reason) {
        return Finding.warning(
                replica(partition, broker) + " is not compacted and keeps growing: compaction failed "
                        + Words.count(failures, "time") + " in a row, and is retried in "
                        + Math.max(0, retryInMs / 1000) + " s.",
                "If the file stays corrupt and another replica is intact: stop this broker, move the"
                        + " partition's directory out of the log directory, and start the broker; it copies the log"
                        + " from the leader. Keep the moved directory until the replica is in sync again.",
                Finding.problem(reason, ""));
    }

    /// @param what is wrong, with the file and the place in it
    /// @param from the records from here, up to `to`, may be lost there
    /// @param hopeless whether no other replica was found that has them
    public record Place(String what, long from, long to, boolean hopeless) {}

    /// @param places that are damaged; not empty
    public static Finding damaged(TopicPartition partition, int broker, List<Place> places) {
        boolean hopeless = places.stream().anyMatch(Place::hopeless);
        String text = replica(partition, broker) + " is corrupt in " + Words.count(places.size(), "place")
                + "; fetches of the affected offsets fail.";
        List<Finding> causes = places.stream()
                .limit(MOST_PLACES)
                .map(place -> Finding.problem(
                        place.what()
                                + (place.from() < place.to()
                                        ? ", with the records from offset " + place.from() + " to " + (place.to() - 1)
                                        : ""),
                        ""))
                .toList();
        return hopeless
                ? Finding.problem(
                                text,
                                "No other in-sync replica has these records. Check the disk and its cables, then stop the"
                                        + " broker and restore the file from a backup; or give the records up with 'moldau topics"
                                        + " delete-records', which also deletes all earlier ones.")
                        .because(causes)
                : Finding.warning(
                                text,
                                "It is repaired automatically from another replica. If one is offline, start it or"
                                        + " remove it from the replicas. Check the disk: corruption tends to recur.")
                        .because(causes);
    }

    /// @param file that has the record
    /// @param newestMs the record's timestamp
    public static Finding heldRetention(TopicPartition partition, int broker, String file, long newestMs, long nowMs) {
        return Finding.warning(
                replica(partition, broker) + " keeps records longer than retention.ms: a producer's clock was ahead.",
                "They are deleted retention.ms after that timestamp. To free them sooner, use 'moldau"
                        + " topics delete-records', or set message.timestamp.after.max.ms of topic " + partition.topic()
                        + " below the "
                        + Math.max(1, (newestMs - nowMs) / 1000)
                        + " s it is ahead; then the file's age counts, and such records are rejected.",
                Finding.problem("'" + file + "' has a record of " + Words.instant(newestMs), ""));
    }

    /// A replica on its way to another log directory.
    ///
    /// @param copied of `total` bytes
    /// @param limit of all moves together, in bytes per second; null if they are not held back now
    /// @param awaitsController whether all is copied, and the controller has not taken note of it yet
    public record Move(
            String from,
            String to,
            long copied,
            long total,
            @Nullable Long limit,
            boolean awaitsController) {

        /// How long the rest takes at most at the limit.
        Duration left() {
            Long most = limit;
            long bytes = Math.max(0, total - copied);
            return most == null
                    ? Duration.ZERO
                    : most <= 0 ? Duration.ofSeconds(Long.MAX_VALUE) : Duration.ofSeconds(bytes / most);
        }
    }

    public static Finding moving(TopicPartition partition, int broker, Move move) {
        String text = replica(partition, broker) + " moves from " + move.from() + " to " + move.to() + ": "
                + Words.bytes(Math.min(move.copied(), move.total())) + " of " + Words.bytes(move.total())
                + " are copied. It stays online meanwhile.";
        Long limit = move.limit();
        if (limit != null) {
            boolean stuck = move.left().compareTo(LONG_MOVE) > 0;
            Finding cause = Finding.problem(
                    "replica.alter.log.dirs.io.max.bytes.per.second=" + limit + " throttles moves"
                            + (stuck ? ": the rest takes " + left(move.left()) : ""),
                    "'moldau configs set broker " + broker
                            + " replica.alter.log.dirs.io.max.bytes.per.second=N' raises it.");
            return stuck
                    ? Finding.warning(text, "", cause)
                    : Finding.note(text, "").because(List.of(cause));
        }
        return move.awaitsController()
                ? Finding.note(text, "")
                        .because(List.of(Finding.problem(
                                "the controller must acknowledge the move before the copy replaces the log",
                                "If this persists, the quorum has no leader: 'moldau quorum status'.")))
                : Finding.note(text, "");
    }

    private static String left(Duration left) {
        return left.getSeconds() == Long.MAX_VALUE ? "for ever" : duration(left.toMillis());
    }

    /// Roughly, as people say it.
    private static String duration(long ms) {
        var time = Duration.ofMillis(Math.max(0, ms));
        return time.toDays() > 1
                ? Words.count(time.toDays(), "day")
                : time.toHours() > 1 ? Words.count(time.toHours(), "hour") : Words.count(time.toMinutes(), "minute");
    }
}
