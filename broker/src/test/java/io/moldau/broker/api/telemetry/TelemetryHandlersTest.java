package io.moldau.broker.api.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.Call;
import io.moldau.broker.api.TestMetadata;
import io.moldau.broker.telemetry.ClientMetric;
import io.moldau.broker.telemetry.ClientSessions;
import io.moldau.broker.telemetry.Otlp;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.testing.MockTime;
import io.moldau.wire.message.GetTelemetrySubscriptionsRequestData;
import io.moldau.wire.message.GetTelemetrySubscriptionsResponseData;
import io.moldau.wire.message.PushTelemetryRequestData;
import io.moldau.wire.message.PushTelemetryResponseData;
import io.moldau.wire.protocol.ApiKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class TelemetryHandlersTest {

    private static final int MAX_BYTES = 1_000;
    private static final int INTERVAL_MS = 10_000;
    private static final byte[] METRICS =
            Otlp.data(Map.of(), Otlp.gauge("org.apache.kafka.a", 1), Otlp.gauge("org.apache.kafka.b", 2));

    private final TestMetadata metadata = TestMetadata.oneBroker();
    private final MockTime time = new MockTime(1_700_000_000_000L, Long.MAX_VALUE - 5_000_000_000L);
    private final ClientSessions sessions = new ClientSessions();
    private final List<String> received = new ArrayList<>();
    private final GetTelemetrySubscriptionsHandler get =
            new GetTelemetrySubscriptionsHandler(sessions, metadata.cache(), time, new SplittableRandom(1), MAX_BYTES);
    private final PushTelemetryHandler push = new PushTelemetryHandler(
            sessions,
            metadata.cache(),
            time,
            MAX_BYTES,
            (client, metrics, intervalMs, last) -> received.addAll(
                    metrics.metrics().stream().map(ClientMetric::name).toList()),
            Runnable::run);

    private TelemetryHandlersTest subscribe(String name, String key, String value) {
        metadata.config(new ConfigResource(ConfigResource.Type.CLIENT_METRICS, name), key, value)
                .publish();
        return this;
    }

    private void subscribeToA() {
        subscribe("s", "interval.ms", Integer.toString(INTERVAL_MS)).subscribe("s", "metrics", "org.apache.kafka.a");
    }

    private GetTelemetrySubscriptionsResponseData get(Uuid id) {
        return Call.answer(
                get,
                ApiKey.GET_TELEMETRY_SUBSCRIPTIONS,
                0,
                new GetTelemetrySubscriptionsRequestData().setClientInstanceId(id),
                GetTelemetrySubscriptionsResponseData.class);
    }

    private Errors push(PushTelemetryRequestData request) {
        return Errors.forCode(Call.answer(push, ApiKey.PUSH_TELEMETRY, 0, request, PushTelemetryResponseData.class)
                .errorCode());
    }

    private static PushTelemetryRequestData pushOf(GetTelemetrySubscriptionsResponseData told) {
        return new PushTelemetryRequestData()
                .setClientInstanceId(told.clientInstanceId())
                .setSubscriptionId(told.subscriptionId())
                .setMetrics(METRICS);
    }

    @Test
    void aClientThatNobodyAsksGetsAnIdAndComesBackLater() {
        GetTelemetrySubscriptionsResponseData told = get(Uuid.ZERO);
        assertThat(told.errorCode()).isZero();
        assertThat(told.clientInstanceId()).isNotEqualTo(Uuid.ZERO);
        assertThat(told.requestedMetrics()).isEmpty();
        assertThat(told.pushIntervalMs()).isEqualTo(300_000);
        assertThat(told.telemetryMaxBytes()).isEqualTo(MAX_BYTES);
        assertThat(told.acceptedCompressionTypes()).containsExactly((byte) 4, (byte) 3, (byte) 1, (byte) 2);
        assertThat(push(pushOf(told))).isEqualTo(Errors.NONE);
        assertThat(received).isEmpty();
    }

    @Test
    void subscriptionsThatSelectTheClientCountTogether() {
        subscribe("a", "metrics", "org.apache.kafka.b,org.apache.kafka.a")
                .subscribe("a", "match", "client_id=te.t,client_source_address=127.*")
                .subscribe("b", "metrics", "org.apache.kafka.a")
                .subscribe("b", "interval.ms", "5000")
                .subscribe("other", "metrics", "*")
                .subscribe("other", "match", "client_id=tes")
                .subscribe("other", "interval.ms", "100");
        GetTelemetrySubscriptionsResponseData told = get(Uuid.ZERO);
        assertThat(told.requestedMetrics()).containsExactly("org.apache.kafka.a", "org.apache.kafka.b");
        assertThat(told.pushIntervalMs()).isEqualTo(5000);
        subscribe("all", "metrics", "*");
        assertThat(get(told.clientInstanceId()).requestedMetrics()).containsExactly("*");
    }

    @Test
    void aClientPushesOnceInAnInterval() {
        subscribeToA();
        GetTelemetrySubscriptionsResponseData told = get(Uuid.ZERO);
        time.advanceMillis(1);
        // Clients spread their first push over the interval.
        assertThat(push(pushOf(told))).isEqualTo(Errors.NONE);
        assertThat(received).containsExactly("org.apache.kafka.a");
        time.advanceMillis(INTERVAL_MS - 1);
        assertThat(push(pushOf(told))).isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED);
        assertThat(get(told.clientInstanceId()).errorCode()).isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED.code());
        time.advanceMillis(1);
        assertThat(push(pushOf(told))).isEqualTo(Errors.NONE);
        assertThat(received).hasSize(2);
    }

    @Test
    void aClientThatEndsPushesAtOnceAndNeverAgain() {
        subscribeToA();
        GetTelemetrySubscriptionsResponseData told = get(Uuid.ZERO);
        time.advanceMillis(1);
        assertThat(push(pushOf(told))).isEqualTo(Errors.NONE);
        assertThat(push(pushOf(told).setTerminating(true))).isEqualTo(Errors.NONE);
        time.advanceMillis(2 * INTERVAL_MS);
        assertThat(push(pushOf(told))).isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void anotherSubscriptionIsToldAtOnceToWhomPushesForTheOldOne() {
        subscribeToA();
        GetTelemetrySubscriptionsResponseData told = get(Uuid.ZERO);
        subscribe("s", "metrics", "org.apache.kafka.b");
        assertThat(push(pushOf(told))).isEqualTo(Errors.UNKNOWN_SUBSCRIPTION_ID);
        GetTelemetrySubscriptionsResponseData now = get(told.clientInstanceId());
        assertThat(now.errorCode()).isZero();
        assertThat(now.subscriptionId()).isNotEqualTo(told.subscriptionId());
        time.advanceMillis(1);
        assertThat(push(pushOf(now))).isEqualTo(Errors.NONE);
        assertThat(received).containsExactly("org.apache.kafka.b");
    }

    @Test
    void whoseCompressionNobodyKnowsMayAskAtOnceForTheOnesThereAre() {
        subscribeToA();
        GetTelemetrySubscriptionsResponseData told = get(Uuid.ZERO);
        assertThat(push(pushOf(told).setCompressionType((byte) 9))).isEqualTo(Errors.UNSUPPORTED_COMPRESSION_TYPE);
        assertThat(get(told.clientInstanceId()).errorCode()).isZero();
        assertThat(get(told.clientInstanceId()).errorCode()).isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED.code());
    }

    @Test
    void otherSettingsOfTheClusterChangeNothing() {
        subscribeToA();
        GetTelemetrySubscriptionsResponseData told = get(Uuid.ZERO);
        metadata.config(ConfigResource.brokerDefault(), "log.retention.ms", "7").publish();
        assertThat(get(told.clientInstanceId()).errorCode()).isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED.code());
    }

    @Test
    void aPushGoesOnAtAnotherBrokerWhichNeverSawTheClient() {
        subscribeToA();
        GetTelemetrySubscriptionsResponseData told = get(Uuid.ZERO);
        var elsewhere = new PushTelemetryHandler(
                new ClientSessions(), metadata.cache(), time, MAX_BYTES, (c, m, i, l) -> {}, Runnable::run);
        assertThat(Call.answer(elsewhere, ApiKey.PUSH_TELEMETRY, 0, pushOf(told), PushTelemetryResponseData.class)
                        .errorCode())
                .isZero();
    }

    @Test
    void whatIsWrongWithAPushHasItsError() {
        subscribeToA();
        record Case(PushTelemetryRequestData request, Errors error) {}
        for (Case each : List.of(
                new Case(pushOf(get(Uuid.ZERO)).setClientInstanceId(Uuid.ZERO), Errors.INVALID_REQUEST),
                new Case(pushOf(get(Uuid.ZERO)).setSubscriptionId(5), Errors.UNKNOWN_SUBSCRIPTION_ID),
                new Case(pushOf(get(Uuid.ZERO)).setCompressionType((byte) 5), Errors.UNSUPPORTED_COMPRESSION_TYPE),
                new Case(pushOf(get(Uuid.ZERO)).setCompressionType((byte) -1), Errors.UNSUPPORTED_COMPRESSION_TYPE),
                new Case(pushOf(get(Uuid.ZERO)).setMetrics(new byte[MAX_BYTES + 1]), Errors.TELEMETRY_TOO_LARGE),
                new Case(pushOf(get(Uuid.ZERO)).setCompressionType((byte) 1), Errors.INVALID_RECORD),
                new Case(pushOf(get(Uuid.ZERO)).setMetrics(new byte[] {10}), Errors.INVALID_RECORD))) {
            assertThat(push(each.request())).isEqualTo(each.error());
        }
        assertThat(received).isEmpty();
    }
}
