package io.moldau.broker.authorizer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.request.Rights;
import io.moldau.common.acl.AclEntry;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.AclPermission;
import io.moldau.common.acl.HostPattern;
import io.moldau.common.acl.PatternType;
import io.moldau.common.acl.ResourceType;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataProvenance;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.testing.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Who may do what, by the rules of Kafka's StandardAuthorizer.
class AclAuthorizerTest {

    private static final String HOST = "10.0.0.1";

    private final Random random = new Random(1);
    private final AclAuthorizer authorizer = new AclAuthorizer(Set.of("User:admin"), false);
    private MetadataImage image = MetadataImage.EMPTY;

    private void add(String... lines) {
        image = Acls.image(image, Arrays.stream(lines).map(Acls::of).toList(), random);
        publish(authorizer, image);
    }

    private static void publish(AclAuthorizer to, MetadataImage image) {
        to.onMetadataUpdate(new MetadataDelta(image), image, new LoaderManifest.Snapshot(MetadataProvenance.EMPTY, 0));
    }

    private boolean may(String user, AclOperation operation, String topic) {
        return authorizer.of("User:" + user, HOST).allow(operation, ResourceType.TOPIC, topic);
    }

    @Test
    void nothingIsAllowedWithoutAnAclButToSuperUsers() {
        assertThat(may("admin", AclOperation.WRITE, "t")).isTrue();
        assertThat(may("alice", AclOperation.WRITE, "t")).isFalse();
        add();
        assertThat(may("admin", AclOperation.WRITE, "t")).isTrue();
        assertThat(may("alice", AclOperation.WRITE, "t")).isFalse();
    }

    @Test
    void aChangeCountsAtOnceForASenderThatIsConnected() {
        Rights alice = authorizer.of("User:alice", HOST);
        assertThat(alice.allow(AclOperation.READ, ResourceType.TOPIC, "t")).isFalse();
        add("allow User:alice from * to READ TOPIC t");
        assertThat(alice.allow(AclOperation.READ, ResourceType.TOPIC, "t")).isTrue();
        add("deny User:* from 10.0.0.0/8 to READ TOPIC t");
        assertThat(alice.allow(AclOperation.READ, ResourceType.TOPIC, "t")).isFalse();
        publish(authorizer, MetadataImage.EMPTY);
        assertThat(alice.allow(AclOperation.READ, ResourceType.TOPIC, "t")).isFalse();
    }

    @Test
    void operationsImplyOthersWhereTheyAreAllowedOnly() {
        add(
                "allow User:alice from * to WRITE TOPIC t",
                "allow User:alice from * to ALTER_CONFIGS TOPIC t",
                "allow User:bob from * to ALL TOPIC t",
                "deny User:bob from * to READ TOPIC t");
        assertThat(may("alice", AclOperation.DESCRIBE, "t")).isTrue();
        assertThat(may("alice", AclOperation.DESCRIBE_CONFIGS, "t")).isTrue();
        assertThat(may("alice", AclOperation.READ, "t")).isFalse();
        assertThat(may("bob", AclOperation.READ, "t")).isFalse();
        assertThat(may("bob", AclOperation.DESCRIBE, "t")).isTrue();
    }

    @Test
    void aResourceWithoutAnyAclIsEverybodysWhereThatIsSet() {
        var open = new AclAuthorizer(Set.of(), true);
        Rights bob = open.of("User:bob", HOST);
        assertThat(bob.allow(AclOperation.READ, ResourceType.TOPIC, "t"))
                .as("before there are ACLs")
                .isFalse();
        publish(open, Acls.image(image, List.of(Acls.of("allow User:alice from * to READ TOPIC t...")), random));
        assertThat(bob.allow(AclOperation.READ, ResourceType.TOPIC, "other")).isTrue();
        assertThat(bob.allow(AclOperation.READ, ResourceType.TOPIC, "tt")).isFalse();
        assertThat(bob.maySomewhere(AclOperation.WRITE, ResourceType.TOPIC)).isTrue();
    }

