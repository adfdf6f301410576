package io.moldau.broker.telemetry;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.moldau.wire.protocol.MalformedMessageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads `MetricsData` of OpenTelemetry's protocol, the form in which clients push (KIP-714): gauges and cumulative
/// sums, which is all that Kafka's clients send when they are asked for cumulative ones. Everything else is
/// skipped.
///
/// Reads the wire format itself: a few numbers and names are needed of some twenty messages, and what hostile bytes
/// make of them has to be bounded. Used once, by one thread.
final class OtlpReader {

    /// Values and attributes that one push may hold, so that a megabyte of empty ones does not become a hundred of
    /// objects.
    static final int MOST = 50_000;

    private static final int NUMBER = WireFormat.WIRETYPE_VARINT;
    private static final int EIGHT_BYTES = WireFormat.WIRETYPE_FIXED64;
    private static final int SIZED = WireFormat.WIRETYPE_LENGTH_DELIMITED;

    // Tags: the number of a field in its message, and what kind of value it has.
    private static final int DATA_RESOURCE_METRICS = 1 << 3 | SIZED;
    private static final int RESOURCE_METRICS_RESOURCE = 1 << 3 | SIZED;
    private static final int RESOURCE_METRICS_SCOPE = 2 << 3 | SIZED;
    private static final int RESOURCE_ATTRIBUTE = 1 << 3 | SIZED;
    private static final int SCOPE_METRIC = 2 << 3 | SIZED;
    private static final int METRIC_NAME = 1 << 3 | SIZED;
    private static final int METRIC_GAUGE = 5 << 3 | SIZED;
    private static final int METRIC_SUM = 7 << 3 | SIZED;
    private static final int METRIC_HISTOGRAM = 9 << 3 | SIZED;
    private static final int METRIC_EXPONENTIAL_HISTOGRAM = 10 << 3 | SIZED;
    private static final int METRIC_SUMMARY = 11 << 3 | SIZED;
    private static final int GAUGE_POINT = 1 << 3 | SIZED;
    private static final int SUM_POINT = 1 << 3 | SIZED;
    private static final int SUM_TEMPORALITY = 2 << 3 | NUMBER;
    private static final int SUM_IS_MONOTONIC = 3 << 3 | NUMBER;
    private static final int POINT_DOUBLE = 4 << 3 | EIGHT_BYTES;
    private static final int POINT_INTEGER = 6 << 3 | EIGHT_BYTES;
    private static final int POINT_ATTRIBUTE = 7 << 3 | SIZED;
    private static final int POINT_FLAGS = 8 << 3 | NUMBER;
    private static final int ATTRIBUTE_KEY = 1 << 3 | SIZED;
    private static final int ATTRIBUTE_VALUE = 2 << 3 | SIZED;
    private static final int ANY_STRING = 1 << 3 | SIZED;
    private static final int ANY_BOOLEAN = 2 << 3 | NUMBER;
    private static final int ANY_INTEGER = 3 << 3 | NUMBER;
    private static final int ANY_DOUBLE = 4 << 3 | EIGHT_BYTES;

    private static final int CUMULATIVE = 2;
    private static final int NO_VALUE_FLAG = 1;

    private record Point(Map<String, String> attributes, double value) {}

    private final CodedInputStream in;
    private final Predicate<String> wanted;
    private final Map<String, String> about = new HashMap<>();
    private final List<ClientMetric> metrics = new ArrayList<>();
    private int room = MOST;
    private int leftOff;

    private OtlpReader(ByteBuffer bytes, Predicate<String> wanted) {
        this.in = CodedInputStream.newInstance(bytes);
        this.wanted = wanted;
    }

    /// @param wanted which metrics are taken, by name
    /// @throws MalformedMessageException if the bytes are not what they should be
    static ClientMetrics read(ByteBuffer bytes, Predicate<String> wanted) {
        OtlpReader reader = new OtlpReader(bytes, wanted);
        try {
            reader.data();
        } catch (IOException e) {
            throw new MalformedMessageException("Invalid OTLP metrics: " + e.getMessage());
        }
        return new ClientMetrics(reader.about, reader.metrics, reader.leftOff);
    }

