package io.moldau.broker.sasl.kerberos;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// Until when a client's ticket is good. The JDK's acceptor knows and does not tell, so the ticket is opened once
/// more, with the same key (RFC 4120, section 5.3; RFC 3962; RFC 8009). Pure.
final class TicketEnd {

    /// Kerberos takes a ticket for so long after its end, since clocks differ.
    static final long CLOCK_SKEW_MS = TimeUnit.MINUTES.toMillis(5);

    /// What a ticket's keys are derived for.
    private static final int USAGE = 2;

    private static final byte TO_ENCRYPT = (byte) 0xAA;
    private static final byte TO_CHECK = 0x55;

    private static final int BLOCK = 16;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'");

    /// A key of the service.
    ///
    /// @param type Kerberos' number of its encryption type
    record Key(int type, byte[] bytes) {}

    /// How a type encrypts.
    ///
    /// @param macBytes how much of the checksum stands behind the text
    /// @param checkKeyBytes length of the key of the checksum
    private record Encryption(String mac, int macBytes, int keyBytes, int checkKeyBytes) {

        static @Nullable Encryption of(int type) {
            return switch (type) {
                case 17 -> new Encryption("HmacSHA1", 12, 16, 16);
                case 18 -> new Encryption("HmacSHA1", 12, 32, 32);
                case 19 -> new Encryption("HmacSHA256", 16, 16, 16);
                case 20 -> new Encryption("HmacSHA384", 24, 32, 24);
                default -> null; // older ones, which the JDK takes only when told to
            };
        }

        boolean isOfSha1() {
            return mac.equals("HmacSHA1");
        }

        /// Null if the text was not encrypted with this key.
        byte @Nullable [] decrypt(byte[] key, byte[] encrypted) throws GeneralSecurityException {
            int length = encrypted.length - macBytes;
            if (length < BLOCK) {
                return null;
            }
            Cipher cipher = Cipher.getInstance("AES/CTS/NoPadding");
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    new SecretKeySpec(derived(key, TO_ENCRYPT, keyBytes), "AES"),
                    new IvParameterSpec(new byte[BLOCK]));
            byte[] text = cipher.doFinal(encrypted, 0, length);
            Mac checksum = Mac.getInstance(mac);
            checksum.init(new SecretKeySpec(derived(key, TO_CHECK, checkKeyBytes), mac));
            if (isOfSha1()) {
                checksum.update(text);
            } else {
                checksum.update(new byte[BLOCK]);
                checksum.update(encrypted, 0, length);
            }
            byte[] expected = Arrays.copyOf(checksum.doFinal(), macBytes);
            byte[] found = Arrays.copyOfRange(encrypted, length, encrypted.length);
            return MessageDigest.isEqual(expected, found) ? Arrays.copyOfRange(text, BLOCK, text.length) : null;
        }

