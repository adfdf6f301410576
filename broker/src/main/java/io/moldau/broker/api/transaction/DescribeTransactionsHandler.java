package io.moldau.broker.api.transaction;

import io.moldau.broker.coordinator.transaction.TransactionCoordinator;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;
import io.moldau.wire.message.DescribeTransactionsRequestData;
import io.moldau.wire.message.DescribeTransactionsResponseData;
import io.moldau.wire.message.DescribeTransactionsResponseData.TransactionState;
import java.util.ArrayList;

/// DescribeTransactions, version 0 (KIP-664).
final class DescribeTransactionsHandler implements RequestHandler<DescribeTransactionsRequestData> {

    private final TransactionCoordinator coordinator;

    DescribeTransactionsHandler(TransactionCoordinator coordinator) {
        this.coordinator = coordinator;
    }

    @Override
    public void handle(RequestContext context, DescribeTransactionsRequestData request) {
        var rights = context.rights();
        var asked = new ArrayList<String>();
        var answers = new ArrayList<TransactionState>();
        for (var id : request.transactionalIds()) {
            if (rights.allow(AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, id)) {
                asked.add(id);
            } else {
                answers.add(new TransactionState()
                        .setTransactionalId(id)
                        .setErrorCode(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.code()));
            }
        }
        coordinator.describe(asked, described -> {
            for (var state : described) {
                answers.add(state.setTopics(state.topics().stream()
                        .filter(topic -> rights.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.topic()))
                        .toList()));
            }
            context.respond(new DescribeTransactionsResponseData().setTransactionStates(answers));
        });
    }
}
