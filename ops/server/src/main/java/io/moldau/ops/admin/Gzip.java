package io.moldau.ops.admin;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/// The gzip content coding of HTTP (RFC 9110, section 12.5.3). Functions.
final class Gzip {

    private static final int BUFFER_BYTES = 16 << 10;
    private static final Pattern NOT_ACCEPTABLE = Pattern.compile("q=0(\\.0*)?");

    private Gzip() {}

    /// @param headers the request's `Accept-Encoding` lines
    static boolean isAccepted(@Nullable List<String> headers) {
        if (headers == null) {
            return false;
        }
        for (String coding : String.join(",", headers).toLowerCase(Locale.ROOT).split(",", -1)) {
            String[] parts = coding.split(";", 2);
            if (parts[0].strip().equals("gzip")) {
                return parts.length == 1
                        || !NOT_ACCEPTABLE.matcher(parts[1].strip()).matches();
            }
        }
        return false;
    }

    /// At the fastest level: a scrape competes with clients for the processor.
    static OutputStream compressing(OutputStream out) throws IOException {
        return new GZIPOutputStream(out, BUFFER_BYTES) {
            {
                def.setLevel(Deflater.BEST_SPEED);
            }
        };
    }
}
