package io.moldau.broker.backup;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Names a cut, or the checkpoint of a running backup. Keys sort newest first.
///
/// @param source the incarnation of the cluster that wrote it
/// @param run a hash of the controller's activation, then random digits. That of a checkpoint also ends the name of
///     every piece and page that its run uploads. An incomplete cut has a mark, and the first digits of the hash
public record CutName(String source, long timeMs, String run) {
    private static final long LAST_MS = 999_999_999_999_999L;
    private static final Pattern FORM = Pattern.compile("([^/]+)/(\\d{15})-([0-9a-f]{16})");

    /// In the name, because that is all the metadata keeps of a cut. Hexadecimal, so that every release parses it.
    private static final String INCOMPLETE = "eeeeeeeeeeee";

    private static final int ACTIVATION_DIGITS = 8;

    public static @Nullable CutName parse(String path) {
        Matcher parts = FORM.matcher(path);
        return parts.matches()
                ? new CutName(parts.group(1), LAST_MS - Long.parseLong(parts.group(2)), parts.group(3))
                : null;
    }

    /// Whether the cut has [CutGaps].
    public boolean isIncomplete() {
        return run.startsWith(INCOMPLETE);
    }

    public CutName asIncomplete() {
        return new CutName(source, timeMs, INCOMPLETE + shortActivation());
    }

    /// As much of the activation's hash as the name has. It is random in the cuts of earlier releases.
    public String activation() {
        return isIncomplete() ? run.substring(INCOMPLETE.length()) : run.substring(0, ACTIVATION_DIGITS);
    }

    /// The part of it that every name has.
    public String shortActivation() {
        return activation().substring(0, run.length() - INCOMPLETE.length());
    }

    boolean sharesActivation(CutName other) {
        return activation().startsWith(other.activation()) || other.activation().startsWith(activation());
    }

    public String path() {
        return String.format(Locale.ROOT, "%s/%015d-%s", source, LAST_MS - timeMs, run);
    }
}
