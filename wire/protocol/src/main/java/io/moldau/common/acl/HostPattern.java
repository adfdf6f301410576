package io.moldau.common.acl;

import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/// What the host of an ACL stands for: every address, one, or a network such as `10.0.0.0/8` or `fd00::/8`. Names
/// are not looked up: an entry with one matches nobody, as in Kafka.
public final class HostPattern {

    private static final char NETWORK = '/';

    private HostPattern() {}

    /// Whether the address, as text without port, is one of those the pattern means.
    public static boolean matches(String pattern, String address) {
        if (pattern.equals(AclEntry.WILDCARD) || pattern.equals(address)) {
            return true;
        }
        int slash = pattern.indexOf(NETWORK);
        byte @Nullable [] wanted = bytes(slash < 0 ? pattern : pattern.substring(0, slash));
        byte @Nullable [] actual = bytes(address);
        if (wanted == null || actual == null || wanted.length != actual.length) {
            return false;
        }
        int bits = slash < 0 ? wanted.length * Byte.SIZE : prefixLength(pattern.substring(slash + 1), wanted.length);
        return bits >= 0 && haveInCommon(wanted, actual, bits);
    }

    /// Why the pattern cannot be the host of an ACL; empty if it can.
    public static String reasonAgainst(String pattern) {
        if (pattern.isEmpty()) {
            return "The ACL names no host. Give an address, a network, or * for all.";
        }
        int slash = pattern.indexOf(NETWORK);
        if (slash < 0) {
            return "";
        }
        byte @Nullable [] network = bytes(pattern.substring(0, slash));
        if (network == null) {
            return "'" + pattern + "' is not a valid network: the part before the slash is not an address";
        }
        return prefixLength(pattern.substring(slash + 1), network.length) < 0
                ? "'" + pattern + "' is not a valid network: the prefix length must be from 0 to "
                        + network.length * Byte.SIZE
                : "";
    }

    private static boolean haveInCommon(byte[] one, byte[] other, int bits) {
        int whole = bits / Byte.SIZE;
        for (int i = 0; i < whole; i++) {
            if (one[i] != other[i]) {
                return false;
            }
        }
        int rest = bits % Byte.SIZE;
        return rest == 0 || ((one[whole] ^ other[whole]) & 0xff) >>> (Byte.SIZE - rest) == 0;
    }

    /// -1 if that is none for an address of so many bytes.
    private static int prefixLength(String text, int addressBytes) {
        if (text.isEmpty() || text.length() > 3 || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
            return -1;
        }
        int bits = Integer.parseInt(text);
        return bits <= addressBytes * Byte.SIZE ? bits : -1;
    }

    private static byte @Nullable [] bytes(String address) {
        // A name would make the parser throw, which costs more than this look.
        if (address.isEmpty() || Character.digit(address.charAt(0), 16) < 0 && address.charAt(0) != ':') {
            return null;
        }
        try {
            return InetAddress.ofLiteral(address).getAddress();
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
