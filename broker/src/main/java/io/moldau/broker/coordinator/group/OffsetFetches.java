package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.runtime.Completion;
import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import io.moldau.broker.coordinator.runtime.Effect;
import io.moldau.broker.coordinator.runtime.LeadershipChecks;
import io.moldau.broker.coordinator.runtime.Reply;
import io.moldau.broker.coordinator.runtime.StoreErrors;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.wire.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import io.moldau.wire.message.OffsetFetchResponseData.OffsetFetchResponseGroup;

/// Decides when an OffsetFetch gets its response. Pure; owned by a [GroupShard].
///
/// Consumers request stable offsets and resume from them. An outdated one from a coordinator that has been replaced
/// would repeat committed transactions, so these wait for a leadership check. Other requests, as from monitoring,
/// get what is committed now and write nothing.
final class OffsetFetches {
    private final CommittedOffsets offsets;

    /// No topic has an empty name.
    private final LeadershipChecks leadership =
            new LeadershipChecks(GroupRecords.offsetTombstone("", new TopicPartition("", 0)));

    OffsetFetches(CommittedOffsets offsets) {
        this.offsets = offsets;
    }

    CoordinatorResult fetch(
            OffsetFetchRequestGroup request, boolean requireStable, Reply<OffsetFetchResponseGroup> reply) {
        if (!requireStable) {
            return CoordinatorResult.of(new Effect.Answer<>(reply, offsets.fetch(request, true, false)));
        }
        return leadership.confirm(new Completion() {
            @Override
            public CoordinatorResult onCommitted(long nowMs) {
                return stable(request, reply);
            }

            @Override
            public CoordinatorResult onFailed(Errors error, long nowMs) {
                // Too few replicas or a full disk can last long, and would keep consumers from starting.
                return error == Errors.NOT_ENOUGH_REPLICAS || error == Errors.KAFKA_STORAGE_ERROR
                        ? stable(request, reply)
                        : CoordinatorResult.of(new Effect.Answer<>(reply, failed(request, error)));
            }
        });
    }

    /// Reads the latest state, and responds once that is committed.
    private CoordinatorResult stable(OffsetFetchRequestGroup request, Reply<OffsetFetchResponseGroup> reply) {
        return new CoordinatorResult.Builder()
                .then(Completion.answer(reply, offsets.fetch(request, false, true), error -> failed(request, error)))
                .build();
    }

    private static OffsetFetchResponseGroup failed(OffsetFetchRequestGroup request, Errors error) {
        return new OffsetFetchResponseGroup()
                .setGroupId(request.groupId())
                .setErrorCode(StoreErrors.told(error).code());
    }
}
