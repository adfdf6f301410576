package io.moldau.broker.authorizer;

import io.moldau.common.Uuid;
import io.moldau.common.acl.AclEntry;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.AclPermission;
import io.moldau.common.acl.PatternType;
import io.moldau.common.acl.ResourceType;
import io.moldau.metadata.image.AclsImage;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.record.MetadataRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// ACLs for tests: written in a line, or drawn.
final class Acls {

    private static final List<String> NAMES = List.of("a", "ab", "abc", "abd", "b", "ba", "c", "*");
    private static final List<String> HOSTS = List.of("*", "10.0.0.1", "10.0.0.0/24", "10.0.1.0/24", "::1");
    private static final List<AclOperation> OPERATIONS = List.of(
            AclOperation.ALL,
            AclOperation.READ,
            AclOperation.WRITE,
            AclOperation.DESCRIBE,
            AclOperation.ALTER,
            AclOperation.DESCRIBE_CONFIGS,
            AclOperation.ALTER_CONFIGS);

    private Acls() {}

    /// @param line such as `allow User:alice from * to READ TOPIC orders`; a name that ends in `...` is a prefix
    static AclEntry of(String line) {
        String[] words = line.split(" ", -1);
        boolean prefixed = words[7].endsWith("...");
        return new AclEntry(
                ResourceType.valueOf(words[6]),
                prefixed ? words[7].substring(0, words[7].length() - 3) : words[7],
                prefixed ? PatternType.PREFIXED : PatternType.LITERAL,
                words[1],
                words[3],
                AclOperation.valueOf(words[5]),
                words[0].equals("allow") ? AclPermission.ALLOW : AclPermission.DENY);
    }

    static List<AclEntry> random(RandomGenerator random, int count) {
        List<AclEntry> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            entries.add(new AclEntry(
                    random.nextInt(4) == 0 ? ResourceType.GROUP : ResourceType.TOPIC,
                    pick(random, NAMES),
                    random.nextBoolean() ? PatternType.LITERAL : PatternType.PREFIXED,
                    "User:" + pick(random, List.of("*", "alice", "bob")),
                    pick(random, HOSTS),
                    pick(random, OPERATIONS),
                    random.nextInt(4) == 0 ? AclPermission.DENY : AclPermission.ALLOW));
        }
        return entries;
    }

    static <T> T pick(RandomGenerator random, List<T> from) {
        return from.get(random.nextInt(from.size()));
    }

    static MetadataImage image(MetadataImage before, List<AclEntry> added, RandomGenerator random) {
        var delta = new MetadataDelta(before);
        delta.replayAll(added.stream()
                .map(entry -> MetadataRecords.of(AclsImage.toRecord(Uuid.random(random), entry)))
                .toList());
        return delta.current();
    }
}
