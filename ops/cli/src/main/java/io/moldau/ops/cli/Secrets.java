package io.moldau.ops.cli;

import java.util.regex.Pattern;

/// Hides the values of settings that may be secret, judging by name and form. Functions.
final class Secrets {

    static final String HIDDEN = "(hidden)";

    private static final Pattern SECRET_NAME = Pattern.compile(
            "(?i)passw|passphrase|pwd|api.?key|secret|token|jaas|credential|user\\.info|scram\\.users|[._]key$|key\\.pem");

    /// Durations, sizes and switches, such as `delegation.token.max.lifetime.ms`.
    private static final Pattern HARMLESS_NAME = Pattern.compile("\\.(ms|seconds|bytes|enable)$");

    /// The rest of a JAAS entry whose lines were not continued, which is read as a key of its own.
    private static final Pattern SECRET_OPTION = Pattern.compile("(?i)(passw|secret|token)\\w*\\s*=\\s*\"");

    private static final Pattern URL_USER = Pattern.compile("(?<=://)[^/\\s]*@");
    private static final Pattern URL_QUERY = Pattern.compile("(://[^?\\s]*\\?)\\S*");

    private Secrets() {}

    static String shown(String name, String value) {
        if (SECRET_NAME.matcher(name).find() && !HARMLESS_NAME.matcher(name).find() && !value.isEmpty()) {
            return HIDDEN;
        }
        if (SECRET_OPTION.matcher(value).find()) {
            return HIDDEN;
        }
        return URL_QUERY
                .matcher(URL_USER.matcher(value).replaceAll(HIDDEN + "@"))
                .replaceAll("$1" + HIDDEN);
    }
}
