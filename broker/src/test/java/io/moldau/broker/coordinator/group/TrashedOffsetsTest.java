package io.moldau.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.TrashedTopic;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.RemoveTopicRecord;
import io.moldau.metadata.record.UndeleteTopicRecord;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The metadata changes before the shard hears of it, so each case is checked before and after the offsets have moved.
class TrashedOffsetsTest {
    private final GroupHarness it = new GroupHarness();

    private void commit(String topic, Uuid id, long offset) {
        var request = it.commitRequest("", -1, topic, 0, offset);
        request.topics().getFirst().setTopicId(id);
        it.commit(request);
    }

    private void trash(Uuid id) {
        it.change(List.of(TrashedTopic.record(id, it.nowMs())));
    }

    private void undelete(Uuid id, String name) {
        it.change(List.of(MetadataRecord.newBuilder()
                .setUndeleteTopic(UndeleteTopicRecord.newBuilder()
                        .setTopicId(MetadataRecords.id(id))
                        .setName(name))
                .build()));
    }

    private void move() {
        it.run(it.shard().removeOrphanedOffsets(name -> {
            var topic = it.image().topics().topic(name);
            return topic == null ? null : topic.id();
        }));
    }

    @Test
    void aCommitInTheNextTopicOfTheNameDoesNotOverwriteTheOffset() {
        Uuid first = it.topic("orders", 1);
        commit("orders", first, 5);
        trash(first);
        Uuid second = it.topic("orders", 1);
        assertThat(it.committed("orders", 0)).isEqualTo(-1);
        commit("orders", second, 9);

        undelete(first, "old");
        for (int round = 0; round < 2; round++) {
            assertThat(it.committed("old", 0)).isEqualTo(5);
            assertThat(it.committed("orders", 0)).isEqualTo(9);
            move();
            it.restart();
        }
    }

    @Test
    void twoTopicsSwapTheirNames() {
        Uuid a = it.topic("a", 1);
        Uuid b = it.topic("b", 1);
        commit("a", a, 1);
        commit("b", b, 2);
        trash(a);
        trash(b);
        undelete(a, "b");
        undelete(b, "a");
        for (int round = 0; round < 2; round++) {
            assertThat(it.committed("b", 0)).isEqualTo(1);
            assertThat(it.committed("a", 0)).isEqualTo(2);
            move();
        }
        int records = it.log().size();
        move();
        assertThat(it.log()).as("nothing is left to move").hasSize(records);
    }

    @Test
    void anOffsetWithoutATopicIdComesBackAndGoesWithThePurge() {
        Uuid id = it.topic("orders", 1);
        commit("orders", Uuid.ZERO, 5);
        trash(id);
        it.run(it.shard().onTopicsDeleted(Map.of("orders", id)));
        assertThat(it.fetchAll().get().topics()).isEmpty();
        undelete(id, "orders");
        move();
        assertThat(it.committed("orders", 0)).isEqualTo(5);

        trash(id);
        move();
        it.change(List.of(MetadataRecords.of(RemoveTopicRecord.newBuilder()
                .setTopicId(MetadataRecords.id(id))
                .build())));
        move();
        assertThat(it.log().getLast().value()).as("a tombstone").isNull();
        int records = it.log().size();
        move();
        assertThat(it.log()).hasSize(records);
    }
}
