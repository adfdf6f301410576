package io.moldau.ops;

import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;

/// The section `KafkaServer` of the JAAS file that `-Djava.security.auth.login.config` names: installations from before
/// there was `sasl.jaas.config` have their login modules there.
final class LoginSection {

    private static final String PROPERTY = "java.security.auth.login.config";
    private static final String NAME = "KafkaServer";

    private LoginSection() {}

    /// What `sasl.jaas.config` would say; empty if this JVM was given no such file, or it has no such section.
    ///
    /// @throws UsageException if the file cannot be read
    static Optional<String> ofThisProcess() {
        String file = System.getProperty(PROPERTY);
        if (file == null) {
            return Optional.empty();
        }
        AppConfigurationEntry[] entries;
        try {
            entries = Configuration.getConfiguration().getAppConfigurationEntry(NAME);
        } catch (SecurityException e) {
            throw new UsageException("The JAAS file " + file + ", which -D" + PROPERTY + " names, cannot be read: "
                    + e.getMessage() + ".");
        }
        return entries == null
                ? Optional.empty()
                : Optional.of(Stream.of(entries).map(LoginSection::text).collect(Collectors.joining(" ")));
    }

    static String text(AppConfigurationEntry entry) {
        return entry.getOptions().entrySet().stream()
                .map(option -> " " + option.getKey() + "=\"" + escaped(String.valueOf(option.getValue())) + "\"")
                .collect(Collectors.joining("", entry.getLoginModuleName() + " " + flag(entry.getControlFlag()), ";"));
    }

    private static String flag(LoginModuleControlFlag flag) {
        return flag == LoginModuleControlFlag.REQUIRED ? "required" : "optional";
    }

    private static String escaped(String value) {
        return value.replace("\\", "\\\\")
                .replace("\"", "\\\"")
                .replace("\n", "\\n")
                .replace("\r", "\\r")
                .replace("\t", "\\t");
    }
}
