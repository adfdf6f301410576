package io.moldau.common.acl;

/// What an ACL is about. [#ANY] stands in filters only.
public enum ResourceType {
    UNKNOWN(0),
    ANY(1),
    TOPIC(2),
    GROUP(3),
    CLUSTER(4),
    TRANSACTIONAL_ID(5),
    DELEGATION_TOKEN(6),
    USER(7);

    private static final ResourceType[] BY_CODE = new ResourceType[8];

    static {
        for (ResourceType value : values()) {
            BY_CODE[value.code] = value;
        }
    }

    private final byte code;

    ResourceType(int code) {
        this.code = (byte) code;
    }

    public byte code() {
        return code;
    }

    /// The one with this code, else [#UNKNOWN].
    public static ResourceType forCode(int code) {
        return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : UNKNOWN;
    }

    /// The name of the only resource of type [#CLUSTER].
    public static final String CLUSTER_NAME = "kafka-cluster";
}
