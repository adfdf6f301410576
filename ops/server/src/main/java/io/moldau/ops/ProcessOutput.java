package io.moldau.ops;

import io.moldau.common.time.SystemTime;
import io.moldau.ops.logging.LogOptions;
import io.moldau.ops.text.PlainText;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// What a node's process prints about its own start and stop, as text or as JSON lines. The status and errors are
/// printed whatever the log level is.
final class ProcessOutput {

    private static final String LOGGER = Main.class.getName();
    private static final LogOptions OPTIONS = LogOptions.ofProcess();

    /// Owned by the main thread.
    private static final Set<String> WARNED = new HashSet<>();

    private ProcessOutput() {}

    /// @throws UsageException if the log's format or a level is not valid
    static void checkSettings() {
        if (!OPTIONS.errors().isEmpty()) {
            throw new UsageException(String.join(" ", OPTIONS.errors()));
        }
    }

    /// On standard output. JSON has only the first line: the others are hints for a person at a terminal.
    static void status(String text) {
        System.out.println(
                OPTIONS.json() ? json(Level.INFO, text.lines().findFirst().orElse("")) : text);
    }

    /// Logs the message once.
    static void warning(String message) {
        if (WARNED.add(message)) {
            LoggerFactory.getLogger(LOGGER).warn(message);
        }
    }

    /// Why the process ends.
    static void error(String message) {
        System.err.println(OPTIONS.json() ? json(Level.ERROR, message) : "moldau: " + PlainText.lines(message));
    }

    /// The JVM would print their stack traces as plain text between the JSON lines.
    static void logUncaughtExceptions() {
        if (OPTIONS.json()) {
            Thread.setDefaultUncaughtExceptionHandler((thread, failure) ->
                    LoggerFactory.getLogger(LOGGER).error("Uncaught exception thread={}", thread.getName(), failure));
        }
    }

    private static String json(Level level, String message) {
        return LogOptions.jsonLine(new SystemTime().milliseconds(), level, LOGGER, message);
    }
}
