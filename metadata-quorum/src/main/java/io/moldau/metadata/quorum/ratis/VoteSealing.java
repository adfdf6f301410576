package io.moldau.metadata.quorum.ratis;

import io.moldau.metadata.quorum.transport.RaftMessage;
import io.moldau.metadata.quorum.transport.RaftTransport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;

/// Writes votes into [VoteMark] before they leave this process: the one for itself with which a candidate asks for
/// those of others, and those it gives.
final class VoteSealing implements RaftTransport {

    private final RaftTransport transport;
    private final VoteMark mark;

    VoteSealing(RaftTransport transport, VoteMark mark) {
        this.transport = transport;
        this.mark = mark;
    }

    /// This voter is about to give an answer.
    void answering(RequestVoteRequestProto request, RequestVoteReplyProto answer) throws IOException {
        if (answer.getServerReply().getSuccess()) {
            seal(request);
        }
    }

    private void seal(RequestVoteRequestProto request) throws IOException {
        if (!request.getPreVote()) {
            mark.write(new VoteMark.Vote(
                    request.getCandidateTerm(),
                    request.getServerRequest().getRequestorId().toStringUtf8()));
        }
    }

    @Override
    public CompletableFuture<ByteBuffer> send(
            String host, int port, RaftMessage kind, ByteBuffer request, long timeoutMs) {
        if (kind == RaftMessage.VOTE) {
            try {
                seal(RaftBytes.parse(RequestVoteRequestProto.parser(), request.duplicate()));
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        }
        return transport.send(host, port, kind, request, timeoutMs);
    }

    @Override
    public void reset(String host, int port) {
        transport.reset(host, port);
    }

    @Override
    public CompletableFuture<Boolean> listens(String host, int port, long timeoutMs) {
        return transport.listens(host, port, timeoutMs);
    }
}
