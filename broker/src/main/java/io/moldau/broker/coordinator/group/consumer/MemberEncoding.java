package io.moldau.broker.coordinator.group.consumer;

import io.moldau.common.MoldauVersion;

/// How members of consumer and share groups are stored. Both encodings are read at every level.
public enum MemberEncoding {
    /// Below level 5: states count from 1, and a member of the consumer protocol has no tag for classic metadata.
    /// Kafka reads the missing tag as a classic member.
    LEGACY,
    /// States count from 0, and the tag is an explicit null, on which releases before level 5 fail.
    KAFKA;

    public static MemberEncoding at(MoldauVersion level) {
        return level.isAtLeast(MoldauVersion.LEVEL_5) ? KAFKA : LEGACY;
    }

    public byte code(MemberState state) {
        return this == LEGACY || state == MemberState.UNKNOWN ? state.code() : (byte) (state.code() - 1);
    }

    /// A record does not name its encoding, but only a member with unrevoked partitions lists any to revoke.
    ///
    /// A static member that left during a revocation lists none and is read as another state. That is harmless: it
    /// returns in epoch 0, from which all three states are reconciled alike.
    static MemberState state(byte code, boolean hasPendingRevocation) {
        return switch (code) {
            case 0 -> MemberState.STABLE;
            case 1 -> hasPendingRevocation ? MemberState.UNREVOKED_PARTITIONS : MemberState.STABLE;
            case 2 -> hasPendingRevocation ? MemberState.UNREVOKED_PARTITIONS : MemberState.UNRELEASED_PARTITIONS;
            case 3 -> MemberState.UNRELEASED_PARTITIONS;
            default -> MemberState.UNKNOWN;
        };
    }
}
