package io.moldau.log.store;

import org.jspecify.annotations.Nullable;

/// A failed operation on a store. It is no IOException, because those take a log directory offline. Its message has no
/// credentials.
public final class StoreException extends Exception {

    private static final long serialVersionUID = 1L;

    /// Why the operation failed.
    public enum Kind {
        /// The store works and has no such object.
        NOT_FOUND,
        /// The credentials are wrong or lack a permission.
        DENIED,
        /// The store asks for fewer requests.
        THROTTLED,
        /// It is unreachable, slow, full or failing.
        UNAVAILABLE,
        /// The settings name no usable store.
        MISCONFIGURED,
        /// An object has the wrong size, checksum or content.
        CORRUPT,
        /// A newer release wrote the object.
        NEWER_FORMAT,
        /// The bytes of an upload could not be read, or were corrupt. The store is not at fault.
        SOURCE
    }

    private final Kind kind;

    public StoreException(Kind kind, String message) {
        this(kind, message, null);
    }

    public StoreException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    public static StoreException notFound(ObjectStore store, String key) {
        return new StoreException(Kind.NOT_FOUND, "Object '" + key + "' is missing in " + store.location() + ".");
    }

    /// @param what completes "is corrupt:"
    public static StoreException corrupt(ObjectStore store, String key, String what) {
        return new StoreException(
                Kind.CORRUPT, "Object '" + key + "' in " + store.location() + " is corrupt: " + what + ".");
    }

    public static StoreException tooShort(ObjectStore store, String key, long expectedBytes) {
        return corrupt(store, key, "it has fewer than " + expectedBytes + " bytes");
    }

    public static StoreException tooLarge(ObjectStore store, String key, long bytes, int maxBytes) {
        return corrupt(store, key, "it has " + bytes + " bytes, and at most " + maxBytes + " are expected");
    }

    public Kind kind() {
        return kind;
    }
}
