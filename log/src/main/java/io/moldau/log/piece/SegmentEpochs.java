package io.moldau.log.piece;

import io.moldau.log.scrub.Damage;
import io.moldau.log.scrub.SegmentCheck;
import io.moldau.log.segment.SegmentSet;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Compares the epochs of a segment's batches with the log's history before an upload, after which no replica could
/// repair them. The history may be what is wrong, so at the first difference the scrub's rules decide.
final class SegmentEpochs implements ChunkScan.EpochCheck {

    private final SegmentSet log;
    private final int index;
    private final long fromOffset;
    private boolean verified;

    SegmentEpochs(SegmentSet log, int index, long fromOffset) {
        this.log = log;
        this.index = index;
        this.fromOffset = fromOffset;
    }

    @Override
    public void verify(long offset, int epoch) throws IOException {
        int known = verified ? -1 : log.leaderEpochs().epochForOffset(offset);
        if (known >= 0 && known != epoch) {
            verifySegment();
            verified = true;
        }
    }

    private void verifySegment() throws IOException {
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
