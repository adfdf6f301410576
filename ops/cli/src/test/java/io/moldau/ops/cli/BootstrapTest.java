package io.moldau.ops.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Properties;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BootstrapTest {
    private final FakeMachine machine = new FakeMachine();
    private final Properties properties = new Properties();

    @ParameterizedTest
    @ValueSource(strings = {"bootstrap.servers", "bootstrap.controllers"})
    void theClientGetsOnlyTheAddressesThatRespond(String key) {
        properties.put(key, "a:1, b:2,c:3,d:4");
        properties.put("client.id", "kept");
        machine.hung.add("c:3");
        machine.unreachable.put("a:1", "refused");

        assertThat(Bootstrap.check(properties, machine))
                .containsEntry(key, "b:2,d:4")
                .containsEntry("client.id", "kept")
                .hasSize(2);
    }

    @Test
    void theClientWaitsForAllAddressesIfAllAreSlow() {
        properties.put("bootstrap.servers", "a:1,b:2");
        machine.hung.addAll(List.of("a:1", "b:2"));

        assertThat(Bootstrap.check(properties, machine)).containsEntry("bootstrap.servers", "a:1,b:2");
    }

    @Test
    void aListenerThatOnlyAcceptsConnectionsHasNotResponded() throws IOException {
        try (var hung = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var probe = new ListenerProbe(hung.getInetAddress().getHostAddress(), hung.getLocalPort(), properties, () ->
                    (SSLSocketFactory) SSLSocketFactory.getDefault());

            assertThat(probe.probe()).isEqualTo(new Machine.Probed(false, null));
        }
    }
}
