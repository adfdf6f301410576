package io.moldau.broker.authorizer;

import io.moldau.common.acl.AclEntry;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.AclPermission;
import io.moldau.common.acl.PatternType;
import io.moldau.common.acl.ResourceType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// ACLs in a form that tells quickly what they come to for a resource: one look for its name, a binary search for the
/// prefixes of its name, and no allocation. Immutable.
///
/// What rules say is a number: bit `n` for the operation of code `n` that is allowed, bit `16 + n` for one that is
/// denied. Zero: no rule is about the resource.
final class RuleTable {

    private static final int DENIED_SHIFT = 16;
    private static final int ALL_OPERATIONS = 0xfffc;

    /// Implied by the others, where those are allowed and not where they are denied.
    private static final int IMPLIES_DESCRIBE =
            bit(AclOperation.READ) | bit(AclOperation.WRITE) | bit(AclOperation.DELETE) | bit(AclOperation.ALTER);

    private final Map<ResourceType, OfType> types = new EnumMap<>(ResourceType.class);

    private record OfType(int everyName, Map<String, Integer> names, String[] prefixes, int[] ofPrefix, int[] shorter) {

        int find(String name) {
            Integer ofName = names.get(name);
            return everyName | (ofName == null ? 0 : ofName) | byPrefix(name);
        }

        /// The greatest entry that is not behind the name either is its longest prefix here, or has that as one of
        /// its own prefixes: all that lies between a prefix of the name and the name begins with that prefix.
        private int byPrefix(String name) {
            if (prefixes.length == 0) {
                return 0;
            }
            int at = Arrays.binarySearch(prefixes, name);
            at = at >= 0 ? at : -at - 2;
            while (at >= 0 && !name.startsWith(prefixes[at])) {
                at = shorter[at];
            }
            return at < 0 ? 0 : ofPrefix[at];
        }

        /// Operations allowed on at least one resource, be it one that does not exist yet.
        int somewhere() {
            int operations = allowed(everyName);
            for (String name : names.keySet()) {
                operations |= allowed(find(name));
            }
            for (int rules : ofPrefix) {
                operations |= allowed(everyName | rules);
            }
            return operations;
        }
    }

    private RuleTable() {}

    static RuleTable of(Iterable<AclEntry> entries) {
        Map<ResourceType, List<AclEntry>> byType = new EnumMap<>(ResourceType.class);
        entries.forEach(entry -> byType.computeIfAbsent(entry.resourceType(), type -> new ArrayList<>())
                .add(entry));
        RuleTable table = new RuleTable();
        byType.forEach((type, ofType) -> table.types.put(type, compile(ofType)));
        return table;
    }

    private static OfType compile(List<AclEntry> entries) {
        int everyName = 0;
        Map<String, Integer> names = new HashMap<>();
        TreeMap<String, Integer> prefixed = new TreeMap<>();
        for (AclEntry entry : entries) {
            int rule = rule(entry);
            if (entry.patternType() == PatternType.PREFIXED) {
                prefixed.merge(entry.resourceName(), rule, (one, other) -> one | other);
            } else if (entry.resourceName().equals(AclEntry.WILDCARD)) {
                everyName |= rule;
            } else {
                names.merge(entry.resourceName(), rule, (one, other) -> one | other);
            }
        }
        String[] prefixes = prefixed.keySet().toArray(String[]::new);
        int[] ofPrefix = new int[prefixes.length];
        int[] shorter = new int[prefixes.length];
        for (int i = 0; i < prefixes.length; i++) {
            int parent = i - 1;
            while (parent >= 0 && !prefixes[i].startsWith(prefixes[parent])) {
                parent = shorter[parent];
            }
            shorter[i] = parent;
            ofPrefix[i] = prefixed.getOrDefault(prefixes[i], 0) | (parent < 0 ? 0 : ofPrefix[parent]);
        }
        return new OfType(everyName, names, prefixes, ofPrefix, shorter);
    }

    private static int rule(AclEntry entry) {
        int operations = entry.operation() == AclOperation.ALL ? ALL_OPERATIONS : bit(entry.operation());
        if (entry.permission() != AclPermission.ALLOW) {
            return operations << DENIED_SHIFT;
        }
        if ((operations & IMPLIES_DESCRIBE) != 0) {
            operations |= bit(AclOperation.DESCRIBE);
        }
        if ((operations & bit(AclOperation.ALTER_CONFIGS)) != 0) {
            operations |= bit(AclOperation.DESCRIBE_CONFIGS);
        }
        return operations;
    }

    private static int bit(AclOperation operation) {
        return 1 << operation.code();
    }

    /// What the rules for a resource come to; 0 if there are none.
    int find(ResourceType type, String name) {
        @Nullable OfType ofType = types.get(type);
        return ofType == null ? 0 : ofType.find(name);
    }

    static boolean allows(int rules, AclOperation operation) {
        return (allowed(rules) & bit(operation)) != 0;
    }

    private static int allowed(int rules) {
        return rules & ~(rules >>> DENIED_SHIFT) & ALL_OPERATIONS;
    }

    /// Whether the operation is allowed on at least one resource of the type.
    boolean allowsSomewhere(AclOperation operation, ResourceType type) {
        @Nullable OfType ofType = types.get(type);
        return ofType != null && (ofType.somewhere() & bit(operation)) != 0;
    }

    /// Whether a rule is about every resource of the type.
    boolean coversAll(ResourceType type) {
        @Nullable OfType ofType = types.get(type);
        return ofType != null && ofType.everyName() != 0;
    }
}
