package io.moldau.broker.api.transaction;

import io.moldau.broker.coordinator.transaction.TransactionCoordinator;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;
import io.moldau.wire.message.InitProducerIdRequestData;

/// InitProducerId, versions 0 to 5: 3 lets a producer go on after an error (KIP-360), 4 knows PRODUCER_FENCED
/// (KIP-588), 5 knows TRANSACTION_ABORTABLE (KIP-890).
final class InitProducerIdHandler implements RequestHandler<InitProducerIdRequestData> {

    private final TransactionCoordinator coordinator;

    InitProducerIdHandler(TransactionCoordinator coordinator) {
        this.coordinator = coordinator;
    }

    @Override
    public void handle(RequestContext context, InitProducerIdRequestData request) {
        String id = request.transactionalId();
        if (id != null) {
            if (!TransactionApis.mayWrite(context, id)
                    || (request.enable2Pc()
                            && !context.rights()
                                    .allow(AclOperation.TWO_PHASE_COMMIT, ResourceType.TRANSACTIONAL_ID, id))) {
                throw new ApiException(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
            }
        } else if (!context.rights().mayCluster(AclOperation.IDEMPOTENT_WRITE)
                && !context.rights().maySomewhere(AclOperation.WRITE, ResourceType.TOPIC)) {
            // Who may write to some topic may do so idempotently (KIP-679).
            context.rights().demandCluster(AclOperation.IDEMPOTENT_WRITE);
        }
        coordinator.initProducer(request, context.apiVersion(), context::respond);
    }
}
