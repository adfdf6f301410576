package io.moldau.ops.cli;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/// The machine a command runs on, and what is reached from it without a Kafka client.
public interface Machine {

    /// Why nobody takes a connection there; empty if somebody does.
    String dial(String host, int port);

    /// Where a broker says that brokers are; empty if it does not say so to everybody, or is not there.
    List<Advertised> advertised(String host, int port);

    record Advertised(int id, String host, int port) {}

    /// @param status 0 if there was no answer, and `body` says why
    /// @param headers by their names in small letters
    record Answer(int status, String body, Map<String, String> headers) {}

    /// Asks as nobody, and trusts whom the JVM trusts.
    default Answer get(URI uri) {
        return get(uri, "", new Properties());
    }

    /// @param authorization the header that says who asks; empty for nobody
    /// @param client properties of Kafka's client; those for TLS say whom to trust
    Answer get(URI uri, String authorization, Properties client);

    /// Sends one request with the client's `security.protocol`, and no credentials. Thread-safe, like [#dial].
    Probed probe(String host, int port, Properties client);

    /// @param mismatch why the listener does not fit that protocol; null if it does, or if that is not certain
    record Probed(boolean responded, @Nullable ToolException mismatch) {}

    /// The home directory in the user's account, for when `HOME` is not set; no absolute path if there is none.
    String accountHome();

    /// The variables of this process.
    Map<String, String> environment();

    /// The process that listens at a port of this machine, as far as the system tells.
    OptionalLong listener(int port);

    boolean isAlive(long pid);

    /// Asks a process to stop (SIGTERM).
    ///
    /// @return false if it must not be asked, or is not there
    boolean terminate(long pid);

    /// @throws ToolException if somebody interrupts it
    void pause(Duration time);

    /// Does this when the person ends the command early, until it is closed.
    Stopping onStop(Runnable action);

    /// See [#onStop].
    interface Stopping extends AutoCloseable {
        @Override
        void close();
    }
}
