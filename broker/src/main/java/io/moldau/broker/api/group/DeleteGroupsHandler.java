package io.moldau.broker.api.group;

import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.wire.message.DeleteGroupsRequestData;
import io.moldau.wire.message.DeleteGroupsResponseData;
import io.moldau.wire.message.DeleteGroupsResponseData.DeletableGroupResult;
import java.util.ArrayList;
import java.util.LinkedHashSet;

/// DeleteGroups, versions 0 to 3: 3 says why a group was not deleted.
final class DeleteGroupsHandler implements RequestHandler<DeleteGroupsRequestData> {

    private final GroupApis.Deletion deletion;

    DeleteGroupsHandler(GroupApis.Deletion deletion) {
        this.deletion = deletion;
    }

    @Override
    public void handle(RequestContext context, DeleteGroupsRequestData request) {
        var groups = new ArrayList<String>();
        var refused = new ArrayList<DeletableGroupResult>();
        for (var group : new LinkedHashSet<>(request.groupsNames())) {
            if (context.rights().allowGroup(AclOperation.DELETE, group)) {
                groups.add(group);
            } else {
                refused.add(new DeletableGroupResult()
                        .setGroupId(group)
                        .setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code()));
            }
        }
        deletion.delete(groups, results -> {
            refused.addAll(0, results);
            context.respond(new DeleteGroupsResponseData().setResults(refused));
        });
    }
}
