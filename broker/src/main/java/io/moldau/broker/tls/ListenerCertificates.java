package io.moldau.broker.tls;

import io.moldau.broker.config.ListenerSettings;
import io.moldau.broker.config.TlsKeys;
import io.moldau.common.config.ConfigException;
import io.moldau.common.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keys and certificates of one listener while the node runs: whoever changes the files or the settings changes
/// what new connections see. What cannot be used leaves everything as it was, is logged once, and shows in
/// [#state].
///
/// Reads files. [#look] and [#change] are serialized; [#state] may be asked from any thread.
public final class ListenerCertificates {

    private static final Logger LOG = LoggerFactory.getLogger(ListenerCertificates.class);

    /// Makes connections by what was read.
    public interface User {

        /// From now on new connections go by this.
        ///
        /// @throws ConfigException if the TLS library does not take it; then nothing has changed
        void use(ListenerSettings settings, TlsMaterial material);

        /// Tries the same, and nothing changes.
        ///
        /// @throws ConfigException if the TLS library does not take it
        void check(ListenerSettings settings, TlsMaterial material);
    }

    /// What is in use, for those who watch.
    ///
    /// @param certificate the node's own; null where it has none
    /// @param expiresMs when the first certificate of its chain ends, in milliseconds since 1970; -1 without one
    /// @param renewals how often other material was taken since the start
    /// @param refusal why the newest material is not in use; null if it is
    public record State(
            String listener,
            @Nullable X509Certificate certificate,
            long expiresMs,
            long renewals,
            @Nullable String refusal) {}

    private final boolean needsKey;
    private final User user;
    private final Time time;
    private final ListenerSettings fromFile;

    /// What connections go by, and what they should go by.
    private ListenerSettings settings;

    private ListenerSettings wanted;
    private TlsMaterial material;

    /// How the files looked that are in use, at the last look, and when they were refused last.
    private List<String> used;

    private List<String> seen;
    private @Nullable List<String> refused;

    private volatile State state;

    /// Reads at once.
    ///
    /// @param needsKey whether the node accepts connections there
    /// @throws ConfigException if there is nothing to begin with
    public ListenerCertificates(ListenerSettings settings, boolean needsKey, User user, Time time) {
        this.needsKey = needsKey;
        this.time = time;
        this.user = user;
        this.fromFile = settings;
        this.settings = settings;
        this.wanted = settings;
        this.used = marks(settings);
        this.seen = used;
        this.material = StoreReader.read(settings, needsKey);
        user.use(settings, material);
        this.state = state(material, 0, null);
        String outOfDate = outOfDate(material);
        if (outOfDate != null) {
            LOG.warn("clients will refuse the certificate listener={} reason=\"{}\"", settings.name(), outOfDate);
        }
    }

    /// Null if the chain is valid now.
    private @Nullable String outOfDate(TlsMaterial read) {
        Instant now = Instant.ofEpochMilli(time.milliseconds());
        for (X509Certificate certificate : read.chain()) {
            String subject = certificate.getSubjectX500Principal().getName();
            if (certificate.getNotAfter().toInstant().isBefore(now)) {
                return "the certificate of " + subject + " has expired at "
                        + certificate.getNotAfter().toInstant() + ". Get a new one.";
            }
            if (certificate.getNotBefore().toInstant().isAfter(now)) {
                return "the certificate of " + subject + " is valid from "
                        + certificate.getNotBefore().toInstant() + " on. Check this machine's clock.";
            }
        }
        return null;
    }

    public State state() {
        return state;
    }

    /// Looks whether the files have changed. They are read when they look the same twice in a row: before that somebody
    /// may still be writing.
    public synchronized void look() {
        List<String> now = marks(wanted);
        boolean stable = now.equals(seen);
        seen = now;
        if (stable && !now.equals(used) && !now.equals(refused)) {
            take(wanted, now);
        }
    }

    /// The settings of this listener that were set for the running broker, by their whole names.
    public synchronized void change(Map<String, String> overrides) {
        ListenerSettings changed = fromFile.with(overrides);
        if (!changed.equals(wanted)) {
            wanted = changed;
            take(changed, marks(changed));
        }
    }

    /// Why [#change] would leave everything as it is; null if it would not, or there is nothing to change.
    public synchronized @Nullable String reasonAgainst(Map<String, String> overrides) {
        ListenerSettings next = fromFile.with(overrides);
        if (next.equals(wanted)) {
            return null;
        }
        try {
            user.check(next, read(next));
            return null;
        } catch (ConfigException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /// @throws ConfigException if it may not take the place of what is in use
    private TlsMaterial read(ListenerSettings next) {
        TlsMaterial read = StoreReader.read(next, needsKey);
        String reason = CertificateChange.reasonAgainst(
                material.certificate(),
                read.certificate(),
                next.get(TlsKeys.ALLOW_DN_CHANGES),
                next.get(TlsKeys.ALLOW_SAN_CHANGES));
        if (reason == null && !read.sameAs(material)) {
            reason = outOfDate(read);
        }
        if (reason != null) {
            throw new ConfigException("Listener " + next.name() + ": " + reason);
        }
        return read;
    }

    private void take(ListenerSettings next, List<String> marks) {
        try {
            TlsMaterial read = read(next);
            boolean other = !read.sameAs(material) || !next.equals(settings);
            if (other) {
                user.use(next, read);
            }
            settings = next;
            material = read;
            used = marks;
            seen = marks;
            refused = null;
            state = state(read, state.renewals() + (other ? 1 : 0), null);
            if (other) {
                X509Certificate own = read.certificate();
                LOG.info(
                        "Certificates reloaded for new connections listener={} subject=\"{}\" expires={}",
                        next.name(),
                        own == null ? "" : own.getSubjectX500Principal().getName(),
                        own == null ? "" : own.getNotAfter().toInstant());
            }
        } catch (ConfigException e) {
            refused = marks;
            state = state(material, state.renewals(), String.valueOf(e.getMessage()));
            LOG.warn(
                    "New certificates cannot be used, keeping the old ones listener={} reason=\"{}\"",
                    next.name(),
                    e.getMessage());
        }
    }

    private State state(TlsMaterial of, long renewals, @Nullable String refusal) {
        long expires = of.chain().stream()
                .mapToLong(certificate -> certificate.getNotAfter().getTime())
                .min()
                .orElse(-1);
        return new State(fromFile.name(), of.certificate(), expires, renewals, refusal);
    }

    /// What changes with every way of writing, replacing or making a file readable.
    private static List<String> marks(ListenerSettings settings) {
        List<String> marks = new ArrayList<>();
        for (Path file : StoreReader.files(settings)) {
            try {
                String changed =
                        file.getFileSystem().supportedFileAttributeViews().contains("unix")
                                ? "ctime,ino,size"
                                : "lastModifiedTime,size";
                String view = changed.startsWith("ctime") ? "unix:" : "";
                marks.add(file.toRealPath() + " " + Files.readAttributes(file, view + changed));
            } catch (IOException e) {
                marks.add(file + " " + e.getClass().getSimpleName());
            }
        }
        return marks;
    }
}
