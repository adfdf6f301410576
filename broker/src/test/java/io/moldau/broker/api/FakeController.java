package io.moldau.broker.api;

import com.google.protobuf.MessageLite;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.wire.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// A controller that answers what the test tells it to, when the test tells it to.
public final class FakeController implements NodeToController {

    private final List<Message> requests = new ArrayList<>();
    private final List<CompletableFuture<Message>> answers = new ArrayList<>();
    private Function<Message, CompletableFuture<Message>> behaviour = request -> {
        CompletableFuture<Message> answer = new CompletableFuture<>();
        answers.add(answer);
        return answer;
    };

    /// Answers every request at once.
    public FakeController answering(Function<Message, Message> answer) {
        behaviour = request -> CompletableFuture.completedFuture(answer.apply(request));
        return this;
    }

    /// Fails every request at once.
    public FakeController failing(RuntimeException failure) {
        behaviour = request -> CompletableFuture.failedFuture(failure);
        return this;
    }

    public List<Message> requests() {
        return requests;
    }

    /// The answer that is still to be given to a request, in their order.
    public CompletableFuture<Message> pending(int index) {
        return answers.get(index);
    }

    @Override
    public CompletableFuture<Message> forward(ControllerContext context, Message request) {
        requests.add(request);
        return behaviour.apply(request);
    }

    @Override
    public <Q extends MessageLite, R extends MessageLite> CompletableFuture<R> call(NodeCall<Q, R> call, Q request) {
        throw new UnsupportedOperationException(call.name());
    }
}
