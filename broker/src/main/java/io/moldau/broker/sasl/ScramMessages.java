package io.moldau.broker.sasl;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/// The messages of SCRAM as text (RFC 5802, section 7), strictly: what is not in the grammar is refused.
final class ScramMessages {

    /// Longer names are nobody's.
    static final int LONGEST_NAME = 1024;

    private static final int LONGEST_NONCE = 1024;
    private static final int NONCE_BYTES = 18;

    /// A message that is none.
    static final class MalformedScramException extends Exception {
        private static final long serialVersionUID = 1;

        MalformedScramException(String message) {
            super(message);
        }
    }

    /// @param header `n,,` or the like, which the client repeats in its last message
    /// @param bare what comes behind it and is signed
    /// @param actsAs empty where the client names nobody but itself
    record ClientFirst(
            String header, String bare, String actsAs, String user, String nonce, Map<String, String> extensions) {}

    record ServerFirst(String text, String nonce, byte[] salt, int iterations) {}

    /// @param withoutProof what is signed
    record ClientFinal(String withoutProof, String channelBinding, String nonce, byte[] proof) {}

    private ScramMessages() {}

    static ClientFirst clientFirst(byte[] message) throws MalformedScramException {
        String text = text(message);
        int afterFlag = text.indexOf(',');
        int afterHeader = text.indexOf(',', afterFlag + 1);
        if (afterFlag < 0 || afterHeader < 0) {
            throw new MalformedScramException("the first message has no header");
        }
        String flag = text.substring(0, afterFlag);
        if (!flag.equals("n") && !flag.equals("y")) {
            throw new MalformedScramException("channel binding is requested, and not supported");
        }
        String actsAs = text.substring(afterFlag + 1, afterHeader);
        String bare = text.substring(afterHeader + 1);
        List<Attribute> attributes = attributes(bare);
        if (attributes.size() < 2
                || attributes.get(0).name() != 'n'
                || attributes.get(1).name() != 'r') {
            throw new MalformedScramException("the first message names no user and nonce");
        }
        return new ClientFirst(
                text.substring(0, afterHeader + 1),
                bare,
                actsAs.isEmpty() ? "" : name(value(actsAs, 'a')),
                name(attributes.get(0).value()),
                nonce(attributes.get(1).value()),
                extensions(bare, attributes));
    }

    /// Kafka's are words, where those of the RFC are single letters.
    private static Map<String, String> extensions(String bare, List<Attribute> attributes) {
        Map<String, String> extensions = new LinkedHashMap<>();
        String[] parts = bare.split(",", -1);
        for (int i = 2; i < attributes.size(); i++) {
            int equals = parts[i].indexOf('=');
            extensions.put(parts[i].substring(0, equals), parts[i].substring(equals + 1));
        }
        return extensions;
    }

    static String serverFirst(String nonce, byte[] salt, int iterations) {
        return "r=" + nonce + ",s=" + Base64.getEncoder().encodeToString(salt) + ",i=" + iterations;
    }

    static ServerFirst serverFirst(byte[] message) throws MalformedScramException {
        String text = text(message);
        List<Attribute> attributes = attributes(text);
        if (attributes.size() < 3
                || attributes.get(0).name() != 'r'
                || attributes.get(1).name() != 's'
                || attributes.get(2).name() != 'i') {
            throw new MalformedScramException("the server's first message has no nonce, salt and iterations");
        }
        try {
            return new ServerFirst(
                    text,
                    nonce(attributes.get(0).value()),
                    base64(attributes.get(1).value()),
                    Integer.parseInt(attributes.get(2).value()));
        } catch (NumberFormatException e) {
            throw new MalformedScramException("the iteration count is invalid");
        }
    }

    static ClientFinal clientFinal(byte[] message) throws MalformedScramException {
        String text = text(message);
        List<Attribute> attributes = attributes(text);
        int last = attributes.size() - 1;
        if (last < 2
                || attributes.get(0).name() != 'c'
                || attributes.get(1).name() != 'r'
                || attributes.get(last).name() != 'p') {
            throw new MalformedScramException("the last message has no channel binding, nonce and proof");
        }
        return new ClientFinal(
                text.substring(0, text.lastIndexOf(",p=")),
                new String(base64(attributes.get(0).value()), StandardCharsets.UTF_8),
                attributes.get(1).value(),
                base64(attributes.get(last).value()));
    }

    static String serverFinal(byte[] signature) {
        return "v=" + Base64.getEncoder().encodeToString(signature);
    }

    static byte[] signature(byte[] message) throws MalformedScramException {
        String text = text(message);
        if (text.startsWith("e=")) {
            throw new MalformedScramException("the server returned " + text);
        }
        return base64(value(text.split(",", 2)[0], 'v'));
    }

    /// Nobody can foresee it, if the source of chance is good.
    static String nonce(RandomGenerator random) {
        byte[] bytes = new byte[NONCE_BYTES];
        random.nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    /// A name as it is written in a message.
    static String escaped(String name) {
        return name.replace("=", "=3D").replace(",", "=2C");
    }

    private record Attribute(char name, String value) {}

    private static List<Attribute> attributes(String text) throws MalformedScramException {
        List<Attribute> attributes = new ArrayList<>();
        for (String part : text.split(",", -1)) {
            int equals = part.indexOf('=');
            if (equals < 1 || !part.substring(0, equals).chars().allMatch(ScramMessages::isLetter)) {
                throw new MalformedScramException("a part of the message is not an attribute");
            }
            if (part.charAt(0) == 'm' && equals == 1) {
                throw new MalformedScramException("an unknown mandatory extension is requested");
            }
            // A word is no attribute of the RFC's, whatever its first letter.
            attributes.add(new Attribute(equals == 1 ? part.charAt(0) : ' ', part.substring(equals + 1)));
        }
        return attributes;
    }

    private static boolean isLetter(int c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    }

    private static String value(String part, char name) throws MalformedScramException {
        if (part.length() < 2 || part.charAt(0) != name || part.charAt(1) != '=') {
            throw new MalformedScramException("'" + name + "=' is missing");
        }
        return part.substring(2);
    }

    private static String name(String escaped) throws MalformedScramException {
        String name = escaped.replace("=2C", ",").replace("=3D", "=");
        if (name.isEmpty() || name.length() > LONGEST_NAME) {
            throw new MalformedScramException("a name has 1 to " + LONGEST_NAME + " characters");
        }
        if (escaped.replace("=2C", "").replace("=3D", "").indexOf('=') >= 0) {
            throw new MalformedScramException("a name has an invalid '=' escape");
        }
        return name;
    }

    private static String nonce(String text) throws MalformedScramException {
        if (text.isEmpty() || text.length() > LONGEST_NONCE || !text.chars().allMatch(c -> c > ' ' && c <= '~')) {
            throw new MalformedScramException("the nonce is invalid");
        }
        return text;
    }

    private static byte[] base64(String text) throws MalformedScramException {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new MalformedScramException("a part of the message is not base64");
        }
    }

    private static String text(byte[] message) throws MalformedScramException {
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(message))
                    .toString();
            if (text.indexOf('\0') >= 0) {
                throw new MalformedScramException("the message has a NUL");
            }
            return text;
        } catch (CharacterCodingException e) {
            throw new MalformedScramException("the message is not UTF-8: "
                    + Arrays.toString(Arrays.copyOf(message, Math.min(4, message.length))));
        }
    }
}
