package io.moldau.broker.tls;

import io.moldau.common.config.ConfigException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/// `ssl.principal.mapping.rules` (KIP-371): turns a distinguished name (RFC 2253) into a principal's name. Immutable.
///
/// Rules are separated by commas: `DEFAULT`, or `RULE:PATTERN/REPLACEMENT/` with `L` or `U` behind it.
/// A pattern must match the whole name. A slash inside a rule is written `\/`.
public final class PrincipalRules {

    private static final String SYNTAX =
            "a rule is DEFAULT or RULE:PATTERN/REPLACEMENT/, with L or U behind it for" + " lower or upper case";

    /// @param pattern null for `DEFAULT`
    private record Rule(@Nullable Pattern pattern, String replacement, char letters) {

        @Nullable
        String apply(String name) {
            if (pattern == null) {
                return name;
            }
            Matcher matcher = pattern.matcher(name);
            if (!matcher.matches()) {
                return null;
            }
            String result = matcher.replaceAll(literalBeyond(replacement, matcher.groupCount()));
            return switch (letters) {
                case 'L' -> result.toLowerCase(Locale.ENGLISH);
                case 'U' -> result.toUpperCase(Locale.ENGLISH);
                default -> result;
            };
        }

        /// A reference to a group that the pattern does not have stands for itself, as in Kafka.
        private static String literalBeyond(String replacement, int groups) {
            StringBuilder text = new StringBuilder();
            for (int i = 0; i < replacement.length(); i++) {
                char c = replacement.charAt(i);
                char next = i + 1 < replacement.length() ? replacement.charAt(i + 1) : ' ';
                if (c == '\\' && i + 1 < replacement.length()) {
                    text.append(c).append(next);
                    i++;
                } else if (c == '$' && !(Character.isDigit(next) && next - '0' <= groups)) {
                    text.append("\\$");
                } else {
                    text.append(c);
                }
            }
            return text.toString();
        }
    }

    private final List<Rule> rules;

    private PrincipalRules(List<Rule> rules) {
        this.rules = List.copyOf(rules);
    }

    /// @throws ConfigException if that is no list of rules
    public static PrincipalRules parse(String text) {
        List<Rule> rules = new ArrayList<>();
        var scanner = new Scanner(text);
        while (scanner.more()) {
            rules.add(scanner.rule());
        }
        return new PrincipalRules(rules.isEmpty() ? List.of(new Rule(null, "", ' ')) : rules);
    }

    /// The principal's name by the first rule that matches; null if none does.
    public @Nullable String nameOf(String distinguishedName) {
        for (Rule rule : rules) {
            String name = rule.apply(distinguishedName);
            if (name != null) {
                return name;
            }
        }
        return null;
    }

    private static final class Scanner {
        private final String text;
        private int at;

        Scanner(String text) {
            this.text = text;
        }

        boolean more() {
            skip(" \t\r\n,");
            return at < text.length();
        }

        private void skip(String characters) {
            while (at < text.length() && characters.indexOf(text.charAt(at)) >= 0) {
                at++;
            }
        }

        Rule rule() {
            Rule rule;
            if (text.startsWith("DEFAULT", at)) {
                at += "DEFAULT".length();
                rule = new Rule(null, "", ' ');
            } else if (text.startsWith("RULE:", at)) {
                at += "RULE:".length();
                String pattern = part();
                String replacement = part();
                char letters = at < text.length() && "LU".indexOf(text.charAt(at)) >= 0 ? text.charAt(at++) : ' ';
                rule = new Rule(compiled(pattern), replacement, letters);
            } else {
                throw wrong(SYNTAX);
            }
            skip(" \t\r\n");
            if (at < text.length() && text.charAt(at) != ',') {
                throw wrong("rules are separated by commas");
            }
            return rule;
        }

        /// Up to the next slash that is not escaped.
        private String part() {
            int start = at;
            while (at < text.length() && text.charAt(at) != '/') {
                at += text.charAt(at) == '\\' ? 2 : 1;
            }
            if (at >= text.length()) {
                throw wrong(SYNTAX);
            }
            return text.substring(start, at++);
        }

        private Pattern compiled(String pattern) {
            try {
                return Pattern.compile(pattern);
            } catch (PatternSyntaxException e) {
                throw wrong("'" + pattern + "' is not a valid regular expression: " + e.getDescription());
            }
        }

        private ConfigException wrong(String reason) {
            return new ConfigException(
                    "Invalid value " + text + " for configuration ssl.principal.mapping.rules: " + reason + ".");
        }
    }
}
