package io.moldau.ops.report;

import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.metadata.message.QueueStatusResponse.Result;
import io.moldau.ops.text.PlainText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The records of a share group by state, for the command and the console.
///
/// @param results one for each partition, in the same order
public record QueueReport(String groupId, List<TopicPartition> partitions, List<Result> results) {

    /// The partitions that the group has a start offset in or has assigned, in order.
    public static List<TopicPartition> partitionsOf(GroupReport.Group group) {
        return Stream.concat(
                        group.committed().keySet().stream(),
                        group.members().stream().flatMap(member -> member.assigned().stream()))
                .distinct()
                .sorted(Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition))
                .toList();
    }

    public boolean hasErrors() {
        return results.stream().anyMatch(QueueReport::failed);
    }

    private static boolean failed(Result result) {
        return result.getErrorCode() != Errors.NONE.code();
    }

    /// Of the partitions without an error.
    private Result total() {
        var sum = Result.newBuilder().setOldestAgeMs(-1).setComplete(!hasErrors());
        results.stream()
                .filter(it -> !failed(it))
                .forEach(it -> sum.setReady(sum.getReady() + it.getReady())
                        .setDelayed(sum.getDelayed() + it.getDelayed())
                        .setInFlight(sum.getInFlight() + it.getInFlight())
                        .setRetrying(sum.getRetrying() + it.getRetrying())
                        .setBlocked(sum.getBlocked() + it.getBlocked())
                        .setDead(sum.getDead() + it.getDead())
                        .setExpired(sum.getExpired() + it.getExpired())
                        .setOldestAgeMs(Math.max(sum.getOldestAgeMs(), it.getOldestAgeMs()))
                        .setComplete(sum.getComplete() && it.getComplete()));
        return sum.build();
    }

    /// What is unknown is null: a plain group has no age and does not count dead records.
    private static Map<String, @Nullable Object> figures(Result it) {
        boolean known = !failed(it);
        boolean queue = known && it.getOldestAgeMs() >= 0;
        Map<String, @Nullable Object> value = new LinkedHashMap<>();
        value.put("ready", known ? it.getReady() : null);
        value.put("delayed", known ? it.getDelayed() : null);
        value.put("inFlight", known ? it.getInFlight() : null);
        value.put("retrying", known ? it.getRetrying() : null);
        value.put("blocked", known ? it.getBlocked() : null);
        value.put("dead", queue ? it.getDead() : null);
        value.put("expired", known ? it.getExpired() : null);
        value.put("oldestAgeMs", queue ? it.getOldestAgeMs() : null);
        value.put("complete", it.getComplete());
        return value;
    }

    public Map<String, Object> json() {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (int i = 0; i < partitions.size(); i++) {
            Result result = results.get(i);
            Map<String, @Nullable Object> row = new LinkedHashMap<>();
            row.put("topic", partitions.get(i).topic());
            row.put("partition", partitions.get(i).partition());
            row.putAll(figures(result));
            row.put("error", failed(result) ? result.getErrorMessage() : null);
            rows.add(row);
        }
        Map<String, Object> value = new LinkedHashMap<>();
        value.put("groupId", groupId);
        value.put("total", figures(total()));
        value.put("partitions", rows);
        return value;
    }

    public String text() {
        if (partitions.isEmpty()) {
            return "The group has not read any partition yet, or this principal lacks DESCRIBE on its topics.";
        }
        var table = new TextTable(
                "TOPIC",
                "PARTITION",
                "READY",
                "DELAYED",
                "IN FLIGHT",
                "RETRYING",
                "BLOCKED",
                "DEAD",
                "EXPIRED",
                "OLDEST");
        List<String> notes = new ArrayList<>();
        for (int i = 0; i < partitions.size(); i++) {
            TopicPartition partition = partitions.get(i);
            Result result = results.get(i);
            row(table, partition.topic(), partition.partition(), result);
            if (failed(result)) {
                notes.add(PlainText.line(partition + " is not in the total: " + result.getErrorMessage()));
            } else if (!result.getComplete()) {
                notes.add(partition + ": the leader is still reading the delayed records, so DELAYED is too low.");
            }
        }
        row(table, "(total)", "-", total());
        return notes.isEmpty()
                ? table.toString()
                : table.toString().stripTrailing() + "\n\n" + String.join("\n", notes);
    }

    private static void row(TextTable table, String topic, Object partition, Result result) {
        Map<String, @Nullable Object> figures = figures(result);
        List<Object> cells = new ArrayList<>(List.of(topic, partition));
        for (String name : List.of("ready", "delayed", "inFlight", "retrying", "blocked", "dead", "expired")) {
            Object figure = figures.get(name);
            cells.add(figure == null ? "-" : figure);
        }
        cells.add(figures.get("oldestAgeMs") instanceof Long ms ? ms / 1000 + " s" : "-");
        table.row(cells.toArray());
    }
}
