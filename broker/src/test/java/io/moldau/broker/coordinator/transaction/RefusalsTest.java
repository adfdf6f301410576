package io.moldau.broker.coordinator.transaction;

import static io.moldau.broker.coordinator.transaction.TransactionHarness.A0;
import static io.moldau.broker.coordinator.transaction.TransactionHarness.ID;
import static io.moldau.broker.coordinator.transaction.TransactionHarness.request;
import static io.moldau.broker.coordinator.transaction.TransactionHarness.stateOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.transaction.TransactionHarness.Answer;
import io.moldau.broker.coordinator.transaction.TransactionShard.ProducerRequest;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The coordinator knows producer 7 in epoch 5. Requests come with what a successor may have given out.
class RefusalsTest {
    private final TransactionHarness it = new TransactionHarness().given(stateOf(TransactionStatus.EMPTY, 5, 2));

    @ParameterizedTest
    @CsvSource({
        "add,       7, 6, PRODUCER_FENCED",
        "add,       8, 0, INVALID_PRODUCER_ID_MAPPING",
        "verify,    7, 5, TRANSACTION_ABORTABLE",
        "verify,    7, 6, PRODUCER_FENCED",
        "verify,    8, 0, INVALID_PRODUCER_ID_MAPPING",
        "commit-v0, 7, 5, INVALID_TXN_STATE",
        "commit-v0, 7, 6, PRODUCER_FENCED",
        "commit-v2, 7, 6, PRODUCER_FENCED",
        "commit-v2, 8, 0, INVALID_PRODUCER_ID_MAPPING",
        "init,      7, 6, PRODUCER_FENCED",
        "init,      8, 0, PRODUCER_FENCED",
    })
    void onlyACoordinatorThatCanStillWriteEndsAProducer(String api, long producerId, int epoch, Errors error) {
        var before = it.state();

        it.shell().refuseNextWrite(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(send(api, request(producerId, epoch))).isEqualTo(Errors.NOT_COORDINATOR);
        assertThat(send(api, request(producerId, epoch))).isEqualTo(error);

        it.shell().restart(true);
        assertThat(it.shard().ids()).containsExactly(ID);
        assertThat(it.state()).isEqualTo(before);
    }

    @Test
    void anUnknownIdMayHaveBeenCreatedAtTheSuccessor() {
        var producer = new ProducerRequest("new", 9, (short) 0);

        it.shell().refuseNextWrite(Errors.NOT_LEADER_OR_FOLLOWER);

        assertThat(send("add", producer)).isEqualTo(Errors.NOT_COORDINATOR);
        assertThat(send("add", producer)).isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
    }

    @Test
    void refusalsThatArriveDuringAWriteShareTheNextOne() {
        int records = it.shell().log().size();
        it.shell().holdCommits();
        var responses = IntStream.range(0, 100)
                .mapToObj(_ -> it.add(request(7, 6), 2, A0))
                .toList();
        assertThat(it.shell().log()).hasSize(records + 1);

        it.shell().commitAll();

        assertThat(responses).allMatch(response -> response.get() == Errors.PRODUCER_FENCED);
        assertThat(it.shell().log()).hasSize(records + 2);
    }

    @Test
    void aWriteFromBeforeTheRequestConfirmsNothing() {
        it.shell().holdCommits();
        var first = it.add(request(7, 6), 2, A0);
        var second = it.add(request(7, 6), 2, A0);

        it.shell().refuseNextWrite(Errors.NOT_LEADER_OR_FOLLOWER);
        it.shell().commitAll();

        assertThat(first.get()).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(second.get()).isEqualTo(Errors.NOT_COORDINATOR);
    }

    @Test
    void aSuccessfulVerificationWritesNothing() {
        it.add(A0);
        int records = it.shell().log().size();

        assertThat(send("verify", it.producer())).isEqualTo(Errors.NONE);
        assertThat(it.shell().log()).hasSize(records);
    }

    private Errors send(String api, ProducerRequest producer) {
        return switch (api) {
            case "add" -> it.add(producer, 2, A0).get();
            case "verify" -> {
                var response = new Answer<Map<TopicPartition, Errors>>();
                it.shell().run(it.shard().verify(producer, Set.of(A0), response));
                yield response.get().values().iterator().next();
            }
            case "commit-v0" -> it.end(producer, true, 0).get().error();
            case "commit-v2" -> it.end(producer, true, 2).get().error();
            case "init" ->
                it.init(producer.producerId(), producer.producerEpoch()).error();
            default -> throw new IllegalArgumentException(api);
        };
    }
}
