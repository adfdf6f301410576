package io.moldau.broker.sasl.kerberos;

import io.moldau.broker.config.SaslLogins.KerberosLogin;
import io.moldau.common.config.ConfigException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;

/// What the JDK makes of a key tab: the keys that open clients' tickets, or a ticket of the node's own.
final class KeyTabs {

    private static final String MODULE = "com.sun.security.auth.module.Krb5LoginModule";

    private KeyTabs() {}

    /// For accepting logins. Asks no KDC. The JDK reads the file again when it has changed.
    ///
    /// @throws ConfigException if there is no key for the principal
    static Subject accepting(KerberosLogin login) {
        Subject subject;
        try {
            subject = logIn(login, false);
        } catch (LoginException | IllegalArgumentException e) {
            throw new ConfigException(login.setting() + " cannot be used: " + e.getMessage()
                    + ". Check its principal, and at krb5.conf.");
        }
        Set<KeyTab> files = subject.getPrivateCredentials(KeyTab.class);
        for (KerberosPrincipal principal : subject.getPrincipals(KerberosPrincipal.class)) {
            if (files.stream().noneMatch(file -> file.getKeys(principal).length > 0)) {
                throw new ConfigException(login.setting() + ": the keytab "
                        + login.options().getOrDefault("keyTab", "of krb5.conf") + " has no key of " + principal
                        + ", or cannot be read. Write one there (kadmin: ktadd), and let the node's user read it.");
            }
        }
        return subject;
    }

    /// The keys as the file has them now.
    static List<TicketEnd.Key> keys(Subject accepting) {
        Set<KeyTab> files = accepting.getPrivateCredentials(KeyTab.class);
        return accepting.getPrincipals(KerberosPrincipal.class).stream()
                .flatMap(principal -> files.stream().flatMap(file -> Stream.of(file.getKeys(principal))))
                .map(key -> new TicketEnd.Key(key.getKeyType(), key.getEncoded()))
                .toList();
    }

    /// Asks the KDC for a ticket, and may wait for it for long.
    static Subject withTicket(KerberosLogin login) throws LoginException {
        return logIn(login, true);
    }

    private static Subject logIn(KerberosLogin login, boolean initiator) throws LoginException {
        Map<String, String> options = new HashMap<>(login.options());
        options.put("storeKey", "true");
        options.put("doNotPrompt", "true");
        options.put("isInitiator", String.valueOf(initiator));
        var entry = new AppConfigurationEntry(MODULE, LoginModuleControlFlag.REQUIRED, options);
        var context = new LoginContext("moldau", new Subject(), null, new Configuration() {
            @Override
            public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
                return new AppConfigurationEntry[] {entry};
            }
        });
        context.login();
        return context.getSubject();
    }

    /// The realm of principals that name none; empty where krb5.conf has none.
    static String defaultRealm() {
        try {
            return new KerberosPrincipal("any").getRealm();
        } catch (IllegalArgumentException e) {
            return ""; // only the rule DEFAULT needs it, and is about nobody then
        }
    }

    /// The principal's first part, by which clients ask the KDC for a ticket to it.
    static String service(Subject subject) {
        String name = List.copyOf(subject.getPrincipals(KerberosPrincipal.class))
                .getFirst()
                .getName();
        return name.split("[/@]", 2)[0];
    }
}
