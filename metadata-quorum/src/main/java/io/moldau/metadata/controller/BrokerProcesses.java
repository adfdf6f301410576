package io.moldau.metadata.controller;

import io.moldau.common.Uuid;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// What the heartbeats of each registered process have shown: how far it has written to its directories, and whether it
/// still runs when another process asks for its id with the same directories.
///
/// The second question is settled by a challenge. The controller puts a number into its heartbeat responses from the
/// moment the newcomer first asks, and a heartbeat that repeats the number was sent after that moment.
///
/// Pure, and only in the memory of the active controller. Owned by the controller's thread. It has at most one entry
/// for each registered broker.
public final class BrokerProcesses {

    /// What is known of the registered process when another one asks for its id.
    public enum Liveness {
        /// It has sent no heartbeat and none is expected, or the connection they came over has ended.
        NOT_HEARD,
        /// It was unfenced when this controller became active, and its first heartbeat may be on its way.
        EXPECTED,
        /// The same, but a running broker would normally have sent that heartbeat by now.
        OVERDUE,
        /// It sends heartbeats and has not responded to the challenge yet.
        UNDECIDED,
        /// It has responded to the challenge, so both processes run.
        RUNNING
    }

    private static final class BrokerProcess {
        private final long brokerEpoch;
        private long writeCount;
        private boolean connected;
        private boolean expected;
        private boolean overdue;
        private @Nullable Uuid newcomer;
        private long challenge;
        private boolean responded;

        BrokerProcess(long brokerEpoch) {
            this.brokerEpoch = brokerEpoch;
        }
    }

    private final Map<Integer, BrokerProcess> processes = new HashMap<>();
    private final Map<Integer, String> refusedClones = new HashMap<>();

    /// This controller has become active, and the previous one took the process for running.
    void expect(int brokerId, long brokerEpoch) {
        process(brokerId, brokerEpoch).expected = true;
    }

    /// The longest heartbeat interval has passed without a heartbeat.
    void overdue(int brokerId, long brokerEpoch) {
        process(brokerId, brokerEpoch).overdue = true;
    }

    /// A heartbeat of the current registration arrived.
    ///
    /// @param challenge the one it repeats, 0 if none
    public void heard(int brokerId, long brokerEpoch, long writeCount, long challenge) {
        BrokerProcess process = process(brokerId, brokerEpoch);
        process.writeCount = Math.max(process.writeCount, writeCount);
        process.connected = true;
        process.expected = false;
        process.responded |= challenge != 0 && challenge == process.challenge;
    }

    public void connectionEnded(int brokerId, long brokerEpoch) {
        BrokerProcess process = known(brokerId, brokerEpoch);
        if (process != null) {
            process.connected = false;
        }
    }

    /// The highest write count that the registration reported, 0 if none is known.
    public long writeCount(int brokerId, long brokerEpoch) {
        BrokerProcess process = known(brokerId, brokerEpoch);
        return process == null ? 0 : process.writeCount;
    }

    /// Another process asks for the id of this registration. Starts a challenge, unless one is open.
    ///
    /// @param newcomer the other process's incarnation
    public Liveness contest(int brokerId, long brokerEpoch, Uuid newcomer) {
        BrokerProcess process = process(brokerId, brokerEpoch);
        if (!newcomer.equals(process.newcomer)) {
            process.newcomer = newcomer;
            // Incarnations are random, so no earlier challenge of any controller had this number.
            process.challenge = (newcomer.mostSignificantBits() ^ newcomer.leastSignificantBits()) | 1;
            process.responded = false;
        }
        if (process.responded) {
            return Liveness.RUNNING;
        }
        if (process.connected) {
            return Liveness.UNDECIDED;
        }
        if (process.expected) {
            return process.overdue ? Liveness.OVERDUE : Liveness.EXPECTED;
        }
        return Liveness.NOT_HEARD;
    }

    /// What the registration's next heartbeat has to repeat, 0 if nothing.
    public long challenge(int brokerId, long brokerEpoch) {
        BrokerProcess process = known(brokerId, brokerEpoch);
        return process == null || process.responded ? 0 : process.challenge;
    }

    /// A second process of this broker was refused for good.
    public void cloneRefused(int brokerId, String message) {
        refusedClones.put(brokerId, message);
    }

    /// The messages of the refusals since the last call, by broker id.
    Map<Integer, String> takeRefusedClones() {
        var taken = Map.copyOf(refusedClones);
        refusedClones.clear();
        return taken;
    }

    /// Forgets the brokers that are no longer registered.
    public void retain(IntPredicate registered) {
        processes.keySet().removeIf(id -> !registered.test(id));
    }

    public void clear() {
        processes.clear();
    }

    private @Nullable BrokerProcess known(int brokerId, long brokerEpoch) {
        BrokerProcess process = processes.get(brokerId);
        return process != null && process.brokerEpoch == brokerEpoch ? process : null;
    }

    private BrokerProcess process(int brokerId, long brokerEpoch) {
        BrokerProcess process = known(brokerId, brokerEpoch);
        if (process == null) {
            process = new BrokerProcess(brokerEpoch);
            processes.put(brokerId, process);
        }
        return process;
    }
}
