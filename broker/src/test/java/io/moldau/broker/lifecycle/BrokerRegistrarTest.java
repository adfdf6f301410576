package io.moldau.broker.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.common.time.SystemTime;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.message.BrokerHeartbeatRequest;
import io.moldau.metadata.message.BrokerHeartbeatResponse;
import io.moldau.metadata.message.LatestRun;
import io.moldau.metadata.message.LogDirEvidence;
import io.moldau.metadata.message.RegisterBrokerRequest;
import io.moldau.metadata.message.RegisterBrokerResponse;
import io.moldau.metadata.message.TopicIds;
import io.moldau.metadata.record.FormatLevels;
import io.moldau.testing.Await;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.protocol.Message;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Requests to the controller are built from the logs, one of which can fail. That must not end the broker's session.
@StagesFaults
class BrokerRegistrarTest {

    private static final long BROKER_EPOCH = 7;

    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
    private final List<BrokerHeartbeatRequest> heartbeats = new CopyOnWriteArrayList<>();

    private final List<MessageLite> accepted = new CopyOnWriteArrayList<>();
    private volatile MoldauVersion supported = MoldauVersion.LEVEL_5;

    private final class AcceptingController implements NodeToController {
        @Override
        @SuppressWarnings("unchecked")
        public <Q extends MessageLite, R extends MessageLite> CompletableFuture<R> call(
                NodeCall<Q, R> call, Q request) {
            if (request instanceof BrokerHeartbeatRequest heartbeat) {
                heartbeats.add(heartbeat);
                return CompletableFuture.completedFuture((R) BrokerHeartbeatResponse.getDefaultInstance());
            }
            if (!supported.isAtLeast(FormatLevels.CURRENT.needed(request))) {
                return CompletableFuture.failedFuture(new ApiException(Errors.UNSUPPORTED_VERSION, "too new"));
            }
            accepted.add(request);
            return CompletableFuture.completedFuture((R) RegisterBrokerResponse.newBuilder()
                    .setBrokerEpoch(BROKER_EPOCH)
                    .build());
        }

        @Override
        public CompletableFuture<Message> forward(ControllerContext context, Message request) {
            throw new UnsupportedOperationException();
        }
    }

    @AfterEach
    void stop() {
        executor.shutdownNow();
    }

    @Test
    void aRegistrationThatCannotBeBuiltIsRetried() {
        var attempts = new AtomicInteger();
        BrokerRegistrar registrar = registrar(() -> {
            if (attempts.incrementAndGet() == 1) {
                throw new IllegalStateException("a log cannot be read");
            }
            return RegisterBrokerRequest.getDefaultInstance();
        });

        registrar.start();

        Await.until("a heartbeat", () -> !heartbeats.isEmpty());
        assertThat(heartbeats.getFirst().getBrokerEpoch()).isEqualTo(BROKER_EPOCH);
    }

    @Test
    void belowLevel6ABrokerRegistersWithoutTheEvidenceOfSingleDirectories() {
        BrokerRegistrar registrar = registrar(() -> RegisterBrokerRequest.newBuilder()
                .setLatestRun(LatestRun.getDefaultInstance())
                .build());

        registrar.start();

        Await.until("a heartbeat", () -> !heartbeats.isEmpty());
        assertThat(heartbeats.getFirst().getBrokerEpoch()).isEqualTo(BROKER_EPOCH);
    }

    @ParameterizedTest
    @EnumSource(names = {"LEVEL_5", "LEVEL_6", "LEVEL_7", "LEVEL_8"})
    void aControllerGetsOnlyTheBestEvidenceThatItSupports(MoldauVersion level) {
        supported = level;
        registrar(() -> RegisterBrokerRequest.newBuilder()
                        .setLatestRun(LatestRun.getDefaultInstance())
                        .addLogDirEvidence(LogDirEvidence.getDefaultInstance())
                        .setFlushedTopics(TopicIds.getDefaultInstance())
                        .build())
                .start();

        Await.until("a heartbeat", () -> !heartbeats.isEmpty());
        var request = (RegisterBrokerRequest) accepted.getFirst();
        assertThat(request.hasLatestRun()).isEqualTo(level == MoldauVersion.LEVEL_6);
        assertThat(request.getLogDirEvidenceCount() > 0).isEqualTo(level.isAtLeast(MoldauVersion.LEVEL_7));
        assertThat(request.hasFlushedTopics()).isEqualTo(level == MoldauVersion.LEVEL_8);
    }

    @Test
    void heartbeatsContinueWithoutAReportThatFails() {
        BrokerRegistrar registrar = registrar(RegisterBrokerRequest::getDefaultInstance);
        registrar.addToHeartbeats(_ -> {
            throw new IllegalStateException("a log cannot be read");
        });
        registrar.addToHeartbeats(heartbeat -> heartbeat.setWriteCount(3));

        registrar.start();

        Await.until("two heartbeats", () -> heartbeats.size() >= 2);
        assertThat(heartbeats).allMatch(heartbeat -> heartbeat.getWriteCount() == 3);
    }

    private BrokerRegistrar registrar(Supplier<RegisterBrokerRequest> registration) {
        var timing = new BrokerRegistrar.BrokerTiming(50, 600_000, 600_000);
        return new BrokerRegistrar(timing, new AcceptingController(), 1, registration, executor, new SystemTime());
    }
}
