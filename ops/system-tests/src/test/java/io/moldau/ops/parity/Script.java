package io.moldau.ops.parity;

/// Does the same things to whichever cluster it is given, and notes what it sees.
///
/// One instance runs against both clusters at once, on two threads. Other scripts use the clusters before and after it,
/// so it gives its topics and groups names of its own, and takes back what it changes for the whole cluster.
public interface Script {

    /// The heading of its section in `docs/parity.md`, and its name in `-Dmoldau.parity.scripts`.
    String name();

    /// Skips or fails the test if the script needs a program that is missing.
    default void checkInstalled() {}

    void run(Cluster cluster, Observations seen) throws Exception;
}
