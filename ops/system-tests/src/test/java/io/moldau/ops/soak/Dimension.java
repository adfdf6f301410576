package io.moldau.ops.soak;

import java.io.IOException;

/// Something of which a cluster has many, such as partitions. Owned by the test's thread.
interface Dimension extends AutoCloseable {

    /// Adds units until there are so many.
    void growTo(int units) throws Exception;

    /// Moves one record of [RawRecords#BYTES] by this unit.
    void use(int unit) throws IOException;

    @Override
    default void close() throws IOException {}
}
