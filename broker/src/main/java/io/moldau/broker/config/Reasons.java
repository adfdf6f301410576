package io.moldau.broker.config;

/// Why keys have no effect here, or none yet.
final class Reasons {

    static final String RATIS = "Apache Ratis keeps the metadata log, with settings of its own.";

    static final String OBSERVE = "Moldau has metrics of its own, without plug-ins.";

    static final String CHANNEL = "The controller sends no requests to brokers.";

    static final String UNSTABLE = "Moldau offers final versions only.";

    static final String EARLY_START =
            "A broker's listeners open once it has loaded the ACLs; a controller's open earlier,"
                    + " and serve only super users until then.";

    static final String NO_HANDOFF = "The event loop that reads a request also handles it; see num.network.threads.";

    static final String PLUGIN = "Moldau loads no external classes: plug-ins are not supported.";

    static final String FENCED_BY_THEN =
            "A broker whose heartbeats cannot report a failed directory is fenced before this" + " timeout.";

    static final String AT_ONCE = "Leaders are elected whenever a broker or a setting changes.";

    static final String WHEEL = "Delayed requests are removed when they complete, so nothing needs purging.";

    static final String KERNEL = "The buffers of sockets between nodes are left to the kernel, which tunes them.";

    static final String TIERED =
            "The built-in tiered storage has no plug-ins, fetch quota, copy lag, quota windows or pools to tune.";

    static final String COORDINATOR = "Coordinators run on the node's shared threads and write without lingering.";

    static final String PROTOCOLS = "The protocols offered follow from the finalized features.";

    static final String OFFLOAD = "Assignments take milliseconds and are computed by the group's coordinator thread.";

    static final String WARMUP = "As in Kafka 4.4, tasks move without warm-up replicas.";

    static final String ONE_ASSIGNOR = "There is only one assignor, and no other name is accepted.";

    static final String TXN = "Two-phase commit is not implemented yet.";

    static final String PREALLOCATION =
            "Segment files grow as they are written; crash recovery takes a file's size for the end of its records.";

    static final String BOUNDED =
            "Requests in progress are bounded for each connection, and by queued.max.request.bytes for the node.";

    static final String UNPACKED = "The log has its own limit on decompressed batches.";

    static final String STARTUP = "The start is limited by initial.broker.registration.timeout.ms.";

    static final String PEERS = "Requests between nodes have their own timeouts.";

    static final String STARTS = "A log start offset is written when it moves.";

    static final String STARTS2 = "Background tasks of the log begin at once; the first run finds nothing to do.";

    private Reasons() {}
}
