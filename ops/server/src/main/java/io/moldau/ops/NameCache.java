package io.moldau.ops;

import java.security.Security;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Shortens the JVM's cache of host names. A restarted pod has a new address, and with the JVM's defaults its peers
/// would connect to the old one for 30 s, while acks=all writes wait for them.
final class NameCache {
    private NameCache() {}

    /// Before the first look-up, which fixes the policy. What the operator has set stays.
    static void shorten() {
        set("ttl", "1", null);
        // Every JDK has this value in its java.security.
        set("negative.ttl", "1", "10");
        // While the name server fails, an address is used for as long as the JVM's default would have cached it.
        set("stale.ttl", "30", null);
    }

    private static void set(String name, String seconds, @Nullable String jdkDefault) {
        String property = "networkaddress.cache." + name;
        if (Objects.equals(Security.getProperty(property), jdkDefault)) {
            Security.setProperty(property, System.getProperty("sun.net.inetaddr." + name, seconds));
        }
    }
}
