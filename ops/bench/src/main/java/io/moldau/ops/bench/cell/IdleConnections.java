package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.load.Clock;
import io.moldau.ops.bench.load.Question;
import io.moldau.wire.message.ApiVersionsRequestData;
import io.moldau.wire.protocol.ApiKey;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/// Connections that ask for the versions once and then say nothing. Owned by one thread.
final class IdleConnections implements AutoCloseable {

    private static final short API_VERSIONS = 0;

    private final List<Question> open = new ArrayList<>();

    /// @return how many are open now
    int open(InetSocketAddress node, Clock clock, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            clock.checkStopped();
            var question = Question.open(node, clock, ApiKey.API_VERSIONS, API_VERSIONS, new ApiVersionsRequestData());
            open.add(question);
            question.askNanos();
        }
        return open.size();
    }

    @Override
    public void close() {
        open.forEach(Question::close);
    }
}
