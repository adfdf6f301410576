package io.moldau.broker.authorizer;

import io.moldau.broker.request.Rights;
import io.moldau.common.Uuid;
import io.moldau.common.acl.AclEntry;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.HostPattern;
import io.moldau.common.acl.ResourceType;
import io.moldau.metadata.image.AclsImage;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashPMap;

/// Kafka's StandardAuthorizer: super users may do everything; a DENY counts before any ALLOW; where no ACL says
/// anything, nothing is allowed, or everything where it is set so.
///
/// The metadata loader publishes the ACLs, everybody reads. A sender's own ACLs are brought into a [RuleTable] at
/// its first question, and again when one of them has changed: those of others cost it nothing.
public final class AclAuthorizer implements Authorizer, MetadataPublisher {

    /// Tables kept for senders to come; each is made again when needed.
    private static final int MAX_TABLES = 10_000;

    private final Set<String> superUsers;
    private final boolean allowEveryone;
    private final ConcurrentHashMap<Sender, Table> tables = new ConcurrentHashMap<>();

    /// Null until the first metadata is there: until then only super users may do anything.
    private volatile @Nullable Rules rules;

    /// The ACLs that hold.
    ///
    /// @param named tells which resources have an ACL at all; null where that makes no difference
    private record Rules(AclsImage acls, @Nullable RuleTable named) {}

    private record Sender(String principal, String address) {}

    /// What holds for a sender, and the ACLs it was made of.
    private record Table(HashPMap<Uuid, AclEntry> own, HashPMap<Uuid, AclEntry> everybodys, RuleTable rules) {

        boolean isOf(HashPMap<Uuid, AclEntry> nowOwn, HashPMap<Uuid, AclEntry> nowEverybodys) {
            return own == nowOwn && everybodys == nowEverybodys;
        }
    }

    /// @param superUsers principals such as `User:admin`
    /// @param allowEveryone whether a resource without any ACL is everybody's
    public AclAuthorizer(Set<String> superUsers, boolean allowEveryone) {
        this.superUsers = Set.copyOf(superUsers);
        this.allowEveryone = allowEveryone;
    }

    @Override
    public Rights of(String principal, String address) {
        return superUsers.contains(principal) ? Rights.ALL : new OfSender(new Sender(principal, address));
    }

    @Override
    public String name() {
        return "authorizer";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        AclsImage acls = newImage.security().acls();
        Rules now = rules;
        if (now == null || now.acls() != acls) {
            rules = new Rules(acls, allowEveryone ? RuleTable.of(acls.entries().values()) : null);
        }
    }

    private Table table(Sender sender, AclsImage acls) {
        HashPMap<Uuid, AclEntry> own = acls.of(sender.principal());
        HashPMap<Uuid, AclEntry> everybodys = acls.of(AclEntry.EVERYBODY);
        Table known = tables.get(sender);
        if (known != null && known.isOf(own, everybodys)) {
            return known;
        }
        List<AclEntry> entries = new ArrayList<>();
        addThose(own, sender.address(), entries);
        if (!sender.principal().equals(AclEntry.EVERYBODY)) {
            addThose(everybodys, sender.address(), entries);
        }
        Table made = new Table(own, everybodys, RuleTable.of(entries));
        if (tables.size() >= MAX_TABLES) {
            tables.clear();
        }
        tables.put(sender, made);
        return made;
    }

    private static void addThose(HashPMap<Uuid, AclEntry> from, String address, List<AclEntry> to) {
        for (AclEntry entry : from.values()) {
            if (HostPattern.matches(entry.host(), address)) {
                to.add(entry);
            }
        }
    }

    private final class OfSender implements Rights {
        private final Sender sender;

        /// Of the rules last asked for.
        private volatile @Nullable Current current;

        OfSender(Sender sender) {
            this.sender = sender;
        }

        private record Current(Rules from, RuleTable table) {}

        private @Nullable Current current() {
            Rules now = rules;
            Current known = current;
            if (now == null || (known != null && known.from() == now)) {
                return known;
            }
            Current made = new Current(now, table(sender, now.acls()).rules());
            current = made;
            return made;
        }

        @Override
        public boolean allow(AclOperation operation, ResourceType type, String name) {
            Current now = current();
            if (now == null) {
                return false;
            }
            int found = now.table().find(type, name);
            return RuleTable.allows(found, operation) || (found == 0 && isNobodys(now.from(), type, name));
        }

        private static boolean isNobodys(Rules rules, ResourceType type, String name) {
            RuleTable named = rules.named();
            return named != null && named.find(type, name) == 0;
        }

        @Override
        public boolean maySomewhere(AclOperation operation, ResourceType type) {
            Current now = current();
            if (now == null) {
                return false;
            }
            RuleTable named = now.from().named();
            return now.table().allowsSomewhere(operation, type) || (named != null && !named.coversAll(type));
        }
    }
}
