package io.moldau.metadata.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import io.moldau.common.MoldauVersion;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;

/// The stored directories use only some fields. A new number or type of any other would misread users' data unnoticed.
class ReleasedEncodingTest {
    /// By level, the checksum of the numbers and types of its fields and enum values.
    private static final Map<Integer, String> RELEASED = Map.ofEntries(
            Map.entry(0, "5ea253a6"),
            Map.entry(1, "00000000"),
            Map.entry(2, "91d1d1d2"),
            Map.entry(3, "a53eec4e"),
            Map.entry(4, "72c63079"),
            Map.entry(5, "00000000"),
            Map.entry(6, "6615d146"),
            Map.entry(7, "f93fad87"),
            Map.entry(8, "e4ef5648"),
            Map.entry(9, "57b48cbf"),
            Map.entry(10, "7c334ef5"),
            Map.entry(11, "cc50a355"),
            Map.entry(12, "aa112d1f"),
            Map.entry(13, "7b137b17"),
            Map.entry(14, "3534ae48"),
            Map.entry(15, "820216ed"),
            Map.entry(16, "5d69b643"));

    private final Map<String, String> encodings = new HashMap<>();

    @Test
    void releasedFieldsKeepTheirNumbersAndTypes() {
        FormatLevelsTest.FILES.forEach(file -> collect(file.getMessageTypes(), file.getEnumTypes()));
        var checksums = new TreeMap<Integer, String>();
        FormatLevelsTest.RELEASED.keySet().forEach(level -> checksums.put((int) level.level(), checksum(level)));

        assertThat(checksums)
                .as("if a level differs, restore its fields in the .proto files; if one is new, add its checksum")
                .isEqualTo(RELEASED);
    }

    private void collect(List<Descriptor> messages, List<EnumDescriptor> enums) {
        for (Descriptor message : messages) {
            for (var field : message.getFields()) {
                var declared = field.toProto();
                encodings.put(
                        FormatLevels.name(field),
                        field.getNumber() + " " + declared.getLabel() + " " + declared.getType() + " "
                                + declared.getTypeName() + " " + field.hasPresence());
            }
            collect(message.getNestedTypes(), message.getEnumTypes());
        }
        for (EnumDescriptor type : enums) {
            type.getValues().forEach(value -> encodings.put(FormatLevels.name(value), "" + value.getNumber()));
        }
    }

    private String checksum(MoldauVersion level) {
        var crc = new CRC32();
        FormatTable.ROWS.stream()
                .filter(row -> row.level() == level)
                .flatMap(FormatLevelsTest::names)
                .filter(encodings::containsKey)
                .sorted()
                .forEach(name -> crc.update((name + " " + encodings.get(name) + "\n").getBytes(UTF_8)));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }
}
