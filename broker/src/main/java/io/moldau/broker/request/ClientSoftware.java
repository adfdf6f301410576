package io.moldau.broker.request;

/// What a client's library calls itself in ApiVersions (KIP-511). Kept for as long as the connection is, so what is
/// longer than any real name is cut.
public record ClientSoftware(String name, String version) {

    /// Of a client that has not said it; in Kafka's words.
    public static final ClientSoftware UNKNOWN = new ClientSoftware("unknown", "unknown");

    private static final int LONGEST = 128;

    public ClientSoftware {
        name = cut(name);
        version = cut(version);
    }

    /// Whether it is Apache Kafka's Java client.
    public boolean isJava() {
        return name.equals("apache-kafka-java");
    }

    private static String cut(String text) {
        return text.length() <= LONGEST ? text : text.substring(0, LONGEST);
    }
}
