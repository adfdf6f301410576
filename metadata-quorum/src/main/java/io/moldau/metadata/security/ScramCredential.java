package io.moldau.metadata.security;

/// What a server keeps of a password (RFC 5802): enough to check it, not to know it.
public record ScramCredential(byte[] salt, byte[] storedKey, byte[] serverKey, int iterations) {

    /// Takes some milliseconds.
    public static ScramCredential of(ScramHash hash, byte[] password, byte[] salt, int iterations) {
        byte[] salted = hash.salted(password, salt, iterations);
        return new ScramCredential(salt, hash.storedKey(hash.clientKey(salted)), hash.serverKey(salted), iterations);
    }

    /// Without what must not get into logs.
    @Override
    public String toString() {
        return "ScramCredential[iterations=" + iterations + "]";
    }
}
