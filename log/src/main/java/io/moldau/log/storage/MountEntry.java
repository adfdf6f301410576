package io.moldau.log.storage;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A line of `/proc/self/mountinfo`. The JDK's `FileStore` takes the first entry for a mount point, which is the hidden
/// one after an automount or a second mount.
///
/// @param source the device, by the name that it was mounted with
record MountEntry(String id, String parentId, String mountPoint, String type, String source) {

    private static final Pattern LINE = Pattern.compile("(?md)^(\\d+) (\\d+) \\S+ \\S+ (\\S+) .*? - (\\S+) (\\S*) ");
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");
    private static final String NO_PARENT = "";
    private static final Comparator<MountEntry> BY_DEPTH = Comparator.comparingInt(it -> it.mountPoint.length());

    /// The mount that has this path, which must be absolute and have no symbolic link.
    static Optional<MountEntry> find(byte[] mountInfo, String path) {
        List<MountEntry> above = LINE.matcher(new String(mountInfo, StandardCharsets.UTF_8))
                .results()
                .map(MountEntry::of)
                .filter(it -> it.mountPoint.equals("/") || (path + "/").startsWith(it.mountPoint + "/"))
                .toList();
        Set<String> ids = above.stream().map(MountEntry::id).collect(Collectors.toSet());
        // Of two children, the one nearer to the root hides the other.
        var children = new HashMap<String, MountEntry>();
        for (MountEntry entry : above) {
            boolean isRoot = entry.parentId.equals(entry.id) || !ids.contains(entry.parentId);
            children.merge(isRoot ? NO_PARENT : entry.parentId, entry, BinaryOperator.minBy(BY_DEPTH));
        }
        MountEntry visible = null;
        for (MountEntry next = children.remove(NO_PARENT); next != null; next = children.remove(next.id)) {
            visible = next;
        }
        return Optional.ofNullable(visible);
    }

    private static MountEntry of(MatchResult line) {
        return new MountEntry(
                line.group(1), line.group(2), unescape(line.group(3)), line.group(4), unescape(line.group(5)));
    }

    private static String unescape(String field) {
        return ESCAPE.matcher(field)
                .replaceAll(it -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(it.group(1), 8))));
    }
}
