package io.moldau.broker.backup;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Names a cut, or the checkpoint of a running backup. Keys sort newest first.
///
/// @param source the incarnation of the cluster that wrote it
/// @param run random; also ends the name of every piece and page that the run uploads. In the name of an incomplete
///     cut, a mark replaces its first digits
public record CutName(String source, long timeMs, String run) {
    private static final long LAST_MS = 999_999_999_999_999L;
    private static final Pattern FORM = Pattern.compile("([^/]+)/(\\d{15})-([0-9a-f]{16})");

    /// In the name, because that is all the metadata keeps of a cut. Hexadecimal, so that every release parses it.
    private static final String INCOMPLETE = "eeeeeeeeeeee";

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
        return new CutName(source, timeMs, INCOMPLETE + run.substring(INCOMPLETE.length()));
    }

    public String path() {
        return String.format(Locale.ROOT, "%s/%015d-%s", source, LAST_MS - timeMs, run);
    }
}
