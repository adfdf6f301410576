package io.moldau.ops.bench.load;

import java.util.BitSet;
import java.util.List;

/// How far one connection has read in each of its partitions, and which the node has not been told of yet. Owned by the
/// thread that fetches.
final class Positions {

    private final int[] partitions;
    private final int[] indexes;
    private final long[] offsets;
    private final BitSet changed = new BitSet();

    /// @param starts the first offset to read, by partition
    Positions(List<Integer> partitions, long[] starts) {
        this.partitions = partitions.stream().mapToInt(it -> it).toArray();
        this.indexes = new int[starts.length];
        this.offsets = new long[this.partitions.length];
        for (int i = 0; i < offsets.length; i++) {
            indexes[this.partitions[i]] = i;
            offsets[i] = starts[this.partitions[i]];
        }
        changed.set(0, offsets.length);
    }

    int count() {
        return partitions.length;
    }

    int partition(int i) {
        return partitions[i];
    }

    long offset(int i) {
        return offsets[i];
    }

    int changedCount() {
        return changed.cardinality();
    }

    /// @return whether the node has to be told of it
    boolean takeChanged(int i) {
        boolean was = changed.get(i);
        changed.clear(i);
        return was;
    }

    /// @return how many offsets are new of those up to `next`; fetches begin with a whole batch, which may be known
    long advance(int partition, long next) {
        int i = indexes[partition];
        long by = next - offsets[i];
        if (by <= 0) {
            return 0;
        }
        offsets[i] = next;
        changed.set(i);
        return by;
    }
}
