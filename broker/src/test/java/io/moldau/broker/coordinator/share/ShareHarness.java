package io.moldau.broker.coordinator.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.runtime.CoordinatorMemory;
import io.moldau.broker.coordinator.runtime.ShardHarness;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.wire.protocol.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One [ShareStateShard] with what is around it: topics that exist or not, and a log that is deleted as it says.
final class ShareHarness {

    static final Uuid TOPIC = new Uuid(7, 7);
    static final Uuid GONE = new Uuid(8, 8);
    static final int PARTITIONS = 4;

    /// An answer that may be there, once.
    static final class Answer<A> {
        private @Nullable A value;

        private void complete(A answer) {
            assertThat(value).as("a second answer: %s", answer).isNull();
            value = answer;
        }

        boolean isThere() {
            return value != null;
        }

        A get() {
            assertThat(value).as("the answer").isNotNull();
            return Objects.requireNonNull(value);
        }
    }

    private final Set<Uuid> topics = new HashSet<>(Set.of(TOPIC));
    private final ShardHarness<ShareStateShard> shell;
    private long needed = -1;
    private Consumer<Runnable> fsync = Runnable::run;

    ShareHarness(ShareCoordinatorConfig config) {
        this.shell = new ShardHarness<>(
                () -> new ShareStateShard(
                        config,
                        (topic, partition) -> topics.contains(topic) && partition < PARTITIONS,
                        offset -> needed = offset,
                        done -> fsync.accept(done),
                        () -> 0,
                        () -> MetadataImage.EMPTY,
                        CoordinatorMemory.unlimited()),
                new ShareRecordDecoder(),
                (shard, now) -> shard.forgetDeletedTopics());
    }

    ShardHarness<ShareStateShard> shell() {
        return shell;
    }

    /// @return gets what is to run after each fsync from now on
    List<Runnable> holdFsyncs() {
        var held = new ArrayList<Runnable>();
        fsync = held::add;
        return held;
    }

    void createTopic(Uuid topic) {
        topics.add(topic);
    }

    void deleteTopic(Uuid topic) {
        topics.remove(topic);
    }

    /// Time passes, and what the shard needs no more is deleted.
    ///
    /// @return the offset it named last, -1 if none
    long advance(long ms) {
        shell.advance(ms);
        if (needed >= 0) {
            shell.deleteBefore(needed);
        }
        return needed;
    }

    /// Runs a request about one partition.
    <Q extends Message, P, R extends Message, A> Answer<A> ask(ShareStateApi<Q, P, R, A> api, Q request) {
        var row = api.questions(request).getFirst();
        var key = new SharePartitionKey(api.group(request), row.topicId(), row.partition());
        var answer = new Answer<A>();
        shell.run(api.run(shell.shard(), key, row.data(), answer::complete, shell.nowMs()));
        return answer;
    }
}
