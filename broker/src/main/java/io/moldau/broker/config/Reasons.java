package io.moldau.broker.config;

/// Why keys have no effect here, or none yet.
final class Reasons {

    static final String RATIS = "Apache Ratis keeps the metadata log, with settings of its own.";

    static final String OBSERVE = "Moldau has metrics of its own, without plug-ins.";

    static final String CHANNEL = "Brokers ask the controller; it opens no connections to them.";

    static final String UNSTABLE = "Moldau offers final versions only.";

    static final String EARLY_START =
            "A broker's listeners open when it has the ACLs; a controller's do before, and serve super users until"
                    + " then.";

    static final String NO_HANDOFF = "The event loop that read a request also answers it; see num.network.threads.";

    static final String PLUGIN = "Moldau loads no external classes: plug-ins are not supported.";

    static final String FENCED_BY_THEN =
            "A broker whose heartbeats do not arrive, and so do not tell of a failed directory, is fenced before that.";

    static final String AT_ONCE = "A leader is chosen whenever a broker or a setting changes.";

    static final String WHEEL = "Waiting requests leave their list when they end; nothing has to be swept.";

    static final String KERNEL = "The buffers of sockets between nodes are left to the kernel, which tunes them.";

    static final String TIERED = "Tiered storage is not built yet.";

    static final String COORDINATOR = "Coordinators run on threads the node has anyway and write at once.";

    static final String PROTOCOLS = "The protocols offered follow from the finalized features.";

    static final String OFFLOAD = "Assignments take milliseconds and are computed where their group is.";

    static final String WARMUP = "As in Kafka 4.4, tasks move without a copy that warms up first.";

    static final String ONE_ASSIGNOR = "There is only one assignor, and no other name is accepted.";

    static final String TXN = "Preparing transactions for an outer coordinator is not built yet.";

    static final String PREALLOCATION =
            "Segment files grow as they are written; crash recovery takes a file's size for the end of its records.";

    static final String BOUNDED =
            "Requests in progress are bounded for each connection, and by queued.max.request.bytes for the node.";

    static final String UNPACKED = "The log bounds what a batch may unfold to by itself.";

    static final String STARTUP = "The start is limited by initial.broker.registration.timeout.ms.";

    static final String PEERS = "Requests between nodes have time limits of their own.";

    static final String STARTS = "A log start offset is written when it moves.";

    static final String STARTS2 = "Background tasks of the log begin at once; the first run finds nothing to do.";

    private Reasons() {}
}
