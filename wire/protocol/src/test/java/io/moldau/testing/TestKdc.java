package io.moldau.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/// A Kerberos realm for one test: MIT's KDC, as Debian has it, on a free port and with all its files in one folder.
/// Where it is not installed the test is skipped, but not in CI.
public final class TestKdc implements AutoCloseable {

    public static final String REALM = "EXAMPLE.ORG";

    private static final String KDC = "/usr/sbin/krb5kdc";
    private static final String DATABASE = "/usr/sbin/kdb5_util";
    private static final String ADMIN = "/usr/sbin/kadmin.local";

    private static final long SECONDS = 20;

    private final Path folder;
    private Process process;

    private TestKdc(Path folder, int port) throws IOException {
        this.folder = folder;
        Files.writeString(configuration(), """
                [libdefaults]
                  default_realm = %1$s
                  dns_lookup_kdc = false
                  dns_lookup_realm = false
                  dns_canonicalize_hostname = false
                  rdns = false
                  udp_preference_limit = 1
                [realms]
                  %1$s = {
                    kdc = 127.0.0.1:%2$d
                  }
                [domain_realm]
                  localhost = %1$s
                [logging]
                  kdc = STDERR
                """.formatted(REALM, port));
        Files.writeString(folder.resolve("kdc.conf"), """
                [kdcdefaults]
                  kdc_listen = ""
                  kdc_tcp_listen = 127.0.0.1:%2$d
                [realms]
                  %1$s = {
                    database_name = %3$s/principals
                    key_stash_file = %3$s/stash
                  }
                """.formatted(REALM, port, folder));
        run(List.of(DATABASE, "create", "-s", "-r", REALM, "-P", "master"), "");
        process = serving();
    }

    /// @param folder an empty one
    public static TestKdc start(Path folder) {
        for (String program : List.of(KDC, DATABASE, ADMIN)) {
            if (!Files.isExecutable(Path.of(program))) {
                String message = "There is no " + program + "; `.ci/run clients` installs it.";
                if ("true".equals(System.getenv("CI"))) {
                    throw new AssertionError(message);
                }
                throw new TestAbortedException(message);
            }
        }
        try {
            return new TestKdc(Files.createDirectories(folder).toRealPath(), FreePorts.next());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The realm's krb5.conf.
    public Path configuration() {
        return folder.resolve("krb5.conf");
    }

    /// What programs over MIT's libraries, such as kcat, need in their environment.
    public Map<String, String> environment() {
        return Map.of(
                "KRB5_CONFIG", configuration().toString(),
                "KRB5_KDC_PROFILE", folder.resolve("kdc.conf").toString(),
                "KRB5CCNAME", "FILE:" + folder.resolve("tickets"));
    }

    /// Makes principals, and a key tab with the keys of all of them.
    ///
    /// @param principals without the realm
    public Path keyTab(String name, String... principals) {
        Path file = folder.resolve(name + ".keytab");
        administer(Stream.of(principals)
                .flatMap(principal -> Stream.of("addprinc -randkey " + principal, "ktadd -k " + file + " " + principal))
                .toArray(String[]::new));
        return file;
    }

    /// Makes a principal with keys of one encryption type only, and their key tab.
    public Path keyTabOf(String encryption, String principal) {
        Path file = folder.resolve(encryption + ".keytab");
        administer(
                "addprinc -randkey -e " + encryption + ":normal " + principal,
                "ktadd -e " + encryption + ":normal -k " + file + " " + principal);
        return file;
    }

    /// Runs commands of kadmin.
    public void administer(String... commands) {
        String output = run(List.of(ADMIN), Stream.of(commands).collect(Collectors.joining("\n", "", "\n")));
        if (output.lines().anyMatch(line -> line.contains(" while "))) {
            throw new IllegalStateException("kadmin failed:\n" + output);
        }
    }

    private ProcessBuilder builder(List<String> command) {
        var builder = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
        builder.environment().putAll(environment());
        return builder;
    }

    private String run(List<String> command, String input) {
        try {
            Process running = builder(command).start();
            try (var out = running.outputWriter(StandardCharsets.UTF_8)) {
                out.write(input);
            }
            String output = new String(running.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (!running.waitFor(SECONDS, TimeUnit.SECONDS) || running.exitValue() != 0) {
                running.destroyForcibly();
                throw new IllegalStateException(command + " failed:\n" + output);
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /// Reads what the KDC says until it serves, and goes on reading, so that it never has to wait for a reader.
    private Process serving() throws IOException {
        Process started = builder(List.of(KDC, "-n")).start();
        var output = new StringBuilder();
        var lines = started.inputReader(StandardCharsets.UTF_8);
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            output.append(line).append('\n');
            if (line.contains("commencing operation")) {
                Thread.ofVirtual().start(() -> lines.lines().forEach(_ -> {}));
                return started;
            }
        }
        throw new IllegalStateException("The KDC did not start:\n" + output);
    }

    /// Serves again, on the same port and with the same principals, after [#close].
    public void startAgain() {
        try {
            process = serving();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        // Process.destroy would close the stream that is being read.
        process.toHandle().destroy();
        process.onExit().orTimeout(SECONDS, TimeUnit.SECONDS).join();
    }
}
