package io.moldau.ops.fuzz;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/// Values at and beyond the ends of their types.
final class Extremes {

    static final List<Long> NUMBERS = List.of(
            Long.MIN_VALUE,
            Long.MIN_VALUE + 1,
            (long) Integer.MIN_VALUE,
            (long) Short.MIN_VALUE,
            -128L,
            -3L,
            -2L,
            -1L,
            0L,
            1L,
            2L,
            3L,
            127L,
            Short.MAX_VALUE - 1L,
            (long) Short.MAX_VALUE,
            65_536L,
            Integer.MAX_VALUE - 1L,
            (long) Integer.MAX_VALUE,
            Integer.MAX_VALUE + 1L,
            Long.MAX_VALUE / 1_000_000,
            Long.MAX_VALUE - 1,
            Long.MAX_VALUE);

    static final List<Double> DOUBLES = List.of(
            Double.NaN,
            Double.NEGATIVE_INFINITY,
            -1.0,
            -0.0,
            0.0,
            Double.MIN_VALUE,
            0.5,
            1.0,
            9.223372036854775E18,
            Double.MAX_VALUE,
            Double.POSITIVE_INFINITY);

    static final List<String> EXPRESSIONS = List.of(
            ".*",
            "(",
            "((a{1000}){1000}){1000}",
            "a{0,1000}",
            "(?i)\u1c80",
            "(".repeat(9000) + ")".repeat(9000),
            "a?".repeat(9000));

    private static final List<String> TEXTS = List.of(
            "",
            " ",
            ".",
            "..",
            "*",
            ",",
            ":",
            "-1",
            "\0",
            "a\nb\r\u001b[2J",
            "%s%n{}${x}",
            "\"\\",
            "a/../b",
            "User:",
            "\ud83d\ude00",
            "__x");

    private static final List<Integer> LENGTHS = List.of(249, 250, 4096, 4097, 10_922, 10_923, 32_700, 32_767);

    private Extremes() {}

    static <T> T pick(RandomGenerator random, List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    /// The bytes of a string, which need not be UTF-8.
    static byte[] string(RandomGenerator random) {
        return switch (random.nextInt(8)) {
            case 0, 1 -> pick(random, TEXTS).getBytes(StandardCharsets.UTF_8);
            case 2 -> pick(random, EXPRESSIONS).getBytes(StandardCharsets.UTF_8);
            case 3 -> noise(random, random.nextInt(1, 40));
            case 4, 5 -> filled(pick(random, LENGTHS), pick(random, List.of(0xFF, 0xC0, 0xED)));
            default -> filled(pick(random, LENGTHS), 'a' + random.nextInt(3));
        };
    }

    static byte[] bytes(RandomGenerator random) {
        return random.nextInt(4) == 0
                ? filled(pick(random, List.of(70_000, 1_048_500, 1_100_000)), pick(random, List.of(0, 0x7F, 0xFF)))
                : noise(random, random.nextInt(80));
    }

    static byte[] noise(RandomGenerator random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static byte[] filled(int length, int value) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) value);
        return bytes;
    }
}
