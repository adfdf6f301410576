package io.moldau.broker.config;

import io.moldau.common.config.ConfigException;
import io.moldau.metadata.security.ScramHash;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One of `moldau.initial.scram.users`: somebody who can log in by SCRAM before anybody could have made him known.
public record InitialScramUser(ScramHash hash, String name, String password, int iterations) {

    private static final Pattern ONE =
            Pattern.compile("\\s*(SCRAM-SHA-256|SCRAM-SHA-512)=\\[(.*)]\\s*", Pattern.DOTALL);
    private static final Set<String> PARTS = Set.of("name", "password", "iterations");

    /// Without the password.
    @Override
    public String toString() {
        return "InitialScramUser[name=" + name + "]";
    }

    /// @param text `SCRAM-SHA-512=[name=alice,password=...];...`; null for nobody. A password may have any character
    ///     but `,` and `;`
    /// @throws ConfigException if it is not of that form; the message shows no password
    public static List<InitialScramUser> parse(@Nullable String text) {
        List<InitialScramUser> users = new ArrayList<>();
        if (text == null || text.isBlank()) {
            return users;
        }
        Set<String> seen = new HashSet<>();
        for (String one : text.split(";", -1)) {
            if (one.isBlank()) {
                continue;
            }
            Matcher matcher = ONE.matcher(one);
            ScramHash hash = matcher.matches() ? ScramHash.of(matcher.group(1)) : null;
            if (hash == null) {
                throw invalid(
                        "entry " + (users.size() + 1) + " must look like SCRAM-SHA-512=[name=alice,password=...]");
            }
            InitialScramUser user = user(hash, parts(matcher.group(2)));
            if (!seen.add(hash + user.name())) {
                throw invalid("it names " + user.name() + " twice for " + hash.mechanism());
            }
            users.add(user);
        }
        return users;
    }

    private static Map<String, String> parts(String text) {
        Map<String, String> parts = new HashMap<>();
        for (String part : text.split(",", -1)) {
            int equals = part.indexOf('=');
            String name = equals < 0 ? "" : part.substring(0, equals).strip();
            if (!PARTS.contains(name) || parts.put(name, part.substring(equals + 1)) != null) {
                throw invalid("a user has name, password and optionally iterations, once each");
            }
        }
        return parts;
    }

    private static InitialScramUser user(ScramHash hash, Map<String, String> parts) {
        String name = parts.getOrDefault("name", "");
        String password = parts.getOrDefault("password", "");
        if (name.isEmpty() || password.isEmpty()) {
            throw invalid("a user needs a name and a password");
        }
        int iterations;
        try {
            iterations = Integer.parseInt(parts.getOrDefault("iterations", "" + ScramHash.MIN_ITERATIONS));
        } catch (NumberFormatException e) {
            throw invalid("iterations is not a number");
        }
        if (iterations < ScramHash.MIN_ITERATIONS || iterations > ScramHash.MAX_ITERATIONS) {
            throw invalid("iterations must be " + ScramHash.MIN_ITERATIONS + " to " + ScramHash.MAX_ITERATIONS);
        }
        return new InitialScramUser(hash, name, password, iterations);
    }

    private static ConfigException invalid(String why) {
        return new ConfigException("Invalid value [hidden] for configuration moldau.initial.scram.users: " + why + ".");
    }
}
