package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.moldau.common.FullDisk;
import io.moldau.common.time.SystemTime;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// A JVM that was not started by the launcher, on a system that speaks Russian.
@RunsIn(Part.CI)
class TranslatedErrorsTest {

    @Test
    void aFullDiskAndARefusedConnectionAreRecognised() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/share/locale/ru/LC_MESSAGES/libc.mo")), "glibc has translations");
        var builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Embedded.class.getName())
                .redirectErrorStream(true);
        builder.environment().put("LC_ALL", "C.UTF-8");
        builder.environment().put("LANGUAGE", "ru");
        String output = new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assumeTrue(!output.contains("No space left"), "the messages are translated");
        assertThat(output).contains("full=true", "probe=REFUSED");
    }

    static final class Embedded {
        public static void main(String[] arguments) throws Exception {
            try {
                Files.write(Path.of("/dev/full"), new byte[1]);
            } catch (IOException e) {
                System.out.println("full=" + FullDisk.says(e) + " " + e.getMessage());
            }
            // Bound and not listening, so nobody else can have the port.
            try (var taken = new Socket();
                    var loops = new EventLoops(1, new SystemTime())) {
                taken.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                var peers = new NettyPeers(loops, Runnable::run, "test", PeerLimits.DEFAULTS);
                System.out.println("probe="
                        + peers.probe("127.0.0.1", taken.getLocalPort(), 20_000).get());
            }
        }
    }
}
