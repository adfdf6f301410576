package io.moldau.broker.coordinator.group;

/// The groups whose offsets say how far `moldau queue redrive` has read a dead-letter topic. They do not expire: the
/// topic may keep its records for longer, and the next redrive would publish all of them again.
public final class RedriveGroups {

    private static final String PREFIX = "moldau-redrive-";

    private RedriveGroups() {}

    public static String of(String shareGroup) {
        return PREFIX + shareGroup;
    }

    static boolean includes(String groupId) {
        return groupId.startsWith(PREFIX);
    }
}
