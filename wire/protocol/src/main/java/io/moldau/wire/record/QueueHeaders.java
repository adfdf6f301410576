package io.moldau.wire.record;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The headers by which a producer steers share groups, as one record has them. Reusable; for one thread.
///
/// Of several headers with one name the last counts. A malformed one counts as absent, and leaves a [#problem].
public final class QueueHeaders implements RecordScan.HeaderSink {

    /// Milliseconds since 1970, in decimal digits.
    public static final String DELIVER_AT = "moldau-deliver-at";

    /// Milliseconds after the record's timestamp.
    public static final String DELIVER_AFTER = "moldau-deliver-after";

    public static final String EXPIRES_AT = "moldau-expires-at";
    public static final String EXPIRES_AFTER = "moldau-expires-after";

    /// The only share group that gets the record.
    public static final String GROUP = "moldau-group";

    /// `TOPIC/GROUP`: a redrive to that topic has added [#GROUP] with that value. It does not count in other topics,
    /// to which workers pass records on with their headers.
    public static final String REDRIVEN = "moldau-redriven";

    /// In place of a time.
    public static final long NONE = -1;

    /// Sums of such numbers cannot overflow, and microseconds since 1970 are refused.
    private static final int MAX_DIGITS = 15;

    private static final long MAX_TIME = 999_999_999_999_999L;
    private static final List<String> TIMES = List.of(DELIVER_AT, DELIVER_AFTER, EXPIRES_AT, EXPIRES_AFTER);
    private static final byte[][] TIME_NAMES =
            TIMES.stream().map(QueueHeaders::utf8).toArray(byte[][]::new);
    private static final byte[] GROUP_NAME = utf8(GROUP);
    private static final byte[] REDRIVEN_NAME = utf8(REDRIVEN);
    private static final int DELIVER = 0;
    private static final int EXPIRES = 2;

    private final byte[] group;
    private final String topic;
    private final long[] times = {NONE, NONE, NONE, NONE};
    private @Nullable String malformed;
    private @Nullable String otherGroup;
    private int groupHeaders;
    private String redriven = "";

    /// @param group the reader's; empty if it only validates
    public QueueHeaders(String group) {
        this(group, "");
    }

    /// @param topic of the records; empty ignores [#REDRIVEN]
    public QueueHeaders(String group, String topic) {
        this.group = utf8(group);
        this.topic = topic;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /// Before each record.
    public void reset() {
        Arrays.fill(times, NONE);
        malformed = null;
        otherGroup = null;
        groupHeaders = 0;
        redriven = "";
    }

    @Override
    public void accept(byte[] name, int nameSize, byte[] value, int valueSize) {
        for (int i = 0; i < TIME_NAMES.length; i++) {
            if (is(TIME_NAMES[i], name, nameSize)) {
                times[i] = number(value, valueSize);
                malformed = times[i] == NONE ? TIMES.get(i) : malformed;
                return;
            }
        }
        if (is(GROUP_NAME, name, nameSize)) {
            otherGroup = valueSize > 0 && !is(group, value, valueSize) ? text(value, valueSize) : null;
            groupHeaders++;
        } else if (!topic.isEmpty() && is(REDRIVEN_NAME, name, nameSize)) {
            redriven = text(value, valueSize);
        }
    }

    private static String text(byte[] value, int size) {
        return new String(value, 0, Math.clamp(size, 0, value.length), StandardCharsets.UTF_8);
    }

    private static boolean is(byte[] wanted, byte[] found, int size) {
        return size == wanted.length && size <= found.length && Arrays.equals(wanted, 0, size, found, 0, size);
    }

    private static long number(byte[] digits, int size) {
        if (size < 1 || size > MAX_DIGITS) {
            return NONE;
        }
        long number = 0;
        for (int i = 0; i < size; i++) {
            if (digits[i] < '0' || digits[i] > '9') {
                return NONE;
            }
            number = number * 10 + digits[i] - '0';
        }
        return number;
    }

    public boolean isForAnotherGroup() {
        return otherGroup != null && !isFromRedriveElsewhere();
    }

    /// A redrive leaves exactly one [#GROUP], so a second one, or another value, is a producer's own.
    private boolean isFromRedriveElsewhere() {
        int slash = redriven.indexOf('/');
        return groupHeaders == 1
                && slash > 0
                && !redriven.substring(0, slash).equals(topic)
                && redriven.substring(slash + 1).equals(otherGroup);
    }

    /// When the record may be delivered, or [#NONE].
    public long dueMs(long timestamp) {
        return time(DELIVER, timestamp);
    }

    /// From when on it may not, or [#NONE].
    public long expiresMs(long timestamp) {
        return time(EXPIRES, timestamp);
    }

    private long time(int at, long timestamp) {
        return times[at] != NONE || times[at + 1] == NONE || timestamp < 0
                ? times[at]
                : Math.min(timestamp, MAX_TIME) + times[at + 1];
    }

    /// Why a producer's record is refused, to follow "Record N "; null if it is not.
    ///
    /// @param retentionMs negative if no record is deleted by age
    public @Nullable String problem(long timestamp, long nowMs, long retentionMs) {
        if (malformed != null) {
            return "has a header " + malformed + " that is not a number of milliseconds: send 1 to " + MAX_DIGITS
                    + " decimal digits as text";
        }
        for (int at = DELIVER; at <= EXPIRES; at += 2) {
            if (times[at + 1] != NONE && times[at] != NONE) {
                return "has both " + TIMES.get(at) + " and " + TIMES.get(at + 1) + ": send one of them";
            } else if (times[at + 1] != NONE && timestamp < 0) {
                return "has " + TIMES.get(at + 1) + " and no timestamp: send " + TIMES.get(at) + " instead";
            }
        }
        long dueMs = dueMs(timestamp);
        long expiresMs = expiresMs(timestamp);
        if (expiresMs != NONE && expiresMs <= dueMs) {
            return "expires at " + expiresMs + " and is due at " + dueMs + ", so it could never be delivered: shorten"
                    + " the delay or let it expire later (" + EXPIRES_AFTER + " counts from the record's timestamp)";
        }
        long delayMs = dueMs - (timestamp < 0 ? nowMs : timestamp);
        if (dueMs != NONE && retentionMs >= 0 && delayMs >= retentionMs) {
            return "is due " + delayMs + " ms after its timestamp, when retention.ms, which is " + retentionMs
                    + ", may have deleted it: shorten the delay or raise the retention";
        }
        return null;
    }
}
