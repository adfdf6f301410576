package io.moldau.ops.chaos.share;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.jspecify.annotations.Nullable;

/// Judges the history of a share group that is done with its topic. Pure.
///
/// Locks live in the memory of a partition's leader (KIP-932). So a kill of a broker excuses two things: that a lock
/// ends early, and that a delivery whose end was not confirmed is repeated under the same count. Where counts are
/// strict it excuses only the first.
final class ShareChecker {
    /// What must not happen.
    enum Kind {
        NEVER_WRITTEN,
        NEVER_DELIVERED,
        ABOVE_LIMIT,
        COUNT_REPEATED,
        COUNT_FORGOTTEN,
        DELIVERED_AFTER_DONE,
        LOCK_BROKEN,
        DROPPED_WITHOUT_LETTER,
        WRONG_LETTER
    }

    record Violation(Kind kind, Place place, List<Delivery> deliveries, List<Letter> letters) {}

    private final ShareHistory history;
    private final int limit;
    private final Duration lock;
    private final boolean strict;

    ShareChecker(ShareHistory history, int limit, Duration lock, boolean strict) {
        this.history = history;
        this.limit = limit;
        this.lock = lock;
        this.strict = strict;
    }

    List<Violation> check(List<Letter> allLetters) {
        var deliveries = history.byRecord();
        var letters = allLetters.stream().collect(Collectors.groupingBy(Letter::place));
        var places = new HashSet<>(history.written().keySet());
        places.addAll(deliveries.keySet());
        places.addAll(letters.keySet());
        var found = new ArrayList<Violation>();
        for (Place place : places) {
            var delivered = deliveries.getOrDefault(place, List.of());
            var dead = letters.getOrDefault(place, List.of());
            for (Kind kind : Kind.values()) {
                if (happened(kind, history.written().get(place), delivered, dead)) {
                    found.add(new Violation(kind, place, delivered, dead));
                }
            }
        }
        return found;
    }

    private boolean happened(Kind kind, @Nullable String value, List<Delivery> all, List<Letter> letters) {
        return switch (kind) {
            case NEVER_WRITTEN -> value == null;
            case NEVER_DELIVERED -> all.isEmpty();
            case ABOVE_LIMIT -> all.stream().anyMatch(it -> it.count() > limit);
            case COUNT_REPEATED ->
                all.stream().collect(Collectors.groupingBy(Delivery::count)).values().stream()
                        .anyMatch(this::outnumberLeaders);
            case COUNT_FORGOTTEN ->
                anyPair(all, (first, next) -> follows(first, next) && next.count() <= first.count());
            case DELIVERED_AFTER_DONE -> anyPair(all, (first, next) -> follows(first, next) && first.isFinal());
            case LOCK_BROKEN -> anyPair(all, this::breaksLock);
            case DROPPED_WITHOUT_LETTER ->
                letters.isEmpty() && all.stream().noneMatch(it -> it.answer() == AcknowledgeType.ACCEPT);
            case WRONG_LETTER -> letters.stream().anyMatch(it -> !it.value().equals(value) || !hasReason(it, all));
        };
    }

    private static boolean anyPair(List<Delivery> all, BiPredicate<Delivery, Delivery> test) {
        return all.stream().anyMatch(first -> all.stream().anyMatch(next -> test.test(first, next)));
    }

    /// Whether the next was asked for only after the answer to the first was confirmed.
    private static boolean follows(Delivery first, Delivery next) {
        return next.fetch().fromNanos() > first.confirmedNanos();
    }

    private boolean outnumberLeaders(List<Delivery> ofOneCount) {
        Interval time =
                ofOneCount.stream().map(Delivery::fetch).reduce(Interval::hull).orElseThrow();
        return ofOneCount.size() > 1 + (strict ? 0 : history.killsWithin(time));
    }

    private boolean breaksLock(Delivery first, Delivery next) {
        long lockedUntil = Math.min(first.heldUntilNanos(), first.fetch().fromNanos() + lock.toNanos());
        return next.count() > first.count()
                && next.fetch().toNanos() < lockedUntil
                && history.killsWithin(first.fetch().hull(next.fetch())) == 0;
    }

    /// The last delivery may have gone to a member that crashed before it saw it. A late rejection may count for a
    /// later delivery to the same member.
    private boolean hasReason(Letter letter, List<Delivery> all) {
        return letter.rejected()
                ? all.stream().anyMatch(it -> it.answer() == AcknowledgeType.REJECT)
                : letter.count() == limit && !all.stream().allMatch(it -> it.isFinal() && it.count() == 1);
    }
}
