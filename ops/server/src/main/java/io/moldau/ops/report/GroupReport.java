package io.moldau.ops.report;

import io.moldau.common.TopicPartition;
import io.moldau.ops.text.PlainText;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// A group at one moment, for people and for scripts. A value.
public record GroupReport(Group group, List<Position> positions) {

    /// @param coordinator -1 if it is not known
    /// @param committed the next offset to read
    /// @param protocol of a classic group: `consumer`, `connect` and so on; empty if it only stores offsets
    /// @param shareLags of a share group, as its coordinator counts them
    public record Group(
            String id,
            String type,
            String state,
            String assignor,
            int coordinator,
            List<Member> members,
            Map<TopicPartition, Long> committed,
            String protocol,
            Map<TopicPartition, Long> shareLags) {

        /// A group of consumers.
        public Group(
                String id,
                String type,
                String state,
                String assignor,
                int coordinator,
                List<Member> members,
                Map<TopicPartition, Long> committed) {
            this(id, type, state, assignor, coordinator, members, committed, "consumer", Map.of());
        }

        public boolean storesOffsetsOnly() {
            return type.equals("classic") && protocol.isEmpty();
        }

        /// False for groups such as Kafka Connect's, whose members divide other work among themselves.
        public boolean readsPartitions() {
            return GroupReport.readsPartitions(type, protocol);
        }

        /// What it is, for people.
        public String kind() {
            if (readsPartitions()) {
                return storesOffsetsOnly() ? "offsets only" : type;
            }
            return protocol.equals("connect") ? "Kafka Connect" : "protocol " + protocol;
        }
    }

    public static boolean readsPartitions(String type, String protocol) {
        return type.equals("share") || type.equals("streams") || protocol.isEmpty() || protocol.equals("consumer");
    }

    public record Member(String id, String clientId, String host, Set<TopicPartition> assigned) {}

    /// @param committed -1 if nothing is
    /// @param end -1 if it is not known
    /// @param member whose partition it is, `-` if nobody's; in a share group several, separated by commas
    /// @param lag -1 if it is not known
    public record Position(TopicPartition partition, long committed, long end, String member, long lag) {

        /// With every offset up to the end as lag.
        public Position(TopicPartition partition, long committed, long end, String member) {
            this(partition, committed, end, member, committed < 0 || end < 0 ? -1 : Math.max(0, end - committed));
        }
    }

    /// @param ends as far as they are known
    public static GroupReport of(Group group, Map<TopicPartition, Long> ends) {
        return of(group, ends, Map.of());
    }

    /// @param unread the lag where it is known to be less than the distance to the end, because of transaction markers
    ///     or aborted records
    public static GroupReport of(Group group, Map<TopicPartition, Long> ends, Map<TopicPartition, Long> unread) {
        Map<TopicPartition, String> owners = owners(group);
        return new GroupReport(
                group,
                partitions(group).stream()
                        .map(partition -> {
                            long committed = group.committed().getOrDefault(partition, -1L);
                            long end = ends.getOrDefault(partition, -1L);
                            long most = Math.min(
                                    unread.getOrDefault(partition, Long.MAX_VALUE),
                                    group.shareLags().getOrDefault(partition, Long.MAX_VALUE));
                            long lag = committed < 0 || end < 0 ? -1 : Math.max(0, Math.min(end - committed, most));
                            return new Position(partition, committed, end, owners.getOrDefault(partition, "-"), lag);
                        })
                        .toList());
    }

    /// The ids of the members that each partition is assigned to, separated by commas.
    public static Map<TopicPartition, String> owners(Group group) {
        Map<TopicPartition, String> owners = new HashMap<>();
        for (Member member : group.members()) {
            member.assigned()
                    .forEach(partition -> owners.merge(partition, member.id(), (one, other) -> one + "," + other));
        }
        return owners;
    }

    /// What the group has committed or reads, in order.
    public static Set<TopicPartition> partitions(Group group) {
        Set<TopicPartition> partitions = new TreeSet<>();
        partitions.addAll(group.committed().keySet());
        group.members().forEach(member -> partitions.addAll(member.assigned()));
        return partitions;
    }

    public long lag() {
        return positions.stream()
                .mapToLong(position -> Math.max(0, position.lag()))
                .sum();
    }

    public String text() {
        if (!group.readsPartitions() && positions.isEmpty()) {
            return membersText();
        }
        var table = new TextTable("TOPIC", "PARTITION", "COMMITTED", "END", "LAG", "MEMBER");
        for (Position position : positions) {
            table.row(
                    position.partition().topic(),
                    position.partition().partition(),
                    known(position.committed()),
                    known(position.end()),
                    known(position.lag()),
                    position.member());
        }
        return head() + (positions.isEmpty() ? "Nothing is committed or assigned." : table);
    }

    public String membersText() {
        var table = new TextTable("MEMBER", "CLIENT", "HOST", "PARTITIONS");
        for (Member member : group.members()) {
            table.row(member.id(), member.clientId(), member.host(), assigned(member));
        }
        return head() + (group.members().isEmpty() ? "It has no members." : table);
    }

    private static String assigned(Member member) {
        return member.assigned().isEmpty()
                ? "-"
                : member.assigned().stream()
                        .sorted()
                        .map(TopicPartition::toString)
                        .collect(Collectors.joining(","));
    }

    private String head() {
        return "group %s, %s, state %s%s, coordinator %s, members %s%s\n\n"
                .formatted(
                        PlainText.line(group.id()),
                        PlainText.line(group.kind()),
                        group.state(),
                        group.assignor().isEmpty() ? "" : ", assignor " + PlainText.line(group.assignor()),
                        group.coordinator() < 0 ? "unknown" : group.coordinator(),
                        group.members().size(),
                        group.readsPartitions() ? ", lag " + lag() : "");
    }

    private static String known(long number) {
        return number < 0 ? "-" : Long.toString(number);
    }

    public Map<String, Object> json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("group", group.id());
        json.put("type", group.type());
        json.put("protocol", group.protocol());
        json.put("state", group.state());
        json.put("assignor", group.assignor());
        json.put("coordinator", group.coordinator());
        json.put("lag", lag());
        json.put(
                "members",
                group.members().stream()
                        .map(member -> {
                            Map<String, Object> one = new LinkedHashMap<>();
                            one.put("id", member.id());
                            one.put("clientId", member.clientId());
                            one.put("host", member.host());
                            one.put(
                                    "partitions",
                                    member.assigned().stream()
                                            .sorted()
                                            .map(TopicPartition::toString)
                                            .toList());
                            return one;
                        })
                        .toList());
        json.put(
                "partitions",
                positions.stream()
                        .map(position -> {
                            Map<String, Object> one = new LinkedHashMap<>();
                            one.put("topic", position.partition().topic());
                            one.put("partition", position.partition().partition());
                            one.put("committedOffset", position.committed());
                            one.put("endOffset", position.end());
                            one.put("lag", position.lag());
                            one.put("member", position.member());
                            return one;
                        })
                        .toList());
        return json;
    }
}
