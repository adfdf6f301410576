package io.moldau.broker.api.group;

import io.moldau.broker.coordinator.group.GroupCoordinator;
import io.moldau.broker.metadata.AuthorizedOperations;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.wire.message.DescribeGroupsRequestData;
import io.moldau.wire.message.DescribeGroupsResponseData;
import io.moldau.wire.message.DescribeGroupsResponseData.DescribedGroup;
import java.util.ArrayList;

/// DescribeGroups, versions 0 to 6: 3 can ask for the operations the client may do (KIP-430), 6 has an error for a
/// group that does not exist (KIP-1043); before, that is a dead group.
final class DescribeGroupsHandler implements RequestHandler<DescribeGroupsRequestData> {

    private static final short MISSING_GROUPS_VERSION = 6;

    private final GroupCoordinator coordinator;

    DescribeGroupsHandler(GroupCoordinator coordinator) {
        this.coordinator = coordinator;
    }

    @Override
    public void handle(RequestContext context, DescribeGroupsRequestData request) {
        var asked = new ArrayList<String>();
        var refused = new ArrayList<DescribedGroup>();
        for (var group : request.groups()) {
            if (context.rights().allowGroup(AclOperation.DESCRIBE, group)) {
                asked.add(group);
            } else {
                refused.add(
                        new DescribedGroup().setGroupId(group).setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code()));
            }
        }
        coordinator.describe(asked, context.apiVersion() >= MISSING_GROUPS_VERSION, groups -> {
            if (request.includeAuthorizedOperations()) {
                for (var group : groups) {
                    if (group.errorCode() == Errors.NONE.code()) {
                        group.setAuthorizedOperations(AuthorizedOperations.ofGroup(context.rights(), group.groupId()));
                    }
                }
            }
            refused.addAll(groups);
            context.respond(new DescribeGroupsResponseData().setGroups(refused));
        });
    }
}
