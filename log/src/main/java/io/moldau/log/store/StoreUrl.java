package io.moldau.log.store;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The place of a store, as a setting names it. It is taken literally: there is no percent-encoding.
public sealed interface StoreUrl {

    /// @param path absolute
    record Directory(String path) implements StoreUrl {}

    /// @param prefix empty, or ending with `/`
    record Bucket(String bucket, String prefix) implements StoreUrl {}

    /// @throws IllegalArgumentException with the reason, which does not repeat the URL
    static StoreUrl parse(String url) {
        if (url.startsWith("file:")) {
            String path = url.substring(url.startsWith("file:///") ? "file://".length() : "file:".length());
            if (!path.startsWith("/") || path.startsWith("//") || path.indexOf(0) >= 0) {
                throw new IllegalArgumentException("the directory must be absolute, like file:/mnt/store");
            }
            return new Directory(path);
        }
        Matcher s3 = Pattern.compile("s3://([^/]*)/?(.*?)/?").matcher(url);
        if (!s3.matches()) {
            throw new IllegalArgumentException("it must begin with file: or s3://");
        }
        if (!s3.group(1).matches("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]")) {
            throw new IllegalArgumentException("a bucket's name has 3 to 63 lowercase letters, digits, '.' and '-';"
                    + " the server and the credentials have their own settings");
        }
        String prefix = s3.group(2);
        if (!prefix.isEmpty() && !ObjectKeys.isValid(prefix)) {
            throw new IllegalArgumentException(
                    "a prefix has up to 512 letters, digits, '.', '_', '-', '=' and '/', and no name begins with '.'");
        }
        return new Bucket(s3.group(1), prefix.isEmpty() ? "" : prefix + "/");
    }

    /// Empty if the value is a URL of a store, or empty.
    static String reasonAgainst(String url) {
        try {
            if (!url.isEmpty()) {
                parse(url);
            }
            return "";
        } catch (IllegalArgumentException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /// Empty if the value is the address of an S3 server, or empty.
    static String reasonAgainstEndpoint(String endpoint) {
        return endpoint.isEmpty()
                        || endpoint.matches(
                                "https?://([A-Za-z0-9.-]+|\\[[0-9a-fA-F:.]+])(:\\d{1,5})?(/[A-Za-z0-9._/-]*)?")
                ? ""
                : "it must be like https://HOST:PORT, without credentials";
    }
}
