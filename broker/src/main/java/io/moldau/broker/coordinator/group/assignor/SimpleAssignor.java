package io.moldau.broker.coordinator.group.assignor;

import io.moldau.common.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// Decides which members of a share group read which partitions (KIP-932). A partition may have several readers: each
/// member gets about as many partitions as any other, each partition about as many readers, and first of all each has
/// one. What a member reads already stays with it where that allows it. Pure, and the same for the same input.
///
/// Members that subscribe to the same topics share all their partitions; else each topic is shared by itself.
///
/// Members get as many partitions as from Kafka's assignor, and of one topic the same ones. Kafka goes through hash
/// tables, and who gets what depends on their order; so it does here.
public final class SimpleAssignor {

    /// What ShareGroupDescribe and `group.share.assignors` call it.
    public static final String NAME = "simple";

    /// A partition, with Kafka's hash of it.
    ///
    /// @param salt what the topic adds to that
    private record Place(Uuid topic, int partition, int salt) {
        @Override
        public int hashCode() {
            return salt + partition;
        }
    }

    /// @param assignable the partitions that may be read, by topic
    /// @return each member of the group, and its partitions by topic
    public Map<String, Map<Uuid, Set<Integer>>> assign(GroupSpec group, Map<Uuid, ? extends Set<Integer>> assignable) {
        var inOrder = new HashMap<String, GroupSpec.Member>();
        new TreeMap<>(group.members()).forEach(inOrder::put);
        var ids = List.copyOf(inOrder.keySet());
        var members = List.copyOf(inOrder.values());
        var readers = new TreeMap<Uuid, List<Integer>>();
        for (int i = 0; i < members.size(); i++) {
            for (var topic : members.get(i).topics()) {
                readers.computeIfAbsent(topic, key -> new ArrayList<>()).add(i);
            }
        }
        var assignment = new HashMap<String, Map<Uuid, Set<Integer>>>();
        ids.forEach(id -> assignment.put(id, new TreeMap<>()));
        boolean alike = readers.values().stream().allMatch(some -> some.size() == members.size());
        if (alike) {
            var all = IntStream.range(0, members.size()).boxed().toList();
            new Sharing(members, all, places(readers.keySet(), assignable, true)).collect(ids, assignment);
        } else {
            readers.forEach((topic, some) ->
                    new Sharing(members, some, places(Set.of(topic), assignable, false)).collect(ids, assignment));
        }
        return assignment;
    }

    private static List<Place> places(Set<Uuid> topics, Map<Uuid, ? extends Set<Integer>> assignable, boolean salted) {
        var places = new ArrayList<Place>();
        for (var topic : topics) {
            var partitions = assignable.get(topic);
            if (partitions != null) {
                int salt = salted ? 31 * Long.hashCode(topic.mostSignificantBits() ^ topic.leastSignificantBits()) : 0;
                new TreeSet<>(partitions).forEach(partition -> places.add(new Place(topic, partition, salt)));
            }
        }
        return places;
    }

    /// Some partitions and the members that share them. Members go by their place in the group.
    private static final class Sharing {

        private final int[] quotas;
        private final List<Set<Place>> held = new ArrayList<>();
        private final Map<Place, Set<Integer>> readers;

        /// How many readers a partition is to have at most.
        private final int most;

        /// @param subscribers those of the members that may read the places
        Sharing(List<GroupSpec.Member> members, List<Integer> subscribers, List<Place> places) {
            this.quotas = new int[members.size()];
            this.readers = new HashMap<>(capacity(places.size()));
            this.most = places.isEmpty() ? 0 : Math.ceilDiv(subscribers.size(), places.size());
            long all = (long) most * places.size();
            for (int i = 0; i < subscribers.size(); i++) {
                quotas[subscribers.get(i)] = (int)
                        (Math.ceilDiv(all * (i + 1), subscribers.size()) - Math.ceilDiv(all * i, subscribers.size()));
            }
            keep(members, new HashSet<>(places));
            IntStream.range(0, members.size()).forEach(this::revokeOverQuota);
            readers.forEach(this::revokeOvershared);
            places.forEach(place -> readers.computeIfAbsent(place, key -> new HashSet<>()));
            assignRest(subscribers);
        }

        private static int capacity(int size) {
            return (int) ((size + 1) / 0.75f + 1);
        }

        private void keep(List<GroupSpec.Member> members, Set<Place> places) {
            var salts = new HashMap<Uuid, Integer>();
            places.forEach(place -> salts.put(place.topic(), place.salt()));
            for (int i = 0; i < members.size(); i++) {
                int member = i;
                var its = new HashSet<Place>();
                held.add(its);
                members.get(i)
                        .assigned()
                        .forEach((topic, partitions) -> partitions.forEach(partition -> {
                            var place = new Place(topic, partition, salts.getOrDefault(topic, 0));
                            if (places.contains(place)) {
                                its.add(place);
                                readers.computeIfAbsent(place, key -> new HashSet<>())
                                        .add(member);
                            }
                        }));
            }
        }

        private void revokeOverQuota(int member) {
            var its = held.get(member).iterator();
            for (int surplus = held.get(member).size() - quotas[member]; surplus > 0; surplus--) {
                Objects.requireNonNull(readers.get(its.next())).remove(member);
                its.remove();
            }
        }

        private void revokeOvershared(Place place, Set<Integer> its) {
            var member = its.iterator();
            while (its.size() > most) {
                held.get(member.next()).remove(place);
                member.remove();
            }
        }

        /// Goes round among the members that have room. A place that all of them read already stays with fewer.
        private void assignRest(List<Integer> subscribers) {
            var unfilled = new ArrayList<Integer>();
            subscribers.stream().filter(this::hasRoom).forEach(unfilled::add);
            var next = unfilled.iterator();
            for (var place : readers.entrySet()) {
                boolean isWanted = true;
                while (place.getValue().size() < most && !unfilled.isEmpty()) {
                    if (!next.hasNext()) {
                        if (!isWanted) {
                            break;
                        }
                        next = unfilled.iterator();
                        isWanted = false;
                    }
                    int member = next.next();
                    if (place.getValue().add(member)) {
                        held.get(member).add(place.getKey());
                        isWanted = true;
                        if (!hasRoom(member)) {
                            next.remove();
                        }
                    }
                }
            }
        }

        private boolean hasRoom(int member) {
            return held.get(member).size() < quotas[member];
        }

        void collect(List<String> ids, Map<String, Map<Uuid, Set<Integer>>> assignment) {
            for (int i = 0; i < ids.size(); i++) {
                var topics = Objects.requireNonNull(assignment.get(ids.get(i)));
                held.get(i)
                        .forEach(place -> topics.computeIfAbsent(place.topic(), key -> new TreeSet<>())
                                .add(place.partition()));
            }
        }
    }
}