    private void data() throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == DATA_RESOURCE_METRICS) {
                resourceMetrics();
            } else {
                skip(tag);
            }
        }
    }

    private void resourceMetrics() throws IOException {
        int outer = enter();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case RESOURCE_METRICS_RESOURCE -> resource();
                case RESOURCE_METRICS_SCOPE -> scopeMetrics();
                default -> skip(tag);
            }
        }
        in.popLimit(outer);
    }

    private void resource() throws IOException {
        int outer = enter();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == RESOURCE_ATTRIBUTE) {
                attribute(about);
            } else {
                skip(tag);
            }
        }
        in.popLimit(outer);
    }

    private void scopeMetrics() throws IOException {
        int outer = enter();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == SCOPE_METRIC) {
                metric();
            } else {
                skip(tag);
            }
        }
        in.popLimit(outer);
    }

    private void metric() throws IOException {
        String name = "";
        boolean isCounter = false;
        List<Point> points = new ArrayList<>();
        int outer = enter();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case METRIC_NAME -> name = in.readStringRequireUtf8();
                case METRIC_GAUGE -> gauge(points);
                case METRIC_SUM -> isCounter = sum(points);
                case METRIC_HISTOGRAM, METRIC_EXPONENTIAL_HISTOGRAM, METRIC_SUMMARY -> {
                    leftOff++;
                    skip(tag);
                }
                default -> skip(tag);
            }
        }
        in.popLimit(outer);
        if (wanted.test(name)) {
            for (Point point : points) {
                metrics.add(new ClientMetric(name, isCounter, point.attributes(), point.value()));
            }
        }
    }

    private void gauge(List<Point> points) throws IOException {
        int outer = enter();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == GAUGE_POINT) {
                point(points);
            } else {
                skip(tag);
            }
        }
        in.popLimit(outer);
    }

    /// @return whether it only grows
    private boolean sum(List<Point> points) throws IOException {
        boolean isMonotonic = false;
        int temporality = 0;
        int outer = enter();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case SUM_POINT -> point(points);
                case SUM_TEMPORALITY -> temporality = in.readEnum();
                case SUM_IS_MONOTONIC -> isMonotonic = in.readBool();
                default -> skip(tag);
            }
        }
        in.popLimit(outer);
        if (temporality != CUMULATIVE) {
            leftOff += points.size();
            points.clear();
        }
        return isMonotonic;
    }

    private void point(List<Point> points) throws IOException {
        Map<String, String> attributes = new HashMap<>();
        double value = 0;
        int flags = 0;
        int outer = enter();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case POINT_DOUBLE -> value = in.readDouble();
                case POINT_INTEGER -> value = in.readSFixed64();
                case POINT_ATTRIBUTE -> attribute(attributes);
                case POINT_FLAGS -> flags = in.readUInt32();
                default -> skip(tag);
            }
        }
        in.popLimit(outer);
        if (--room < 0) {
            leftOff++;
        } else if ((flags & NO_VALUE_FLAG) == 0) {
            points.add(new Point(attributes, value));
        }
    }

    /// One that there is no room for is missing, and so is the value it belongs to.
    private void attribute(Map<String, String> into) throws IOException {
        String key = "";
        String value = null;
        int outer = enter();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case ATTRIBUTE_KEY -> key = in.readStringRequireUtf8();
                case ATTRIBUTE_VALUE -> value = anyValue();
                default -> skip(tag);
            }
        }
        in.popLimit(outer);
        if (--room >= 0 && value != null) {
            into.put(key, value);
        }
    }

    /// Null for lists and the like.
    private @Nullable String anyValue() throws IOException {
        String value = null;
        int outer = enter();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case ANY_STRING -> value = in.readStringRequireUtf8();
                case ANY_BOOLEAN -> value = Boolean.toString(in.readBool());
                case ANY_INTEGER -> value = Long.toString(in.readInt64());
                case ANY_DOUBLE -> value = Double.toString(in.readDouble());
                default -> skip(tag);
            }
        }
        in.popLimit(outer);
        return value;
    }

    /// Goes into the message that comes next.
    ///
    /// @return where the one around it ends, for `popLimit`
    private int enter() throws IOException {
        return in.pushLimit(in.readRawVarint32());
    }

    /// Groups, which OTLP has none of, could be nested without an end.
    private void skip(int tag) throws IOException {
        int type = WireFormat.getTagWireType(tag);
        if (type == WireFormat.WIRETYPE_START_GROUP || !in.skipField(tag)) {
            throw new IOException("a group in field " + WireFormat.getTagFieldNumber(tag));
        }
    }
}
