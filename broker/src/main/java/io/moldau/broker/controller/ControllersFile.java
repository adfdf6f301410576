package io.moldau.broker.controller;

import io.moldau.common.MoldauVersion;
import io.moldau.common.disk.FileFormat;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/// The content of `moldau-controllers`: properties behind a checksum line.
///
/// @param configured the controllers that the node's settings named when it was written
/// @param current the other controllers as the cluster reported them
record ControllersFile(List<ControllerAddress> configured, List<ControllerAddress> current) {

    static final String NAME = "moldau-controllers";

    byte[] encode(MoldauVersion stamp) {
        return withChecksum("configured=" + text(configured) + "\ncurrent=" + text(current) + "\nversion="
                        + FileFormat.CONTROLLERS.version(stamp) + "\n")
                .getBytes(StandardCharsets.UTF_8);
    }

    /// @throws IOException if it is corrupt or of a newer version
    static ControllersFile decode(byte[] bytes) throws IOException {
        String content = new String(bytes, StandardCharsets.UTF_8);
        String fields = content.substring(content.indexOf('\n') + 1);
        if (!content.equals(withChecksum(fields))) {
            throw new IOException("its checksum is wrong");
        }
        try {
            var properties = new Properties();
            properties.load(new StringReader(fields));
            FileFormat.CONTROLLERS.checkReadable(NAME, Long.parseLong(properties.getProperty("version", "")));
            return new ControllersFile(
                    addresses(properties.getProperty("configured", "")),
                    addresses(properties.getProperty("current", "")));
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new IOException("it is corrupt: " + e.getMessage(), e);
        }
    }

    private static String text(List<ControllerAddress> addresses) {
        return addresses.stream()
                .map(address -> address.host() + ":" + address.port())
                .collect(Collectors.joining(","));
    }

    private static List<ControllerAddress> addresses(String text) {
        return Arrays.stream(text.split(",", -1))
                .filter(address -> !address.isEmpty())
                .map(address -> {
                    int colon = address.lastIndexOf(':');
                    return new ControllerAddress(
                            ControllerAddress.UNKNOWN,
                            address.substring(0, colon),
                            Integer.parseInt(address.substring(colon + 1)));
                })
                .toList();
    }

    private static String withChecksum(String fields) {
        var crc = new CRC32C();
        crc.update(fields.getBytes(StandardCharsets.UTF_8));
        return "#checksum=" + Long.toHexString(crc.getValue()) + "\n" + fields;
    }
}
