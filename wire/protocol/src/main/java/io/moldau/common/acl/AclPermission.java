package io.moldau.common.acl;

/// Whether an ACL lets somebody do something or keeps them from it. [#ANY] stands in filters only.
public enum AclPermission {
    UNKNOWN(0),
    ANY(1),
    DENY(2),
    ALLOW(3);

    private static final AclPermission[] BY_CODE = new AclPermission[4];

    static {
        for (AclPermission value : values()) {
            BY_CODE[value.code] = value;
        }
    }

    private final byte code;

    AclPermission(int code) {
        this.code = (byte) code;
    }

    public byte code() {
        return code;
    }

    /// The one with this code, else [#UNKNOWN].
    public static AclPermission forCode(int code) {
        return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : UNKNOWN;
    }
}
