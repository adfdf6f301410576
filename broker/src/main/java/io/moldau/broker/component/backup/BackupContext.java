package io.moldau.broker.component.backup;

import io.moldau.broker.backup.BackupStore;
import io.moldau.broker.backup.CutName;
import io.moldau.broker.backup.CutPin;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.peer.BrokerLinks;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;
import io.moldau.metadata.controller.op.BackupCalls;
import io.moldau.metadata.controller.op.RestoreCalls;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.message.AdvanceRestoreRequest;
import io.moldau.metadata.message.BackupStatusResponse;
import io.moldau.metadata.message.ReportBackupRequest;
import io.moldau.metadata.record.RestoreRecord;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// What backups and restores use of their broker.
public record BackupContext(
        NodeContext node,
        Optional<BackupStore> configuredStore,
        Steps steps,
        BrokerLinks links,
        LongSupplier brokerEpoch) {
    static final int TIMEOUT_MS = 30_000;

    BackupStore store() {
        return configuredStore.orElseThrow(() -> new ApiException(
                Errors.INVALID_CONFIG,
                "Broker " + node.nodeId() + " has no moldau.backup.url. Set it on all brokers and restart them."));
    }

    /// The name under which this cluster writes to the store.
    String source() {
        return node.image().cluster().incarnation().toString();
    }

    CutPin pin(CutName name) {
        return new CutPin(store(), name, source());
    }

    MemoryShare memory() {
        return node.platform().memory().share(MemoryUse.BACKUP);
    }

    MoldauVersion level() {
        return node.image().features().moldauVersion();
    }

    long nowMs() {
        return node.time().milliseconds();
    }

    long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(node.time().nanoseconds());
    }

    /// Whether this broker takes the cuts and directs a restore. Two may believe so for a while, which is harmless.
    public boolean isInCharge() {
        return node.image().cluster().brokers().stream()
                        .filter(BrokerRegistration::isActive)
                        .mapToInt(BrokerRegistration::id)
                        .min()
                        .orElse(-1)
                == node.nodeId();
    }

    CompletableFuture<BackupStatusResponse> report(ReportBackupRequest.Builder request) {
        return node.platform()
                .controller()
                .call(
                        BackupCalls.REPORT,
                        request.setBrokerId(node.nodeId())
                                .setBrokerEpoch(brokerEpoch.getAsLong())
                                .build())
                .thenApplyAsync(response -> response, steps);
    }

    CompletableFuture<BackupStatusResponse> advance(RestoreRecord from, AdvanceRestoreRequest.Builder request) {
        request.setBrokerId(node.nodeId())
                .setBrokerEpoch(brokerEpoch.getAsLong())
                .setAttempt(from.getAttempt())
                .setPhase(from.getPhase());
        return node.platform()
                .controller()
                .call(RestoreCalls.ADVANCE, request.build())
                .thenApplyAsync(response -> response, steps);
    }
}
