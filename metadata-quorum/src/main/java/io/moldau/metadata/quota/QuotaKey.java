package io.moldau.metadata.quota;

import org.jspecify.annotations.Nullable;

/// What a quota limits, by the name it has in AlterClientQuotas (KIP-546).
public enum QuotaKey {
    /// Bytes of Produce requests a second.
    PRODUCER_BYTE_RATE("producer_byte_rate", Long.MAX_VALUE, "LONG"),
    /// Bytes of Fetch responses a second.
    CONSUMER_BYTE_RATE("consumer_byte_rate", Long.MAX_VALUE, "LONG"),
    /// Time of one thread spent on requests, in percent (KIP-124).
    REQUEST_PERCENTAGE("request_percentage", Double.MAX_VALUE, null),
    /// Partitions created and deleted a second (KIP-599).
    CONTROLLER_MUTATION_RATE("controller_mutation_rate", Double.MAX_VALUE, null),
    /// New connections a second; the only one of addresses (KIP-612).
    CONNECTION_CREATION_RATE("connection_creation_rate", Integer.MAX_VALUE, "INT");

    private final String text;
    private final double largest;
    private final @Nullable String wholeType;

    QuotaKey(String text, double largest, @Nullable String wholeType) {
        this.text = text;
        this.largest = largest;
        this.wholeType = wholeType;
    }

    /// As clients write it.
    public String text() {
        return text;
    }

    /// Whether it is for addresses and not for users and client ids.
    public boolean isOfAddresses() {
        return this == CONNECTION_CREATION_RATE;
    }

    public double largest() {
        return largest;
    }

    /// Kafka's name of its type if it must be a whole number, else null.
    public @Nullable String wholeType() {
        return wholeType;
    }

    /// The one of that name, null if there is none.
    public static @Nullable QuotaKey of(String text) {
        for (QuotaKey key : values()) {
            if (key.text.equals(text)) {
                return key;
            }
        }
        return null;
    }
}
