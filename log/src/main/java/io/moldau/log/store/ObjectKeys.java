package io.moldau.log.store;

import io.moldau.log.store.StoreException.Kind;
import java.util.regex.Pattern;

/// The keys that every store accepts. Keys are also read from manifests, so a bad one must not leave a store's
/// directory.
public final class ObjectKeys {

    /// Leaves space for a prefix within S3's 1,024 bytes.
    private static final int MAX_LENGTH = 512;

    /// ASCII, so that Java and S3 sort keys alike. Names that begin with a dot are the store's own.
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_=-][A-Za-z0-9._=-]{0,199}");

    private ObjectKeys() {}

    public static boolean isValid(String key) {
        if (key.length() > MAX_LENGTH) {
            return false;
        }
        for (String name : key.split("/", -1)) {
            if (!NAME.matcher(name).matches()) {
                return false;
            }
        }
        return true;
    }

    /// Returns a valid key.
    public static String check(String key) throws StoreException {
        if (!isValid(key)) {
            throw new StoreException(Kind.CORRUPT, "'" + key + "' is not a valid object key.");
        }
        return key;
    }

    /// Returns a prefix that a valid key can have.
    public static String checkPrefix(String prefix) throws StoreException {
        if (!isValid(prefix + "x")) {
            throw new StoreException(Kind.CORRUPT, "'" + prefix + "' is not a valid prefix of object keys.");
        }
        return prefix;
    }
}
