package io.moldau.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.share.IfAbsentTag;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.wire.message.InitializeShareGroupStateRequestData;
import io.moldau.wire.message.InitializeShareGroupStateRequestData.InitializeStateData;
import io.moldau.wire.message.InitializeShareGroupStateRequestData.PartitionData;
import io.moldau.wire.message.ReadShareGroupStateSummaryResponseData;
import io.moldau.wire.message.ReadShareGroupStateSummaryResponseData.PartitionResult;
import io.moldau.wire.message.ReadShareGroupStateSummaryResponseData.ReadStateSummaryResult;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShareStateInitializerTest {

    private static final Uuid TOPIC = new Uuid(4, 5);
    private static final int GROUP_EPOCH = 2;

    private static ShareStateInitializer.Plan plan(int stateEpoch, Errors error, boolean replaces) {
        var wanted = new InitializeShareGroupStateRequestData().setGroupId("g");
        wanted.topics()
                .add(new InitializeStateData()
                        .setTopicId(TOPIC)
                        .setPartitions(List.of(
                                new PartitionData().setStateEpoch(GROUP_EPOCH).setStartOffset(7))));
        var summary = new ReadShareGroupStateSummaryResponseData();
        summary.results()
                .add(new ReadStateSummaryResult()
                        .setTopicId(TOPIC)
                        .setPartitions(List.of(
                                new PartitionResult().setStateEpoch(stateEpoch).setErrorCode(error.code()))));
        return ShareStateInitializer.plan(wanted, summary, replaces);
    }

    @ParameterizedTest
    @CsvSource({"0, false, 2", "0, true, 2", "2, true, 2", "5, true, 6"})
    void missingStateAndResetsAreInitializedInAnEpochThatIsNotFenced(int stateEpoch, boolean replaces, int sent) {
        var plan = plan(stateEpoch, Errors.NONE, replaces);

        assertThat(plan.settled().results()).isEmpty();
        var expected = new PartitionData().setStateEpoch(sent).setStartOffset(7);
        assertThat(plan.request().topics().getFirst().partitions())
                .containsExactly(replaces ? expected : IfAbsentTag.put(expected));
        assertThat(IfAbsentTag.isIn(
                        plan.request().topics().getFirst().partitions().getFirst()))
                .isEqualTo(!replaces);
    }

    @ParameterizedTest
    @CsvSource({"1, NONE, false", "5, NONE, false", "0, NOT_COORDINATOR, false", "0, NOT_COORDINATOR, true"})
    void stateThatExistsOrMayExistIsKept(int stateEpoch, Errors error, boolean replaces) {
        var plan = plan(stateEpoch, error, replaces);

        assertThat(plan.request().topics()).isEmpty();
        assertThat(plan.settled().results().getFirst().partitions().getFirst().errorCode())
                .isEqualTo(error.code());
    }
}
