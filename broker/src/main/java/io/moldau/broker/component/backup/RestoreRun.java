package io.moldau.broker.component.backup;

import io.moldau.broker.backup.BackupStore;
import io.moldau.broker.backup.CutGaps;
import io.moldau.broker.backup.CutName;
import io.moldau.broker.backup.MissingPieces;
import io.moldau.broker.backup.RivalCuts;
import io.moldau.broker.backup.SourceLineage;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.message.AdvanceRestoreRequest;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.message.SavedTopic;
import io.moldau.metadata.record.Id;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.RestoreRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What the broker in charge does in each phase of a restore. Every phase can be repeated. Owned by its steps.
public record RestoreRun(BackupContext context, RestoreRecord state) {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreRun.class);
    private static final int BATCH_RECORDS = 1000;

    /// Completes when the controller has the outcome, which may be a problem.
    public CompletableFuture<?> run() {
        return context.steps()
                .repeat(() -> context.steps().each(requests(), this::advance).thenApply(_ -> false))
                .exceptionallyCompose(failure -> context.advance(
                                state, AdvanceRestoreRequest.newBuilder().setProblem(Steps.describe(failure)))
                        .thenAccept(_ -> {}));
    }

    private CompletableFuture<?> advance(AdvanceRestoreRequest.Builder request) {
        return context.advance(state, request).thenAccept(response -> {
            if (state.getPhase() == RestoreRecord.Phase.LOADING
                    && response.getRestore().getPhase() == RestoreRecord.Phase.OPEN) {
                context.pin(nameOf(state)).delete();
            }
        });
    }

    private List<AdvanceRestoreRequest.Builder> requests() throws StoreException {
        BackupStore store = context.store();
        if (state.getPhase() == RestoreRecord.Phase.REQUESTED) {
            CutName name =
                    store.find(state.getWanted().getCluster(), state.getWanted().getAtMs());
            requireOneHistory(name);
            SavedCut found = store.readForRestore(name, context.level());
            Set<String> unknown = new TreeSet<>(state.getWanted().getExcludedTopicsList());
            found.getTopicsList().forEach(topic -> unknown.remove(topic.getName()));
            if (!unknown.isEmpty()) {
                throw new ApiException(
                        Errors.UNKNOWN_TOPIC_OR_PARTITION, "The cut has no topic to exclude for " + unknown + ".");
            }
            SavedCut wanted = withoutExcluded(found, state);
            CutGaps gaps = CutGaps.of(name, wanted);
            requireAcceptedGaps(name, gaps);
            requirePieces(name, wanted);
            writeLineage(name);
            context.pin(name).write(found, context.level());
            return List.of(AdvanceRestoreRequest.newBuilder()
                    .setCut(name.path())
                    .setCutMs(name.timeMs())
                    .setWarning(context.level().isAtLeast(MoldauVersion.LEVEL_13) ? warning(gaps, found) : "")
                    .setNextProducerId(found.getNextProducerId()));
        }
        SavedCut cut = read(context, state);
        // Rights come with the last request, so that they cannot stop the restore.
        boolean importing = state.getPhase() == RestoreRecord.Phase.IMPORTING;
        var requests = new ArrayList<>(List.of(AdvanceRestoreRequest.newBuilder()));
        int size = 0;
        for (MetadataRecord record : cut.getRecordsList()) {
            if (record.hasConfig() == importing) {
                size = add(requests, size, 1);
                requests.getLast().addRecords(record);
            }
        }
        for (SavedTopic topic : importing ? cut.getTopicsList() : List.<SavedTopic>of()) {
            size = add(requests, size, topic.getPartitions() + topic.getConfigsCount() + topic.getFormerNamesCount());
            var atLevel = topic.toBuilder();
            if (!context.level().isAtLeast(MoldauVersion.LEVEL_11)) {
                atLevel.clearFormerNames();
            }
            if (!context.level().isAtLeast(MoldauVersion.LEVEL_14)) {
                atLevel.clearHistories();
            }
            requests.getLast().addTopics(atLevel);
        }
        requests.getLast().setLast(true);
        return requests;
    }

    /// From here on, a prune that does not know its cluster may be this cluster's job, and so deletes nothing. A
    /// restore needs only read access, so it continues if the store refuses.
    private void writeLineage(CutName name) {
        try {
            new SourceLineage(List.of(new SourceLineage.Link(context.source(), name.source())))
                    .write(context.store().objects());
        } catch (StoreException e) {
            LOG.warn(
                    "Cannot store this cluster's lineage, so run its prune only with --node reason=\"{}\"",
                    e.getMessage());
        }
    }

    private static String warning(CutGaps gaps, SavedCut cut) {
        String incomplete = gaps.isEmpty() ? "" : gaps.describe() + " " + gaps.consequences();
        return (incomplete + " " + CutGaps.exclusions(cut)).strip();
    }

    /// The newest cut may be that of a drill, and the original's the one that is wanted.
    private void requireOneHistory(CutName name) throws StoreException {
        if (state.getWanted().getAtMs() == name.timeMs()) {
            return;
        }
        BackupStore store = context.store();
        RivalCuts rivals = RivalCuts.of(store, name, store.names(BackupStore.CUTS, name.source() + "/"));
        if (!rivals.isEmpty()) {
            throw new ApiException(Errors.POLICY_VIOLATION, rivals.describe());
        }
    }

    /// A restore cannot be cancelled, so only the operator may choose between missing records and an older cut.
    private void requireAcceptedGaps(CutName name, CutGaps gaps) throws StoreException {
        if (gaps.isEmpty() || state.getWanted().getAtMs() == name.timeMs()) {
            return;
        }
        String alternative = context.store().names(BackupStore.CUTS, name.source() + "/").stream()
                .filter(other -> other.timeMs() < name.timeMs() && !other.isIncomplete())
                .findFirst()
                .map(other -> ", or the last complete cut before it with --at " + Instant.ofEpochMilli(other.timeMs()))
                .orElse("");
        throw new ApiException(
                Errors.POLICY_VIOLATION,
                gaps.describe() + " Restore it as it is with --at " + Instant.ofEpochMilli(name.timeMs()) + alternative
                        + ". " + gaps.consequences());
    }

    /// Once it has begun, a restore waits for a missing piece until all nodes are emptied.
    private void requirePieces(CutName name, SavedCut cut) throws StoreException {
        var stale = new StaleRestore(cut);
        SavedCut loaded = cut.toBuilder()
                .clearChains()
                .addAllChains(cut.getChainsList().stream().map(stale::toLoad).toList())
                .build();
        List<MissingPieces.Piece> missing;
        try {
            missing = new MissingPieces(context.store(), name.source()).of(loaded);
        } catch (StoreException e) {
            if (e.kind() != StoreException.Kind.DENIED && e.kind() != StoreException.Kind.MISCONFIGURED) {
                throw e;
            }
            // The restore itself does not list the pieces.
            LOG.warn("Cannot check the cut's pieces before the restore reason=\"{}\"", e.getMessage());
            return;
        }
        if (missing.isEmpty()) {
            return;
        }
        Set<Id> topicIds = missing.stream().map(MissingPieces.Piece::topicId).collect(Collectors.toSet());
        List<String> topics = cut.getTopicsList().stream()
                .filter(topic -> topicIds.contains(topic.getId()))
                .map(SavedTopic::getName)
                .toList();
        throw new ApiException(Errors.POLICY_VIOLATION, MissingPieces.describe(missing.getFirst(), topics));
    }

    /// Begins another request if the last is full, and returns the size of the last with these records.
    private static int add(List<AdvanceRestoreRequest.Builder> requests, int size, int records) {
        if (size + records <= BATCH_RECORDS) {
            return size + records;
        }
        requests.add(AdvanceRestoreRequest.newBuilder());
        return records;
    }

    /// The chosen cut, without the excluded topics.
    static SavedCut read(BackupContext context, RestoreRecord state) throws StoreException {
        return withoutExcluded(context.pin(nameOf(state)).read(), state);
    }

    private static SavedCut withoutExcluded(SavedCut cut, RestoreRecord state) {
        Set<String> excluded = Set.copyOf(state.getWanted().getExcludedTopicsList());
        Set<Id> left = new HashSet<>();
        SavedCut.Builder wanted = cut.toBuilder().clearTopics().clearChains();
        for (SavedTopic topic : cut.getTopicsList()) {
            if (excluded.contains(topic.getName())) {
                left.add(topic.getId());
            } else {
                wanted.addTopics(topic);
            }
        }
        cut.getChainsList().stream()
                .filter(chain -> !left.contains(chain.getTopicId()))
                .forEach(wanted::addChains);
        return wanted.build();
    }

    static CutName nameOf(RestoreRecord state) {
        CutName name = CutName.parse(state.getCut());
        if (name == null) {
            throw new ApiException(Errors.INVALID_REQUEST, "'" + state.getCut() + "' names no cut.");
        }
        return name;
    }
}
