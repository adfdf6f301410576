package io.moldau.sim;

import io.moldau.broker.backup.BackupPruning;
import io.moldau.broker.backup.BackupStore;
import io.moldau.log.store.SimulatedStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.record.RestoreRecord;
import java.util.SplittableRandom;

/// The operator who restores a cut into a new cluster, while that has faults and the original's prune runs. The
/// checkers begin with what the original had committed up to the cut, so they demand all of it from the new cluster.
final class Restore {

    static final int FAULT_SECONDS = 8;

    private static final long LOOK_NANOS = 100_000_000;

    private final SimulatedCluster cluster;
    private final RestoredCut cut;
    private final SimulatedStore objects;
    private final SplittableRandom random;
    private boolean open;
    private boolean calm;

    Restore(SimulatedCluster cluster, RestoredCut cut) {
        this.cluster = cluster;
        this.cut = cut;
        this.objects = cluster.store(Backups.URL);
        this.random = cluster.scheduler().split();
    }

    RestoredCut cut() {
        return cut;
    }

    void start() {
        objects.putAll(cut.objects());
        cluster.checks().inherit(cut);
        look();
    }

    boolean isRequested() {
        return state().getPhase() != RestoreRecord.Phase.NONE;
    }

    boolean isFinished() {
        return state().getPhase() == RestoreRecord.Phase.FINISHED
                && cluster.clients().areStarted();
    }

    /// Whether the faults have ended, those of the store too.
    boolean isCalm() {
        return calm;
    }

    void calmDown() {
        calm = true;
    }

    private RestoreRecord state() {
        return cluster.checks().metadata().image().backups().restore();
    }

    private void look() {
        switch (state().getPhase()) {
            // Also after an attempt that has failed before it chose the cut.
            case NONE -> request();
            case IMPORTING, LOADING -> pruneOriginal();
            case OPEN -> opened();
            case REQUESTED, FINISHED, UNRECOGNIZED -> {}
        }
        cluster.scheduler().after(LOOK_NANOS, null, "look at the restore", this::look);
    }

    private void request() {
        MetadataImage image = cluster.checks().metadata().image();
        boolean areRunning = cluster.nodes().stream()
                .filter(node -> cluster.scenario().isBroker(node.id()))
                .allMatch(node -> image.cluster().isUnfenced(node.id()));
        if (areRunning && cluster.admin().isDone()) {
            cluster.admin()
                    .restore(RestoreRecord.Wanted.newBuilder()
                            .setCluster(cut.name().source())
                            .setAtMs(cut.name().timeMs())
                            .setReplicas(cluster.redundancy().replicas())
                            .build());
        }
    }

    /// Down to the newest cut.
    private void pruneOriginal() {
        if (random.nextInt(10) > 0) {
            return;
        }
        try {
            long never = Long.MAX_VALUE / 2;
            new BackupPruning(new BackupStore(objects), cut.name().source()).prune(never, never);
            cluster.log().note(null, "pruned during a restore", "");
        } catch (StoreException e) {
            cluster.log().note(null, "prune interrupted", "");
        }
    }

    private void opened() {
        if (!open) {
            open = true;
            cluster.log().note(null, "restored", "stale partitions: " + cut.stale());
            // The cut lacks a topic that was in the trash, or not created yet.
            cluster.createMissingTopics();
            cluster.clients().start();
        }
        if ((calm || random.nextInt(20) == 0) && cluster.admin().isDone()) {
            cluster.admin().finishRestore();
        }
    }

    @Override
    public String toString() {
        return state().toString().replace('\n', ' ');
    }
}
