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
                replica(partition, broker) + " cannot be used: whoever asks that broker for its records is refused.",
                alone
                        ? "No other broker has a replica: keep the directory as it is, bring back what is missing from"
                                + " a backup, and restart the broker."
                        : "If the disk failed, mend it and restart the broker. A log that is damaged is copied from"
                                + " another replica by itself, as soon as one is in sync.",
                Finding.problem(reason, ""));
    }

    public static Finding recovering(TopicPartition partition, int broker) {
        return Finding.note(
                replica(partition, broker) + " is read and checked after a crash, and used when that is done.",
                "It takes a moment; the broker's log says how much is left (\"Recovering\").");
    }

    /// @param retryInMs when it tries again
    public static Finding uncleanable(
            TopicPartition partition, int broker, int failures, long retryInMs, String reason) {
        return Finding.warning(
                replica(partition, broker) + " is not compacted, and grows: it failed " + Words.count(failures, "time")
                        + " in a row, and is tried again in " + Math.max(0, retryInMs / 1000) + " s.",
                "If the file stays damaged and another replica is sound: stop this broker, move the partition's"
                        + " directory out of the log directory and start it; it copies the log from the leader. Keep"
                        + " the moved directory until the replica is in sync again.",
                Finding.problem(reason, ""));
    }

    /// @param what is wrong, with the file and the place in it
    /// @param from the records from here, up to `to`, may be lost there
    /// @param hopeless whether no other replica was found that has them
    public record Place(String what, long from, long to, boolean hopeless) {}

    /// @param places that are damaged; not empty
    public static Finding damaged(TopicPartition partition, int broker, List<Place> places) {
        boolean hopeless = places.stream().anyMatch(Place::hopeless);
        String text = replica(partition, broker) + " is damaged in " + Words.count(places.size(), "place")
                + "; readers are refused what may be wrong.";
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
                                "No other replica in sync has these records. Look after the disk and its cables, and"
                                        + " bring the file back from a backup, with the broker stopped; or give the"
                                        + " records up by DeleteRecords, which takes all before them too.")
                        .because(causes)
                : Finding.warning(
                                text,
                                "It is mended with another replica's records by itself. Look after the disk: what it"
                                        + " did once it does again.")
                        .because(causes);
    }

    /// @param file that has the record
    /// @param newestMs the record's timestamp
    public static Finding heldRetention(TopicPartition partition, int broker, String file, long newestMs, long nowMs) {
        return Finding.warning(
                replica(partition, broker) + " keeps records longer than retention.ms: a producer's clock was ahead.",
                "They go when retention.ms after that time is over. Sooner: delete them with kafka-delete-records, or"
                        + " set message.timestamp.after.max.ms of topic " + partition.topic() + " below the "
                        + Math.max(1, (newestMs - nowMs) / 1000)
                        + " s it is ahead; then the age of the file counts, and such records are refused.",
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
                + " are copied. It serves meanwhile.";
        Long limit = move.limit();
        if (limit != null) {
            boolean stuck = move.left().compareTo(LONG_MOVE) > 0;
            Finding cause = Finding.problem(
                    "replica.alter.log.dirs.io.max.bytes.per.second=" + limit + " holds moves back"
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
                                "the controller has to take note before the copy takes the log's place",
                                "If it stays so, the quorum has no leader: 'moldau quorum status'.")))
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
