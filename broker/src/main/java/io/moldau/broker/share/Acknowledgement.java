package io.moldau.broker.share;

import java.util.List;

/// What a member says of records it holds.
///
/// @param first offset of the first one
/// @param last offset of the last one
/// @param types one of the constants for all of them, or one for each
public record Acknowledgement(long first, long last, List<Byte> types) {

    /// There is no record at the offset, or none for a consumer.
    public static final byte GAP = 0;

    public static final byte ACCEPT = 1;

    /// To be delivered again.
    public static final byte RELEASE = 2;

    public static final byte REJECT = 3;

    /// The member needs more time (KIP-1222).
    public static final byte RENEW = 4;

    /// Why a member cannot have meant these; empty if they are well formed: in order, without overlap, each with one
    /// type or one for each record, and the types known.
    ///
    /// @param renewing whether the request said that it renews locks
    public static String malformed(List<Acknowledgement> all, boolean renewing) {
        long before = -1;
        for (Acknowledgement it : all) {
            if (it.first > it.last) {
                return "the last offset " + it.last + " is before the first offset " + it.first;
            }
            if (it.first <= before) {
                return "offset " + it.first + " is acknowledged twice or out of order";
            }
            if (it.types.isEmpty() || (it.types.size() > 1 && it.types.size() != it.last - it.first + 1)) {
                return "offsets " + it.first + " to " + it.last + " need one acknowledge type or one each, not "
                        + it.types.size();
            }
            for (byte type : it.types) {
                if (type < GAP || type > RENEW) {
                    return "there is no acknowledge type " + type;
                }
                if (type == RENEW && !renewing) {
                    return "locks are renewed by requests of version 2 and up that say so (IsRenewAck)";
                }
            }
            before = it.last;
        }
        return "";
    }

    byte typeAt(long offset) {
        return types.size() == 1 ? types.getFirst() : types.get((int) (offset - first));
    }

    /// The last offset up to which all are of the type that `offset` has.
    long lastLike(long offset) {
        if (types.size() == 1) {
            return last;
        }
        long at = offset;
        while (at < last && typeAt(at + 1) == typeAt(offset)) {
            at++;
        }
        return at;
    }
}
