package io.moldau.broker.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.message.FetchMetadataRequest;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LateControllerTest {

    @Test
    void aWaitingRequestGetsARetriableErrorIfTheControllerFailsToStart() {
        var start = new CompletableFuture<NodeToController>();
        var response = new LateController(start)
                .call(NodeToController.FETCH_METADATA, FetchMetadataRequest.getDefaultInstance());

        start.completeExceptionally(new IOException("corrupt"));

        assertThat(response.exceptionNow())
                .isInstanceOfSatisfying(
                        ApiException.class, it -> assertThat(it.error()).isEqualTo(Errors.NOT_CONTROLLER));
    }
}
