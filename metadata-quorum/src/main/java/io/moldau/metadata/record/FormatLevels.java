package io.moldau.metadata.record;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Says which level of `moldau.version` a metadata record or a request between nodes needs, by [FormatTable].
///
/// Protobuf's reflection is slow to load and to use, so it runs only if a level above the one in question has
/// added to an older type, and visits only the fields that can lead to such an addition. Any thread.
public final class FormatLevels {

    public static final FormatLevels CURRENT = new FormatLevels(FormatTable.ROWS);

    private static final String PROTO_PACKAGE = "moldau.metadata.";

    /// @param type a message or an enum, without the package
    /// @param members the fields or values that it has from this level on, separated by spaces
    public record Row(MoldauVersion level, String type, String members) {}

    /// @param what the message, field or enum value with the highest level
    public record Need(MoldauVersion level, String what) {}

    private static final Need NONE = new Need(MoldauVersion.LEVEL_0, "");

    /// The level of each type's first row.
    private final Map<String, MoldauVersion> types = new HashMap<>();
    /// The members of later rows, as `Type.member`.
    private final Map<String, MoldauVersion> additions = new HashMap<>();
    private final MoldauVersion lastAddition;
    private final Map<Descriptor, List<FieldDescriptor>> fieldsToVisit = new ConcurrentHashMap<>();

    /// @param rows in the order of their levels
    public FormatLevels(List<Row> rows) {
        MoldauVersion last = MoldauVersion.LEVEL_0;
        for (Row row : rows) {
            if (types.putIfAbsent(row.type(), row.level()) != null) {
                for (String member : row.members().split(" ", -1)) {
                    additions.put(row.type() + "." + member, row.level());
                }
                last = row.level();
            }
        }
        this.lastAddition = last;
    }

    /// What the message needs beyond this level, or null if the level is enough.
    public @Nullable Need beyond(MoldauVersion level, MessageLite message) {
        if (level == MoldauVersion.LATEST) {
            return null;
        }
        String type = message.getClass().getSimpleName();
        Need need = new Need(types.getOrDefault(type, MoldauVersion.LEVEL_0), type);
        if (!level.isAtLeast(lastAddition)) {
            need = higher(need, additionsIn((Message) message));
        }
        return level.isAtLeast(need.level()) ? null : need;
    }

    /// The lowest level at which the message may be sent.
    public MoldauVersion needed(MessageLite message) {
        Need need = beyond(MoldauVersion.OLDEST, message);
        return need == null ? MoldauVersion.OLDEST : need.level();
    }

    /// Refuses a record or a request that a node of the cluster's level could not read.
    ///
    /// @throws ApiException with UNSUPPORTED_VERSION
    public void require(MoldauVersion finalized, MessageLite message) {
        Need need = beyond(finalized, message);
        if (need != null) {
            throw new ApiException(
                    Errors.UNSUPPORTED_VERSION,
                    need.what() + " needs level " + need.level().level() + " of " + MoldauVersion.FEATURE
                            + ", and the cluster is at level " + finalized.level()
                            + ". Upgrade all nodes, then run 'moldau upgrade finalize'.");
        }
    }

    private Need additionsIn(Message message) {
        Need need = NONE;
        for (FieldDescriptor field :
                fieldsToVisit.computeIfAbsent(message.getDescriptorForType(), this::relevantFields)) {
            List<?> values = field.isRepeated()
                    ? (List<?>) message.getField(field)
                    : message.hasField(field) ? List.of(message.getField(field)) : List.of();
            if (!values.isEmpty()) {
                need = higher(need, addition(field));
            }
            for (Object value : values) {
                if (value instanceof Message inner) {
                    need = higher(need, additionsIn(inner));
                } else if (value instanceof EnumValueDescriptor constant) {
                    need = higher(need, addition(constant));
                }
            }
        }
        return need;
    }

    private List<FieldDescriptor> relevantFields(Descriptor type) {
        return type.getFields().stream()
                .filter(field -> leadsToAddition(field, new HashSet<>()))
                .toList();
    }

    private boolean leadsToAddition(FieldDescriptor field, Set<Descriptor> seen) {
        return additions.containsKey(name(field))
                || switch (field.getJavaType()) {
                    case ENUM ->
                        field.getEnumType().getValues().stream().anyMatch(value -> additions.containsKey(name(value)));
                    case MESSAGE ->
                        seen.add(field.getMessageType())
                                && field.getMessageType().getFields().stream()
                                        .anyMatch(inner -> leadsToAddition(inner, seen));
                    default -> false;
                };
    }

    private Need addition(GenericDescriptor member) {
        String name = name(member);
        MoldauVersion level = additions.get(name);
        return level == null ? NONE : new Need(level, name);
    }

    /// As the table writes it.
    static String name(GenericDescriptor described) {
        return described.getFullName().substring(PROTO_PACKAGE.length());
    }

    private static Need higher(Need one, Need other) {
        return one.level().isAtLeast(other.level()) ? one : other;
    }
}
