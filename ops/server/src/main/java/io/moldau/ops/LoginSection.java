package io.moldau.ops;

import io.moldau.ops.settings.Findings;
import io.moldau.ops.settings.JaasText;
import io.moldau.ops.settings.ListenerList;
import java.net.URI;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.URIParameter;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;

/// The sections `KafkaServer` and `LISTENER.KafkaServer` of a JAAS file: installations from before there was
/// `sasl.jaas.config` have their login modules there.
final class LoginSection {

    private static final String PROPERTY = "java.security.auth.login.config";
    private static final String NAME = "KafkaServer";
    private static final String JAAS_CONFIG = "sasl.jaas.config";

    private LoginSection() {}

    /// Adds the sections as settings, unless `sasl.jaas.config` is set.
    ///
    /// @param otherwise the file to read if the JVM's system property names none
    static void add(Map<String, String> settings, Optional<Path> otherwise, Findings findings) {
        String file = System.getProperty(PROPERTY, otherwise.map(Path::toString).orElse(""));
        if (file.isEmpty() || settings.containsKey(JAAS_CONFIG)) {
            return;
        }
        try {
            Configuration sections = System.getProperty(PROPERTY) != null
                    ? Configuration.getConfiguration()
                    : read(Path.of(file).toUri());
            section(sections, NAME).ifPresent(modules -> settings.put(JAAS_CONFIG, modules));
            for (String listener : ListenerList.names(settings)) {
                String lower = listener.toLowerCase(Locale.ROOT);
                section(sections, lower + "." + NAME)
                        .ifPresent(
                                modules -> settings.putIfAbsent("listener.name." + lower + "." + JAAS_CONFIG, modules));
            }
        } catch (SecurityException | NoSuchAlgorithmException e) {
            // The parser quotes the token that it did not expect, which may be a password.
            String reason = String.valueOf(
                            Objects.requireNonNullElse(e.getCause(), e).getMessage())
                    .replaceAll("(?s),? (found|read) .*", "")
                    .replaceAll("\\s+", " ");
            findings.error("The JAAS file " + file + " (-D" + PROPERTY + ") cannot be read: " + reason + ".");
        }
    }

    private static Configuration read(URI file) throws NoSuchAlgorithmException {
        return Configuration.getInstance("JavaLoginConfig", new URIParameter(file));
    }

    private static Optional<String> section(Configuration sections, String name) {
        return Optional.ofNullable(sections.getAppConfigurationEntry(name))
                .map(entries -> Stream.of(entries).map(LoginSection::text).collect(Collectors.joining(" ")));
    }

    static String text(AppConfigurationEntry entry) {
        String flag = entry.getControlFlag().equals(LoginModuleControlFlag.REQUIRED) ? "required" : "optional";
        return JaasText.entry(entry.getLoginModuleName(), flag, entry.getOptions());
    }
}
