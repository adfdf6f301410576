package io.moldau.broker;

import static io.moldau.broker.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.data.RawClient;
import io.moldau.common.Errors;
import io.moldau.wire.message.ApiVersionsRequestData;
import io.moldau.wire.message.IncrementalAlterConfigsRequestData;
import io.moldau.wire.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import io.moldau.wire.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import io.moldau.wire.message.IncrementalAlterConfigsResponseData;
import io.moldau.wire.protocol.ApiKey;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DynamicConnectionLimitsTest {

    private static final byte BROKER = 4;
    private static final byte SET = 0;
    private static final byte DELETE = 1;

    @TempDir
    private Path data;

    @ParameterizedTest
    @CsvSource({
        "max.connections, 1",
        "listener.name.plaintext.max.connections, 1",
        "max.connections.per.ip, 1",
        "max.connections.per.ip.overrides, localhost:1"
    })
    void aLimitHoldsFromWhenItIsSetUntilItIsDeleted(String key, String value) throws Exception {
        try (var node = TestNode.start(data);
                var operator = connect(node, "PLAINTEXT")) {
            assertThat(letsIn(node)).isTrue();

            assertThat(change(operator, key, value)).isEqualTo(Errors.NONE.code());
            await(() -> !letsIn(node));

            assertThat(change(operator, key, null)).isEqualTo(Errors.NONE.code());
            await(() -> letsIn(node));
        }
    }

    @Test
    void theControllerCanUndoALimitThatKeepsEverybodyOut() throws Exception {
        try (var node = TestNode.start(data, "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0")) {
            try (var operator = connect(node, "PLAINTEXT")) {
                change(operator, "max.connections", "0");
            }
            await(() -> !letsIn(node));
            try (var operator = connect(node, "CONTROLLER")) {
                change(operator, "max.connections", null);
            }
            await(() -> letsIn(node));
        }
    }

    @Test
    void limitsThatMakeNoSenseAreRefused() throws Exception {
        try (var node = TestNode.start(data);
                var operator = connect(node, "PLAINTEXT")) {
            for (String wrong : List.of("localhost", "5", ":5", "localhost:-1", "a:1,b")) {
                assertThat(change(operator, "max.connections.per.ip.overrides", wrong))
                        .as(wrong)
                        .isEqualTo(Errors.INVALID_REQUEST.code());
            }
            assertThat(change(operator, "max.connections.per.ip", "0")).isEqualTo(Errors.INVALID_REQUEST.code());
        }
    }

    private static short change(RawClient client, String key, @Nullable String value) {
        var change =
                new AlterableConfig().setName(key).setValue(value).setConfigOperation(value == null ? DELETE : SET);
        var allBrokers = new AlterConfigsResource()
                .setResourceType(BROKER)
                .setResourceName("")
                .setConfigs(List.of(change));
        var request = new IncrementalAlterConfigsRequestData().setResources(List.of(allBrokers));
        return client.call(ApiKey.INCREMENTAL_ALTER_CONFIGS, 1, request, IncrementalAlterConfigsResponseData.class)
                .responses()
                .getFirst()
                .errorCode();
    }

    private static boolean letsIn(TestNode node) {
        try (var client = connect(node, "PLAINTEXT")) {
            client.send(ApiKey.API_VERSIONS, 0, new ApiVersionsRequestData());
            return !client.isClosedByPeer();
        } catch (UncheckedIOException closedAlready) {
            return false;
        }
    }

    private static RawClient connect(TestNode node, String listener) {
        String address = node.address(listener);
        return new RawClient(
                new InetSocketAddress("127.0.0.1", Integer.parseInt(address.substring(address.lastIndexOf(':') + 1))));
    }
}
