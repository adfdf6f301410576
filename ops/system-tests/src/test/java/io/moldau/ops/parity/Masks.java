package io.moldau.ops.parity;

import io.moldau.ops.chaos.cluster.NodePlan;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/// Replaces what differs between any two runs: random ids, readings of the clock, ports and folders.
final class Masks {

    private static final Pattern UUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    /// Sixteen bytes in base 64, whose last character holds two bits. Reserved ids, such as zero, stay visible.
    private static final Pattern KAFKA_ID = Pattern.compile("(?<![\\w-])(?!A{20})[\\w-]{21}[AQgw](?![\\w-])");

    /// Milliseconds since 1970 from the year 2023 on, or a date with a time. Earlier numbers are a script's own.
    private static final Pattern TIME =
            Pattern.compile("\\b(1[7-9]|2\\d)\\d{11}\\b|\\d{4}-\\d\\d-\\d\\d[T ]\\d\\d:\\d\\d(:\\d\\d([.,]\\d+)?)?");

    private final Map<String, String> places;

    /// @param places literal texts, each with its replacement
    Masks(Map<String, String> places) {
        this.places = places;
    }

    static Masks of(Cluster cluster) {
        var places = new LinkedHashMap<String, String>();
        places.put(cluster.folder().toString(), "<folder>");
        for (NodePlan node : cluster.nodes()) {
            places.put(node.address() + ":" + node.clientPort(), "<broker>");
            places.put(node.address() + ":" + node.peerPort(), "<sasl broker>");
            places.put(node.address() + ":" + node.controllerPort(), "<controller>");
        }
        return new Masks(places);
    }

    String apply(String text) {
        String masked = text;
        for (var place : places.entrySet()) {
            masked = masked.replace(place.getKey(), place.getValue());
        }
        masked = UUID.matcher(masked).replaceAll("<id>");
        masked = KAFKA_ID.matcher(masked).replaceAll("<id>");
        return TIME.matcher(masked).replaceAll("<time>");
    }
}
