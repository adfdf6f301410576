package io.moldau.log.segment;

import java.util.Arrays;

/// What stays in memory of a transaction index: enough to find the block of the file that has an offset, and to
/// verify that block, since the file has no checksums. Blocks grow with the file, so there are at most 256.
/// Immutable.
///
/// @param digest the sum of the entries' digests
/// @param leastFirstOffset where the earliest of the transactions begins
/// @param blocks for each complete block, its last marker and the digest up to there
@SuppressWarnings("ArrayRecordComponent") // Never changed or compared, and a list would box each number.
record AbortSummary(
        int count,
        long digest,
        long firstMarker,
        long lastMarker,
        long leastFirstOffset,
        int blockEntries,
        long[] blocks) {
    static final AbortSummary EMPTY = new AbortSummary(0, 0, -1, Long.MIN_VALUE, Long.MAX_VALUE, 128, new long[0]);
    private static final int MAX_BLOCKS = 256;

    AbortSummary plus(TransactionIndex.Entry entry) {
        long sum = digest + entry.digest();
        long[] table = blocks;
        int perBlock = blockEntries;
        if ((count + 1) % perBlock == 0) {
            table = Arrays.copyOf(blocks, blocks.length + 2);
            table[blocks.length] = entry.lastOffset();
            table[blocks.length + 1] = sum;
            if (table.length == 2 * MAX_BLOCKS) {
                table = mergePairs(table);
                perBlock *= 2;
            }
        }
        return new AbortSummary(
                count + 1,
                sum,
                count == 0 ? entry.lastOffset() : firstMarker,
                entry.lastOffset(),
                Math.min(leastFirstOffset, entry.firstOffset()),
                perBlock,
                table);
    }

    private static long[] mergePairs(long[] table) {
        long[] merged = new long[table.length / 2];
        for (int i = 0; i < merged.length; i += 2) {
            System.arraycopy(table, 2 * i + 2, merged, i, 2);
        }
        return merged;
    }

    boolean hasMarkerFrom(long offset) {
        return count > 0 && lastMarker >= offset;
    }

    /// The block with the first marker at or after the offset; there must be such a marker.
    int blockOf(long offset) {
        int block = 0;
        while (2 * block < blocks.length && blocks[2 * block] < offset) {
            block++;
        }
        return block;
    }

    int entriesIn(int block) {
        return Math.min(blockEntries, count - block * blockEntries);
    }

    long digestOf(int block) {
        return digestThrough(block) - (block == 0 ? 0 : digestThrough(block - 1));
    }

    /// Of that block and all before it.
    long digestThrough(int block) {
        return 2 * block < blocks.length ? blocks[2 * block + 1] : digest;
    }
}
