package io.moldau.common.acl;

/// How the name in an ACL matches names of resources (KIP-290). [#ANY] and [#MATCH] stand in filters only.
public enum PatternType {
    UNKNOWN(0),
    ANY(1),
    MATCH(2),
    LITERAL(3),
    PREFIXED(4);

    private static final PatternType[] BY_CODE = new PatternType[5];

    static {
        for (PatternType value : values()) {
            BY_CODE[value.code] = value;
        }
    }

    private final byte code;

    PatternType(int code) {
        this.code = (byte) code;
    }

    public byte code() {
        return code;
    }

    /// The one with this code, else [#UNKNOWN].
    public static PatternType forCode(int code) {
        return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : UNKNOWN;
    }
}
