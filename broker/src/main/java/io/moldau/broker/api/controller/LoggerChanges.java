package io.moldau.broker.api.controller;

import io.moldau.broker.api.metadata.BrokerResources;
import io.moldau.broker.config.LogLevels;
import io.moldau.common.ApiError;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.wire.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import io.moldau.wire.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Changes of this node's log levels (KIP-412). Nobody else is asked: they live in this process and end with it.
///
/// Every change of a request is checked before the first one is made.
public final class LoggerChanges {

    private static final Logger LOG = LoggerFactory.getLogger(LoggerChanges.class);

    static final ApiError ONE_BY_ONE = new ApiError(
            Errors.INVALID_REQUEST, "Log levels cannot be changed with AlterConfigs. Use IncrementalAlterConfigs.");

    private static final byte SET = 0;
    private static final byte DELETE = 1;

    private final int nodeId;
    private final LogLevels levels;

    public LoggerChanges(int nodeId, LogLevels levels) {
        this.nodeId = nodeId;
        this.levels = levels;
    }

    ApiError change(AlterConfigsResource resource, boolean validateOnly) {
        try {
            BrokerResources.checkLocal(resource.resourceName(), nodeId, false);
            resource.configs().forEach(this::check);
        } catch (ApiException e) {
            return e.toApiError();
        }
        if (!validateOnly) {
            resource.configs().forEach(this::apply);
        }
        return ApiError.NONE;
    }

    private void check(AlterableConfig change) {
        String logger = change.name();
        if (change.configOperation() != SET && change.configOperation() != DELETE) {
            throw new ApiException(
                    Errors.INVALID_REQUEST,
                    "Logger " + logger + ": a level is set (operation 0) or deleted (1), and not changed by operation "
                            + change.configOperation() + ".");
        }
        if (!levels.knows(logger)) {
            throw new ApiException(
                    Errors.INVALID_CONFIG,
                    "Logger " + logger + " does not exist on node " + nodeId
                            + ". Describe the node's loggers for their names; a package stands for all below it.");
        }
        if (change.configOperation() == DELETE) {
            if (logger.equals(LogLevels.ROOT)) {
                throw new ApiException(
                        Errors.INVALID_REQUEST, "The root logger must have a level. Set it to INFO instead.");
            }
        } else if (!LogLevels.NAMES.contains(String.valueOf(change.value()))) {
            throw new ApiException(
                    Errors.INVALID_CONFIG,
                    "Logger " + logger + " cannot be set to " + change.value()
                            + ", which is not a log level. Use one of " + String.join(", ", LogLevels.NAMES) + ".");
        }
    }

    private void apply(AlterableConfig change) {
        LOG.info(
                "Log level changed logger={} to={}",
                change.name(),
                change.configOperation() == DELETE ? "(unset)" : change.value());
        if (change.configOperation() == DELETE) {
            levels.unset(change.name());
        } else {
            levels.set(change.name(), String.valueOf(change.value()));
        }
    }
}
