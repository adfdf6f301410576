package io.moldau.common.os;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Errors of the operating system that need a reaction of their own. Java has no types for them, only the C library's
/// message, which the locale translates.
public enum SystemError {

    /// ENOSPC, EDQUOT.
    DISK_FULL(
            List.of(28, 122),
            List.of("No space left on device", "Disk quota exceeded", "Disc quota exceeded", "Quota exceeded")),

    /// EMFILE, ENFILE.
    TOO_MANY_OPEN_FILES(List.of(24, 23), List.of("Too many open files", "No file descriptors available")),

    /// ECONNREFUSED.
    CONNECTION_REFUSED(List.of(111), List.of("Connection refused"));

    // ImmutableEnumChecker: both come from List.of.
    @SuppressWarnings("ImmutableEnumChecker")
    private final List<Integer> linuxNumbers;

    @SuppressWarnings("ImmutableEnumChecker")
    private final List<String> english;

    /// @param english as glibc, musl and macOS word it
    SystemError(List<Integer> linuxNumbers, List<String> english) {
        this.linuxNumbers = linuxNumbers;
        this.english = english;
    }

    List<Integer> linuxNumbers() {
        return linuxNumbers;
    }

    /// Whether the message of this very exception reports the error, in English or in the process's language.
    public boolean matches(Throwable failure) {
        String message = failure.getMessage();
        return message != null
                && (containsAny(message, english) || containsAny(message, TranslatedErrors.messagesOf(this)));
    }

    private static boolean containsAny(String message, List<String> texts) {
        for (String text : texts) {
            if (message.contains(text)) {
                return true;
            }
        }
        return false;
    }

    /// Learns the translated messages now, because that needs file descriptors itself.
    ///
    /// @return why they cannot be learned, so that only English is recognised; null if all is well
    public static @Nullable String learnTranslations() {
        return TranslatedErrors.problem();
    }
}
