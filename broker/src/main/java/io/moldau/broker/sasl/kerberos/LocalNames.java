package io.moldau.broker.sasl.kerberos;

import io.moldau.common.config.ConfigException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// `sasl.kerberos.principal.to.local.rules`: turns a Kerberos principal into a user's name, by the first rule that is
/// about it. Immutable.
///
/// `DEFAULT` is about principals of the default realm, and leaves their first part.
/// `RULE:[N:FORMAT](ONLY)s/FROM/TO/g/L`
/// is about principals with N parts before the realm: FORMAT puts a text together from them (`$1`, `$2`) and the realm
/// (`$0`), which must match ONLY; then FROM is replaced by TO, once or with `g` everywhere, and the letters are made
/// small (`L`) or capital (`U`). All but the brackets may be left out.
final class LocalNames {

    private static final Pattern RULE = Pattern.compile("RULE:\\[(?<parts>\\d+):(?<format>[^]]*)]"
            + "(?:\\((?<only>[^)]*)\\))?"
            + "(?:s/(?<from>[^/]*)/(?<to>[^/]*)/(?<all>g?))?"
            + "/?(?<letters>[LU]?)");

    private static final Pattern PRINCIPAL =
            Pattern.compile("(?<first>[^/@]*)(?:/(?<second>[^/@]*))?@(?<realm>[^/@]*)");

    private static final Pattern REFERENCE = Pattern.compile("\\$(\\d*)");

    /// No rule can be about more: `PRINCIPAL` has no place for a third part.
    private static final int MOST_PARTS = 2;

    /// A principal stands for no user here.
    static final class NoLocalNameException extends Exception {
        private static final long serialVersionUID = 1;

        private NoLocalNameException(String message) {
            super(message);
        }
    }

    /// `parts` begins with the realm.
    private sealed interface Rule {

        /// Null if the rule is not about such a principal.
        @Nullable
        String apply(List<String> parts);
    }

    private record Default(String realm) implements Rule {

        @Override
        public @Nullable String apply(List<String> parts) {
            return parts.getFirst().equals(realm) ? parts.get(1) : null;
        }
    }

    private record Written(
            int count,
            String format,
            @Nullable Pattern only,
            @Nullable Pattern from,
            String to,
            boolean everywhere,
            String letters)
            implements Rule {

        @Override
        public @Nullable String apply(List<String> parts) {
            if (parts.size() - 1 != count) {
                return null;
            }
            String text = formatted(parts);
            if (only != null && !only.matcher(text).matches()) {
                return null;
            }
            if (from != null) {
                Matcher found = from.matcher(text);
                text = everywhere ? found.replaceAll(to) : found.replaceFirst(to);
            }
            return text;
        }

        String formatted(List<String> parts) {
            return REFERENCE
                    .matcher(format)
                    .replaceAll(reference -> Matcher.quoteReplacement(parts.get(Integer.parseInt(reference.group(1)))));
        }

        String inLetters(String name) {
            return switch (letters) {
                case "L" -> name.toLowerCase(Locale.ENGLISH);
                case "U" -> name.toUpperCase(Locale.ENGLISH);
                default -> name;
            };
        }
    }

    private final List<Rule> rules;

    private LocalNames(List<Rule> rules) {
        this.rules = rules;
    }

    /// @param setting the key the rules are of, for messages
    /// @throws ConfigException at the first text that is no rule
    static LocalNames parse(String setting, List<String> rules, String defaultRealm) {
        return new LocalNames(
                rules.stream().map(text -> rule(setting, text, defaultRealm)).toList());
    }

    private static Rule rule(String setting, String text, String defaultRealm) {
        if (text.equals("DEFAULT")) {
            return new Default(defaultRealm);
        }
        Matcher parsed = RULE.matcher(text);
        if (!parsed.matches()) {
            throw wrong(setting, text, "a rule is DEFAULT or RULE:[N:FORMAT](ONLY)s/FROM/TO/g/L");
        }
        try {
            var rule = new Written(
                    Integer.parseInt(parsed.group("parts")),
                    parsed.group("format"),
                    pattern(parsed.group("only")),
                    pattern(parsed.group("from")),
                    String.valueOf(parsed.group("to")),
                    "g".equals(parsed.group("all")),
                    parsed.group("letters"));
            if (rule.count() <= MOST_PARTS) {
                // Better told now than to the first client with such a principal.
                var _ = rule.formatted(List.of("", "", "").subList(0, rule.count() + 1));
            }
            return rule;
        } catch (IndexOutOfBoundsException e) {
            throw wrong(setting, text, "its format refers to a part that such a principal does not have");
        } catch (IllegalArgumentException e) {
            throw wrong(
                    setting,
                    text,
                    String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
        }
    }

    private static @Nullable Pattern pattern(@Nullable String text) {
        return text == null ? null : Pattern.compile(text);
    }

    private static ConfigException wrong(String setting, String rule, String why) {
        return new ConfigException("Invalid rule " + rule + " in configuration " + setting + ": " + why
                + ". A valid one is: RULE:[1:$1@$0](.*@EXAMPLE[.]ORG)s/@.*//");
    }

    /// @param principal as Kerberos writes it, such as `kafka/host.example.org@EXAMPLE.ORG`
    String nameOf(String principal) throws NoLocalNameException {
        if (principal.indexOf('@') < 0) {
            return principal;
        }
        Matcher parsed = PRINCIPAL.matcher(principal);
        if (!parsed.matches()) {
            throw new NoLocalNameException("the principal " + principal + " has more than two parts");
        }
        String second = parsed.group("second");
        List<String> parts = second == null
                ? List.of(parsed.group("realm"), parsed.group("first"))
                : List.of(parsed.group("realm"), parsed.group("first"), second);
        for (Rule rule : rules) {
            String name = applied(rule, parts, principal);
            if (name != null) {
                return name;
            }
        }
        throw new NoLocalNameException("no rule matches the principal " + principal);
    }

    private static @Nullable String applied(Rule rule, List<String> parts, String principal)
            throws NoLocalNameException {
        String name;
        try {
            name = rule.apply(parts);
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new NoLocalNameException(
                    "a rule cannot replace what it should in the principal " + principal + ": " + e.getMessage());
        }
        if (name == null) {
            return null;
        }
        // What still looks like a principal was not meant to be a name, and the rules behind are not asked (as in
        // Kafka).
        if (name.indexOf('/') >= 0 || name.indexOf('@') >= 0) {
            throw new NoLocalNameException(
                    "a rule makes " + name + " of the principal " + principal + ", and names have no / and no @");
        }
        return rule instanceof Written written ? written.inLetters(name) : name;
    }
}
