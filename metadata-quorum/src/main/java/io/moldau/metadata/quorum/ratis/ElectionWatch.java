package io.moldau.metadata.quorum.ratis;

import io.moldau.common.FaultHandler;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/// Stops a candidate whose election has failed, as when it cannot write its vote. Ratis logs the error and starts no
/// other election, so a quorum of such voters would stay without a leader. Owned by the quorum's watching thread.
final class ElectionWatch {

    /// Until then another voter's election can make it a follower again.
    private static final int MAX_TICKS = 5;

    private final FaultHandler faults;
    private final Path directory;
    private int ticks;

    ElectionWatch(FaultHandler faults, Path directory) {
        this.faults = faults;
        this.directory = directory;
    }

    void observe(RaftServer.@Nullable Division own) {
        boolean stuck = own != null
                && own.getInfo().isAlive()
                && own.getInfo().isCandidate()
                && !RatisThreads.isElectionRunning(own.getThreadGroup());
        ticks = stuck ? ticks + 1 : 0;
        if (ticks == MAX_TICKS) {
            faults.handle(
                    "electing a metadata quorum leader",
                    new IOException("this controller's election failed with the error logged before. Check the disk of "
                            + directory + ", and start the controller again"));
        }
    }
}