        private byte[] derived(byte[] key, byte purpose, int bytes) throws GeneralSecurityException {
            ByteBuffer constant = ByteBuffer.allocate(5).putInt(USAGE).put(purpose);
            ByteBuffer result = ByteBuffer.allocate(Math.ceilDiv(bytes, BLOCK) * BLOCK);
            if (isOfSha1()) {
                Cipher cipher = Cipher.getInstance("AES/CBC/NoPadding");
                byte[] block = folded(constant.array());
                while (result.hasRemaining()) {
                    cipher.init(
                            Cipher.ENCRYPT_MODE, new SecretKeySpec(key, "AES"), new IvParameterSpec(new byte[BLOCK]));
                    block = cipher.doFinal(block);
                    result.put(block);
                }
            } else {
                Mac hash = Mac.getInstance(mac);
                hash.init(new SecretKeySpec(key, mac));
                hash.update(ByteBuffer.allocate(4).putInt(1).flip());
                hash.update(constant.flip());
                hash.update((byte) 0);
                hash.update(ByteBuffer.allocate(4).putInt(bytes * Byte.SIZE).flip());
                result.put(hash.doFinal(), 0, result.capacity());
            }
            return Arrays.copyOf(result.array(), bytes);
        }
    }

    private TicketEnd() {}

    /// @param token the client's first message, which was accepted
    /// @return in milliseconds since 1970; null if the ticket is encrypted in an older way
    static @Nullable Long of(byte[] token, List<Key> keys) {
        Der message = new Der(token).in(0x60);
        message.in(0x06); // which mechanism
        message.skip(2); // which message
        Der sealed =
                message.in(0x6E).in(0x30).at(0xA3).in(0x61).in(0x30).at(0xA3).in(0x30);
        int type = new BigInteger(sealed.at(0xA0).in(0x02).bytes()).intValue();
        byte[] encrypted = sealed.at(0xA2).in(0x04).bytes();
        Encryption encryption = Encryption.of(type);
        if (encryption == null) {
            return null;
        }
        try {
            for (Key key : keys) {
                byte[] ticket = key.type() == type ? encryption.decrypt(key.bytes(), encrypted) : null;
                if (ticket != null) {
                    byte[] end =
                            new Der(ticket).in(0x63).in(0x30).at(0xA7).in(0x18).bytes();
                    return LocalDateTime.parse(new String(end, StandardCharsets.US_ASCII), TIME)
                            .toInstant(ZoneOffset.UTC)
                            .toEpochMilli();
                }
            }
            throw new IllegalArgumentException("no key decrypts the ticket");
        } catch (GeneralSecurityException | DateTimeParseException e) {
            throw new IllegalArgumentException("the ticket cannot be read", e);
        }
    }

    /// RFC 3961's n-fold to one block: copies of the text, each turned 13 bits further, are added up, and what is
    /// carried over the first bit is added to the last.
    static byte[] folded(byte[] text) {
        int bits = text.length * Byte.SIZE;
        BigInteger once = new BigInteger(1, text);
        BigInteger all = BigInteger.ZERO;
        int copies = BLOCK
                / BigInteger.valueOf(BLOCK).gcd(BigInteger.valueOf(text.length)).intValue();
        for (int copy = 0; copy < copies; copy++) {
            int turn = 13 * copy % bits;
            BigInteger turned =
                    once.shiftRight(turn).or(once.shiftLeft(bits - turn).mod(BigInteger.ONE.shiftLeft(bits)));
            all = all.shiftLeft(bits).or(turned);
        }
        BigInteger blocks = BigInteger.ONE.shiftLeft(BLOCK * Byte.SIZE);
        // Modulo 2^128 - 1 is just that sum, but for a sum of all ones, which no text but one of all ones gives.
        byte[] sum = all.mod(blocks.subtract(BigInteger.ONE)).toByteArray();
        byte[] block = new byte[BLOCK];
        int length = Math.min(sum.length, BLOCK);
        System.arraycopy(sum, sum.length - length, block, BLOCK - length, length);
        return block;
    }

    /// A walk through DER (X.690): as much of it as tickets need.
    private static final class Der {
        private final ByteBuffer bytes;

        Der(byte[] bytes) {
            this(ByteBuffer.wrap(bytes));
        }

        private Der(ByteBuffer bytes) {
            this.bytes = bytes;
        }

        /// What is in the next element, which must have this tag.
        Der in(int tag) {
            if (!bytes.hasRemaining() || (bytes.get(bytes.position()) & 0xFF) != tag) {
                throw new IllegalArgumentException("no element " + Integer.toHexString(tag));
            }
            return next();
        }

        /// The same, behind others.
        Der at(int tag) {
            while (bytes.hasRemaining() && (bytes.get(bytes.position()) & 0xFF) != tag) {
                next();
            }
            return in(tag);
        }

        private Der next() {
            skip(1);
            int length = bytes.hasRemaining() ? bytes.get() & 0xFF : 0;
            if (length >= 0x80) {
                int more = length - 0x80;
                length = 0;
                for (; more > 0 && bytes.hasRemaining(); more--) {
                    length = length << 8 | bytes.get() & 0xFF;
                }
            }
            int begin = bytes.position();
            skip(length);
            return new Der(bytes.slice(begin, length));
        }

        void skip(int count) {
            if (count < 0 || count > bytes.remaining()) {
                throw new IllegalArgumentException("an element is longer than what it is in");
            }
            bytes.position(bytes.position() + count);
        }

        byte[] bytes() {
            byte[] copy = new byte[bytes.remaining()];
            bytes.get(copy);
            return copy;
        }
    }
}
