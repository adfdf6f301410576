package io.moldau.metadata.quorum.ratis;

import io.moldau.common.Uuid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The last vote of this voter. Ratis' own file has no checksum: a flipped bit in it, or an older one, could make this
/// voter vote twice in one term, and two leaders would be elected.
///
/// Written before anybody hears of the vote. Thread-safe.
final class VoteMark {

    /// @param candidate empty if there was no vote yet
    record Vote(long term, String candidate) {}

    /// A node's number, a dot and the id of its directory.
    private static final int MOST_BYTES = 100;

    private final SealedFile file;
    private @Nullable Vote latest;

    VoteMark(Path path, Uuid owner) {
        this.file = new SealedFile(path, owner);
    }

    @Nullable
    synchronized Vote read() throws IOException {
        ByteBuffer content = file.read();
        latest = content == null
                ? null
                : new Vote(
                        content.getLong(),
                        StandardCharsets.UTF_8.decode(content).toString());
        return latest;
    }

    /// Durable on return.
    ///
    /// @throws IOException also if this voter has voted for another candidate in that term
    synchronized void write(Vote vote) throws IOException {
        Vote known = latest;
        if (known != null && (known.term() > vote.term() || known.equals(vote))) {
            return;
        }
        if (known != null && known.term() == vote.term() && !known.candidate().isEmpty()) {
            throw new IOException("this voter has voted for " + known.candidate() + " in term " + vote.term());
        }
        byte[] candidate = vote.candidate().getBytes(StandardCharsets.UTF_8);
        file.overwrite(
                ByteBuffer.allocate(8 + candidate.length)
                        .putLong(vote.term())
                        .put(candidate)
                        .array(),
                8 + MOST_BYTES);
        latest = vote;
    }
}
