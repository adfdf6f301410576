package io.moldau.metadata.balance;

import java.util.Locale;

/// Why a replica cannot leave a draining broker.
///
/// @param partition as TOPIC-PARTITION
public record Blocker(int brokerId, String partition, Kind kind) {

    public enum Kind {
        REPLICATION_FACTOR("Every other broker that is not draining already has a replica. Add a broker, or lower the"
                + " replication factor with 'moldau topics alter'."),
        RACKS(
                "The partition would span fewer racks. Add a broker in this rack. To give up the rack, stop this broker first,"
                        + " or move the partition with 'moldau topics move'."),
        DISK_SPACE("No broker that could take the replica has enough disk space. Free some, or add a broker."),
        MEMORY("No broker that could take the replica has memory for more replicas. Raise the heap, or add a"
                + " broker."),
        NO_TARGET("The brokers that could take the replica are fenced, stopping, slow or cordoned. The drain goes on"
                + " when one is available."),
        OFFLINE(
                "The partition has no leader to copy from. Start a broker that has its records. If they are lost for good,"
                        + " start it with an empty disk, or delete the topic."),
        REPLICA_OFFLINE("Another replica is on a broker that is down, or in a failed log directory. Start or repair"
                + " that broker, or drain it too."),
        REASSIGNMENT("A manual reassignment is running. The drain goes on when it has ended or is cancelled."),
        RECOVERY("Nothing moves during a recovery of the quorum. Check the cluster, then run"
                + " 'moldau quorum recover --finish'.");

        private final String reason;

        Kind(String reason) {
            this.reason = reason;
        }

        /// Cause and remedy.
        public String reason() {
            return reason;
        }

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
