package io.moldau.broker.config;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.ArrayDeque;

/// Compiles regular expressions that clients send. Pure.
///
/// RE2/J matches in linear time, but does not bound the program: nested repeats multiply, and both compiling and
/// matching recurse. The size is therefore estimated from the text first.
public final class ClientPatterns {

    /// Characters and classes, with repeats written out.
    static final int MAX_SIZE = 50_000;

    /// Alternatives, groups, anchors and optional parts, with repeats written out. Each can take stack frames.
    static final int MAX_BRANCHES = 2_000;

    /// Nesting of groups and repeats. `x{0,n}` is compiled as n nested options.
    static final int MAX_DEPTH = 300;

    /// Each `\p` copies a table of some kilobytes, and a wide range is case-folded character by character.
    static final int MAX_UNICODE_CLASSES = 100;

    private static final int WIDE_RANGE = 1_000;

    /// RE2/J loops for ever when it folds the case of these Cyrillic letters, whose upper case maps to others.
    private static final int FIRST_UNFOLDABLE = 0x1C80;

    private static final int LAST_UNFOLDABLE = 0x1C88;

    /// In place of a code point, for an escape such as `\d`.
    private static final int CLASS = -1;

    private static final java.util.regex.Pattern HEX = java.util.regex.Pattern.compile("\\{0*(\\p{XDigit}{1,6})}");

    private static final java.util.regex.Pattern REPEAT =
            java.util.regex.Pattern.compile("\\{(\\d{1,8})(,(\\d{0,8}))?}");

    /// The cost of a group so far, and of its last operand, to which a repeat applies.
    private static final class Cost {
        long size;
        long branches;
        long depth;
        long lastSize;
        long lastBranches;
        long lastDepth;

        void add(long operandSize, long operandBranches, long operandDepth) {
            size += operandSize;
            branches += operandBranches;
            depth = Math.max(depth, operandDepth);
            lastSize = operandSize;
            lastBranches = operandBranches;
            lastDepth = operandDepth;
        }

        void repeat(long times, long optional) {
            size -= lastSize;
            branches -= lastBranches;
            add(lastSize * Math.max(1, times), lastBranches * Math.max(1, times) + optional, lastDepth + optional + 1);
        }
    }

    private final String text;
    private final ArrayDeque<Cost> outer = new ArrayDeque<>();
    private Cost cost = new Cost();
    private int at;
    private int unicodeClasses;
    private boolean foldsCase;

    private ClientPatterns(String text) {
        this.text = text;
    }

    /// @throws PatternSyntaxException if the expression is invalid or too large
    public static Pattern compile(String expression) {
        new ClientPatterns(expression).check();
        return Pattern.compile(expression);
    }

    private void check() {
        while (at < text.length()) {
            int next = codePoint();
            switch (next) {
                case '\\' -> escape();
                case '[' -> characterClass();
                case '(' -> open();
                case ')' -> close();
                case '{' -> repeat();
                case '*', '+', '?' -> cost.repeat(1, 1);
                case '|', '^', '$' -> cost.add(1, 1, 0);
                default -> literal(next);
            }
            if (cost.size > MAX_SIZE
                    || cost.branches > MAX_BRANCHES
                    || cost.depth + outer.size() > MAX_DEPTH
                    || unicodeClasses > MAX_UNICODE_CLASSES) {
                throw new PatternSyntaxException("expression too large; use fewer repeats, groups or alternatives");
            }
        }
    }

    /// Zero at the end of the text.
    private int codePoint() {
        int next = at < text.length() ? text.codePointAt(at) : 0;
        at += Character.charCount(next);
        return next;
    }

    private void literal(int codePoint) {
        checkRange(codePoint, codePoint);
        cost.add(1, 0, 0);
    }

    private void checkRange(int low, int high) {
        if (foldsCase && low <= LAST_UNFOLDABLE && high >= FIRST_UNFOLDABLE) {
            throw new PatternSyntaxException("U+1C80 to U+1C88 cannot be matched with the flag i; leave them out");
        }
        unicodeClasses += foldsCase && high - low > WIDE_RANGE ? 1 : 0;
    }

    private void escape() {
        if (text.startsWith("Q", at)) {
            int end = text.indexOf("\\E", at++);
            while (at < (end < 0 ? text.length() : end)) {
                literal(codePoint());
            }
            at += 2;
        } else if (at < text.length() && "AbBz".indexOf(text.charAt(at)) >= 0) {
            at++;
            cost.add(1, 1, 0);
        } else {
            literal(escaped());
        }
    }

    /// Reads what follows a backslash.
    ///
    /// @return [#CLASS] or the code point, which is exact only above U+01FF
    private int escaped() {
        int first = codePoint();
        if (first == 'p' || first == 'P') {
            unicodeClasses++;
            at = text.startsWith("{", at) ? Math.max(at, text.indexOf('}', at) + 1) : at + 1;
            return CLASS;
        }
        if (first == 'x') {
            var hex = HEX.matcher(text).region(at, text.length());
            if (hex.lookingAt()) {
                at = hex.end();
                return Integer.parseInt(hex.group(1), 16);
            }
            at += 2;
        }
        return "dDsSwW".indexOf(first) >= 0 ? CLASS : first;
    }

    private void characterClass() {
        at += text.startsWith("^", at) ? 1 : 0;
        // A bracket that comes first is a member.
        for (boolean first = true; at < text.length() && (first || text.charAt(at) != ']'); first = false) {
            int named = text.startsWith("[:", at) ? text.indexOf(":]", at) : -1;
            if (named >= 0) {
                at = named + 2;
                continue;
            }
            int low = member();
            boolean isRange = low != CLASS && text.startsWith("-", at) && !text.startsWith("-]", at);
            at += isRange ? 1 : 0;
            checkRange(low, isRange ? member() : low);
        }
        at++;
        cost.add(1, 0, 0);
    }

    private int member() {
        int next = codePoint();
        return next == '\\' ? escaped() : next;
    }

    private void open() {
        if (text.startsWith("?", at)) {
            for (at++; at < text.length() && "imsU-".indexOf(text.charAt(at)) >= 0; at++) {
                foldsCase |= text.charAt(at) == 'i';
            }
            if (text.startsWith(")", at)) {
                // Flags are no operand: a repeat after them applies to what came before.
                at++;
                return;
            }
        }
        outer.push(cost);
        cost = new Cost();
    }

    private void close() {
        if (!outer.isEmpty()) {
            Cost group = cost;
            cost = outer.pop();
            // A capture, an alternation and a concatenation.
            cost.add(group.size + 1, group.branches + 2, group.depth + 3);
        }
    }

    private void repeat() {
        var counts = REPEAT.matcher(text).region(at - 1, text.length());
        if (!counts.lookingAt()) {
            literal('{');
            return;
        }
        at = counts.end();
        long min = Long.parseLong(counts.group(1));
        String upper = counts.group(3);
        long max = upper == null ? min : upper.isEmpty() ? min + 1 : Math.max(min, Long.parseLong(upper));
        cost.repeat(max, max - min);
    }
}