    @Test
    void somewhereIsWhereNoDenialCoversTheAllowance() {
        add(
                "allow User:alice from * to WRITE TOPIC ab...",
                "deny User:alice from * to WRITE TOPIC a...",
                "deny User:bob from * to WRITE TOPIC abc",
                "allow User:bob from * to WRITE TOPIC ab...",
                "allow User:eve from 10.0.1.0/24 to WRITE TOPIC t");
        assertThat(authorizer.of("User:alice", HOST).maySomewhere(AclOperation.WRITE, ResourceType.TOPIC))
                .isFalse();
        assertThat(authorizer.of("User:bob", HOST).maySomewhere(AclOperation.WRITE, ResourceType.TOPIC))
                .isTrue();
        assertThat(authorizer.of("User:eve", HOST).maySomewhere(AclOperation.WRITE, ResourceType.TOPIC))
                .isFalse();
        assertThat(authorizer.of("User:eve", "10.0.1.9").maySomewhere(AclOperation.WRITE, ResourceType.TOPIC))
                .isTrue();
    }

    /// The tables against a plain look at every ACL, while ACLs come.
    @Seeds(count = 40)
    void tablesSayWhatEveryAclTakenOneByOneSays(long seed) {
        var drawn = new Random(seed);
        boolean everyone = drawn.nextBoolean();
        var tested = new AclAuthorizer(Set.of(), everyone);
        List<AclEntry> all = new ArrayList<>();
        MetadataImage now = MetadataImage.EMPTY;
        for (int round = 0; round < 5; round++) {
            List<AclEntry> added = Acls.random(drawn, drawn.nextInt(8));
            all.addAll(added);
            now = Acls.image(now, added, drawn);
            publish(tested, now);
            for (int i = 0; i < 60; i++) {
                String principal = "User:" + Acls.pick(drawn, List.of("alice", "bob", "eve"));
                String address = Acls.pick(drawn, List.of(HOST, "10.0.1.7", "0:0:0:0:0:0:0:1"));
                AclOperation operation = Acls.pick(
                        drawn,
                        List.of(
                                AclOperation.READ,
                                AclOperation.DESCRIBE,
                                AclOperation.DESCRIBE_CONFIGS,
                                AclOperation.CREATE));
                String name = Acls.pick(drawn, List.of("a", "ab", "abc", "abcd", "b", "bab", "c", "zz", "aa"));
                assertThat(tested.of(principal, address).allow(operation, ResourceType.TOPIC, name))
                        .as("%s from %s to %s %s by %s", principal, address, operation, name, all)
                        .isEqualTo(plain(all, principal, address, operation, name, everyone));
            }
        }
    }

    private static boolean plain(
            List<AclEntry> all,
            String principal,
            String address,
            AclOperation operation,
            String name,
            boolean everyone) {
        List<AclEntry> about = all.stream()
                .filter(entry -> entry.resourceType() == ResourceType.TOPIC)
                .filter(entry -> entry.patternType() == PatternType.PREFIXED
                        ? name.startsWith(entry.resourceName())
                        : entry.resourceName().equals("*")
                                || entry.resourceName().equals(name))
                .toList();
        if (about.isEmpty()) {
            return everyone;
        }
        boolean allowed = false;
        for (AclEntry entry : about) {
            boolean sender =
                    entry.principal().equals("User:*") || entry.principal().equals(principal);
            if (!sender || !HostPattern.matches(entry.host(), address)) {
                continue;
            }
            AclOperation rule = entry.operation();
            boolean same = rule == AclOperation.ALL || rule == operation;
            if (entry.permission() == AclPermission.DENY) {
                if (same) {
                    return false;
                }
                continue;
            }
            allowed |= same
                    || (operation == AclOperation.DESCRIBE
                            && Set.of(AclOperation.READ, AclOperation.WRITE, AclOperation.DELETE, AclOperation.ALTER)
                                    .contains(rule))
                    || (operation == AclOperation.DESCRIBE_CONFIGS && rule == AclOperation.ALTER_CONFIGS);
        }
        return allowed;
    }
}
