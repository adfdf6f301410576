package io.moldau.broker.component.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.wire.message.DescribeShareGroupOffsetsResponseData;
import io.moldau.wire.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import io.moldau.wire.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import io.moldau.wire.message.ShareGroupDescribeResponseData;
import io.moldau.wire.message.ShareGroupDescribeResponseData.DescribedGroup;
import io.moldau.wire.message.ShareGroupDescribeResponseData.Member;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupTopicsTest {
    private static final Uuid LOGS = new Uuid(7, 7);

    @ParameterizedTest
    @CsvSource({
        "NONE,                       jobs, NONE,                         jobs, true,  true",
        "GROUP_ID_NOT_FOUND,         jobs, NONE,                         jobs, true,  true",
        "NONE,                       logs, NONE,                         jobs, true,  false",
        "NONE,                       jobs, NONE,                         logs, true,  false",
        "NONE,                       jobs, NONE,                         jobs, false, false",
        "TOPIC_AUTHORIZATION_FAILED, jobs, NONE,                         jobs, true,  false",
        "NOT_COORDINATOR,            jobs, NONE,                         jobs, true,  false",
        "NONE,                       jobs, COORDINATOR_LOAD_IN_PROGRESS, jobs, true,  false",
    })
    void onlyCompleteResponsesRuleATopicOut(
            Errors membersError, String subscribed, Errors offsetsError, String stored, boolean visible, boolean out) {
        var members = new DescribedGroup()
                .setGroupId("g")
                .setErrorCode(membersError.code())
                .setMembers(List.of(new Member().setSubscribedTopicNames(List.of(subscribed))));
        var named = new DescribeShareGroupOffsetsResponseTopic().setTopicName("logs");
        var offsets = List.of(
                group(visible ? named.setTopicId(LOGS) : named),
                group(new DescribeShareGroupOffsetsResponseTopic().setTopicName(stored))
                        .setErrorCode(offsetsError.code()));

        var topics = GroupTopics.of(
                new ShareGroupDescribeResponseData().setGroups(List.of(members)),
                new DescribeShareGroupOffsetsResponseData().setGroups(offsets));

        assertThat(topics.rulesOut("g", LOGS)).isEqualTo(out);
        assertThat(topics.rulesOut("other", LOGS)).isFalse();
    }

    private static DescribeShareGroupOffsetsResponseGroup group(DescribeShareGroupOffsetsResponseTopic topic) {
        return new DescribeShareGroupOffsetsResponseGroup().setGroupId("g").setTopics(List.of(topic));
    }
}
