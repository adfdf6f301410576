package io.moldau.log.piece;

import io.moldau.log.scrub.Damage;
import io.moldau.log.scrub.SegmentCheck;
import io.moldau.log.segment.SegmentSet;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Verifies the offsets and epochs of a segment's batches before an upload, after which no replica could repair them. A
/// gap may be from compaction and the epoch history may be what is wrong, so in doubt the scrub's rules decide.
final class SegmentHeaders implements ChunkScan.HeaderCheck {

    private final SegmentSet log;
    private final int index;
    private final long fromOffset;
    private boolean verified;

    SegmentHeaders(SegmentSet log, int index, long fromOffset) {
        this.log = log;
        this.index = index;
        this.fromOffset = fromOffset;
    }

    @Override
    public void verify(long offset, int epoch) throws IOException {
        int known = verified ? -1 : log.leaderEpochs().epochForOffset(offset);
        if (known >= 0 && known != epoch) {
            verifySegment();
        }
    }

    @Override
    public void foundGap() throws IOException {
        if (!verified) {
            verifySegment();
        }
    }

    private void verifySegment() throws IOException {
        verified = true;
        var bounds = new SegmentCheck.Bounds(log.sizeOf(index), log.endOf(index), log.leaderEpochs());
        var check = new SegmentCheck(log.segments().get(index), bounds, ByteBuffer.allocate(64 << 10));
        while (check.nextPosition() < bounds.size()) {
            if (!check.next() && check.damage() instanceof Damage damage) {
                if (damage.toOffset() > fromOffset) {
                    throw new CorruptBatchException(damage.fromOffset(), "is corrupt: " + damage.what());
                }
                check.skip();
            }
        }
    }
}
