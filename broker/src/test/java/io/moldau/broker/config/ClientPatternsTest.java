package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.re2j.PatternSyntaxException;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ClientPatternsTest {

    /// The launcher's `-Xss`, less what the callers need.
    private static final int STACK_BYTES = 960 << 10;

    @Test
    void expressionsThatExhaustHeapOrStackOrNeverCompileAreRefused() {
        for (String expression : List.of(
                "((a{1000}){1000}){1000}",
                "a{1000}(?i){1000}",
                "a{1000}\\Q\\E{1000}",
                "([)]{1000}){1000}",
                "([!-[:]{1000}){1000}:]",
                "(\\Q)\\E{1000}){1000}",
                "a{0,1000}",
                "a?".repeat(16_000),
                "(".repeat(16_000) + ")".repeat(16_000),
                "\\pL".repeat(10_000),
                "(?i)\u1c80",
                "(?i)\\Q\u1c80\\E",
                "(?si:\\x{0001c88})",
                "(?i)[\\x{100}-\\x{2000}]")) {
            assertThatThrownBy(() -> ClientPatterns.compile(expression)).isInstanceOf(PatternSyntaxException.class);
        }
    }

    @Test
    void ordinaryExpressionsAndThoseAtTheLimitsMatchOnANodesStack() throws Exception {
        for (String expression : List.of(
                "(?i)ORDERS-.*",
                "[a-z]{1,249}-[a-z0-9]{1,249}",
                "^\\pL+-[[:digit:]]{1}$|\\x{1c80}",
                IntStream.range(0, 1900).mapToObj(i -> i + "-topic|").collect(Collectors.joining()) + "orders-1",
                "x?".repeat(ClientPatterns.MAX_BRANCHES) + "orders-1",
                ".{0," + (ClientPatterns.MAX_DEPTH - 1) + "}",
                "(x|y?".repeat(99) + "orders-1" + ")".repeat(99))) {
            var match =
                    new FutureTask<>(() -> ClientPatterns.compile(expression).matches("orders-1"));
            Thread.ofPlatform().stackSize(STACK_BYTES).start(match);
            assertThat(match.get()).as(expression).isTrue();
        }
    }

    /// The letters that RE2/J cannot fold depend on the JDK's version of Unicode.
    @Test
    void everyOtherLetterCanBeFolded() {
        IntStream.rangeClosed(0, Character.MAX_CODE_POINT)
                .filter(c -> Character.toLowerCase(c) != Character.toUpperCase(c) && (c < 0x1C80 || c > 0x1C88))
                .mapToObj(Character::toString)
                .forEach(letter -> assertThat(
                                ClientPatterns.compile("(?i)[" + letter + "]").pattern())
                        .contains(letter));
    }
}
