package io.moldau.broker.telemetry;

import java.util.Map;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.AnyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Gauge;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ScopeMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Sum;
import org.apache.kafka.shaded.io.opentelemetry.proto.resource.v1.Resource;

/// Metrics as Kafka's own client writes them, by the classes inside it.
public final class Otlp {

    private Otlp() {}

    public static byte[] data(Map<String, String> about, Metric... metrics) {
        var resource = Resource.newBuilder();
        about.forEach((key, value) -> resource.addAttributes(text(key, value)));
        var scope = ScopeMetrics.newBuilder();
        for (Metric metric : metrics) {
            scope.addMetrics(metric);
        }
        return MetricsData.newBuilder()
                .addResourceMetrics(
                        ResourceMetrics.newBuilder().setResource(resource).addScopeMetrics(scope))
                .build()
                .toByteArray();
    }

    public static Metric gauge(String name, double value, String... attribute) {
        return Metric.newBuilder()
                .setName(name)
                .setUnit("ms")
                .setGauge(Gauge.newBuilder().addDataPoints(point(attribute).setAsDouble(value)))
                .build();
    }

    public static Metric sum(String name, long value, AggregationTemporality temporality) {
        return Metric.newBuilder()
                .setName(name)
                .setSum(Sum.newBuilder()
                        .addDataPoints(point().setAsInt(value))
                        .setAggregationTemporality(temporality)
                        .setIsMonotonic(true))
                .build();
    }

    private static NumberDataPoint.Builder point(String... attribute) {
        var point = NumberDataPoint.newBuilder().setTimeUnixNano(5).setStartTimeUnixNano(4);
        return attribute.length == 0 ? point : point.addAttributes(text(attribute[0], attribute[1]));
    }

    private static KeyValue text(String key, String value) {
        return KeyValue.newBuilder()
                .setKey(key)
                .setValue(AnyValue.newBuilder().setStringValue(value))
                .build();
    }
}
