package io.moldau.broker.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.Message;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientRedirectsTest {
    private final ClientRedirects redirects = new ClientRedirects();

    /// A coordinator's connection has neither produce nor fetch requests.
    @ParameterizedTest
    @CsvSource({
        "PRODUCE, 13, true",
        "FETCH, 17, true",
        "END_TXN, 5, true",
        "OFFSET_COMMIT, 9, true",
        "ADD_PARTITIONS_TO_TXN, 3, true",
        "ADD_PARTITIONS_TO_TXN, 4, false",
        "WRITE_TXN_MARKERS, 1, false",
        "DESCRIBE_CONFIGS, 4, false"
    })
    void onlyClientsAreRedirected(ApiKey api, short version, boolean redirected) {
        assertThat(isRedirected(api, version, api.newRequest())).isEqualTo(redirected);
    }

    @Test
    void followersAreNotRedirected() {
        var current = new FetchRequestData().setReplicaState(new FetchRequestData.ReplicaState().setReplicaId(2));

        assertThat(isRedirected(ApiKey.FETCH, (short) 17, current)).isFalse();
        assertThat(isRedirected(ApiKey.FETCH, (short) 12, new FetchRequestData().setReplicaId(2)))
                .isFalse();
    }

    @Test
    void aConnectionThatHasClosedIsForgotten() {
        List<String> closed = new ArrayList<>();
        redirects.add(() -> closed.add("gone")).run();
        redirects.add(() -> closed.add("open"));

        redirects.closeAll();

        assertThat(closed).containsExactly("open");
    }

    @Test
    void onlyTheChosenProducesAreRejected() {
        var waiting = new ProduceRequestData().setAcks((short) -1);
        assertThat(redirects.rejects(waiting)).isFalse();

        redirects.reject(request -> request instanceof ProduceRequestData produce && produce.acks() == -1);

        assertThat(redirects.rejects(waiting)).isTrue();
        assertThat(redirects.rejects(new ProduceRequestData().setAcks((short) 1)))
                .isFalse();
        assertThat(redirects.rejects(new FetchRequestData())).isFalse();
    }

    private boolean isRedirected(ApiKey api, short version, Message request) {
        var allowed = new AtomicBoolean();
        var context = (RequestContext) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {RequestContext.class},
                (_, method, _) -> switch (method.getName()) {
                    case "apiKey" -> api;
                    case "apiVersion" -> version;
                    case "allowRedirect" -> allowed.getAndSet(true);
                    default -> throw new UnsupportedOperationException(method.getName());
                });
        redirects.onRequest(context, request);
        return allowed.get();
    }
}
