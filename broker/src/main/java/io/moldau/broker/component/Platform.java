package io.moldau.broker.component;

import io.moldau.broker.peer.PeerClients;
import io.moldau.broker.replica.MemorySource;
import io.moldau.broker.task.BackgroundTasks;
import io.moldau.common.FaultHandler;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.memory.MemoryBudget;
import io.moldau.common.time.Time;
import io.moldau.common.time.Timer;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.store.ObjectStores;
import io.moldau.metadata.channel.ControllerChannels;
import io.moldau.metadata.channel.NodeToController;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/// Everything outside a node that its components use. A process has the real things; the simulator brings its own,
/// and so runs the same components.
///
/// @param random must bear being used by the threads of `tasks`
/// @param memory the shares of what clients can grow
/// @param heapIsFull whether live objects nearly fill the heap; may wait for a collection
/// @param buffers for records that are read from files or cached
/// @param timer for deadlines; its tasks must not wait
/// @param brokers reaches brokers, on the inter-broker listener
/// @param controller reaches the active controller
/// @param metadataSources where the metadata is fetched from
public record Platform(
        Time time,
        RandomGenerator random,
        LogStorage storage,
        ObjectStores stores,
        MemoryBudget memory,
        BooleanSupplier heapIsFull,
        MemorySource buffers,
        Timer timer,
        BackgroundTasks tasks,
        PeerClients brokers,
        NodeToController controller,
        ControllerChannels metadataSources,
        FaultHandler faults,
        Hazards hazards) {}
