package io.moldau.metadata.image;

import io.moldau.common.Invariant;
import io.moldau.common.InvariantViolation;
import io.moldau.metadata.record.ConfigRecord;

/// What a configuration belongs to. A broker resource without a name is the default of all brokers.
public record ConfigResource(Type type, String name) {

    /// Kafka's resource types that can carry configuration.
    public enum Type {
        TOPIC(2),
        BROKER(4),
        BROKER_LOGGER(8),
        CLIENT_METRICS(16),
        GROUP(32);

        private final int code;

        Type(int code) {
            this.code = code;
        }

        public byte code() {
            return (byte) code;
        }

        /// @throws IllegalArgumentException if no type has this code
        public static Type forCode(int code) {
            for (Type type : values()) {
                if (type.code == code) {
                    return type;
                }
            }
            throw new IllegalArgumentException("no configuration resource type has the code " + code);
        }

        public static boolean exists(int code) {
            for (Type type : values()) {
                if (type.code == code) {
                    return true;
                }
            }
            return false;
        }
    }

    /// What a record is about.
    ///
    /// @throws InvariantViolation if that is of a type this release does not know
    public static ConfigResource of(ConfigRecord record) {
        int type = record.getResourceType();
        Invariant.check(Type.exists(type), () -> "a record configures a resource of type " + type + ", which is none");
        return new ConfigResource(Type.forCode(type), record.getResourceName());
    }

    public static ConfigResource topic(String name) {
        return new ConfigResource(Type.TOPIC, name);
    }

    public static ConfigResource broker(int id) {
        return new ConfigResource(Type.BROKER, Integer.toString(id));
    }

    /// The default of all brokers.
    public static ConfigResource brokerDefault() {
        return new ConfigResource(Type.BROKER, "");
    }
}
