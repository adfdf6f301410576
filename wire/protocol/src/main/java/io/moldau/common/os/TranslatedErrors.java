package io.moldau.common.os;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The C library's messages in the language of this process, from `strerror`. Native code is called only where the
/// environment selects a translation, so other processes pay nothing. Immutable once the class is initialised.
final class TranslatedErrors {

    private static final int MAX_MESSAGE_BYTES = 1024;

    private record Learned(
            Map<SystemError, List<String>> messages,
            @Nullable String problem) {}

    private static final Learned LEARNED = learn();

    private TranslatedErrors() {}

    static List<String> messagesOf(SystemError error) {
        return LEARNED.messages().getOrDefault(error, List.of());
    }

    static @Nullable String problem() {
        return LEARNED.problem();
    }

    /// gettext's order: the first of three variables names the locale, and `LANGUAGE` overrides all but the C locale.
    static boolean selectsTranslation(Function<String, @Nullable String> environment) {
        for (String variable : List.of("LC_ALL", "LC_MESSAGES", "LANG")) {
            String locale = environment.apply(variable);
            if (locale == null || locale.isEmpty()) {
                continue;
            }
            if (locale.equals("C") || locale.equals("POSIX")) {
                return false;
            }
            String languages = environment.apply("LANGUAGE");
            for (String language : (languages == null || languages.isEmpty() ? locale : languages).split(":", -1)) {
                if (!language.startsWith("en") && !language.startsWith("C.")) {
                    return true;
                }
            }
            return false;
        }
        return false;
    }

    @SuppressWarnings("restricted")
    private static Learned learn() {
        if (!"Linux".equals(System.getProperty("os.name")) || !selectsTranslation(System::getenv)) {
            return new Learned(Map.of(), null);
        }
        try {
            Linker linker = Linker.nativeLinker();
            MethodHandle strerror = linker.downcallHandle(
                    linker.defaultLookup().findOrThrow("strerror"), FunctionDescriptor.of(ADDRESS, JAVA_INT));
            Charset local = Charset.forName(System.getProperty("native.encoding"), StandardCharsets.UTF_8);
            Map<SystemError, List<String>> messages = new EnumMap<>(SystemError.class);
            for (SystemError error : SystemError.values()) {
                Set<String> texts = new LinkedHashSet<>();
                for (int number : error.linuxNumbers()) {
                    byte[] bytes =
                            upToNul(((MemorySegment) strerror.invokeExact(number)).reinterpret(MAX_MESSAGE_BYTES));
                    // The JDK decodes by the locale, Netty always as UTF-8.
                    texts.add(new String(bytes, local));
                    texts.add(new String(bytes, StandardCharsets.UTF_8));
                }
                texts.remove("");
                messages.put(error, List.copyOf(texts));
            }
            return new Learned(messages, null);
        } catch (Throwable e) {
            // A method handle declares Throwable. The usual cause is a JVM that denies native access.
            return new Learned(Map.of(), e.toString());
        }
    }

    private static byte[] upToNul(MemorySegment text) {
        int length = 0;
        while (length < MAX_MESSAGE_BYTES && text.get(JAVA_BYTE, length) != 0) {
            length++;
        }
        return text.asSlice(0, length).toArray(JAVA_BYTE);
    }
}
