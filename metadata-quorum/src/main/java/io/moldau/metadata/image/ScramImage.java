package io.moldau.metadata.image;

import com.google.protobuf.ByteString;
import io.moldau.metadata.record.UserScramCredentialRecord;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;

/// What the cluster keeps of the passwords of those who log in by SCRAM (KIP-554, RFC 5802).
public record ScramImage(HashPMap<Key, Credential> credentials) {

    public static final ScramImage EMPTY = new ScramImage(HashTreePMap.empty());

    /// @param mechanism Kafka's code: 1 SCRAM-SHA-256, 2 SCRAM-SHA-512
    public record Key(String user, int mechanism) {}

    /// Enough to check a password, not to know it.
    public record Credential(ByteString salt, ByteString storedKey, ByteString serverKey, int iterations) {

        /// Without what must not get into logs.
        @Override
        public String toString() {
            return "Credential[iterations=" + iterations + "]";
        }
    }

    public @Nullable Credential credential(String user, int mechanism) {
        return credentials.get(new Key(user, mechanism));
    }

    ScramImage with(UserScramCredentialRecord record) {
        return new ScramImage(credentials.plus(
                new Key(record.getName(), record.getMechanism()),
                new Credential(
                        record.getSalt(), record.getStoredKey(), record.getServerKey(), record.getIterations())));
    }

    ScramImage without(Key key) {
        return new ScramImage(credentials.minus(key));
    }

    public static UserScramCredentialRecord toRecord(Key key, Credential credential) {
        return UserScramCredentialRecord.newBuilder()
                .setName(key.user())
                .setMechanism(key.mechanism())
                .setSalt(credential.salt())
                .setStoredKey(credential.storedKey())
                .setServerKey(credential.serverKey())
                .setIterations(credential.iterations())
                .build();
    }
}
