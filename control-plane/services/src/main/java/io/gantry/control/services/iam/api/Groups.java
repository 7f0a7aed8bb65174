package io.gantry.control.services.iam.api;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.iam.core.HeldPolicies;
import io.gantry.control.services.iam.core.IamGroup;
import io.gantry.control.services.iam.core.IamState;
import io.gantry.control.services.iam.core.IamUser;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.iam.model.AddUserToGroupRequest;
import software.amazon.awssdk.services.iam.model.AddUserToGroupResponse;
import software.amazon.awssdk.services.iam.model.CreateGroupRequest;
import software.amazon.awssdk.services.iam.model.CreateGroupResponse;
import software.amazon.awssdk.services.iam.model.DeleteGroupRequest;
import software.amazon.awssdk.services.iam.model.DeleteGroupResponse;
import software.amazon.awssdk.services.iam.model.GetGroupRequest;
import software.amazon.awssdk.services.iam.model.GetGroupResponse;
import software.amazon.awssdk.services.iam.model.Group;
import software.amazon.awssdk.services.iam.model.ListGroupsForUserRequest;
import software.amazon.awssdk.services.iam.model.ListGroupsForUserResponse;
import software.amazon.awssdk.services.iam.model.ListGroupsRequest;
import software.amazon.awssdk.services.iam.model.ListGroupsResponse;
import software.amazon.awssdk.services.iam.model.RemoveUserFromGroupRequest;
import software.amazon.awssdk.services.iam.model.RemoveUserFromGroupResponse;
import software.amazon.awssdk.services.iam.model.UpdateGroupRequest;
import software.amazon.awssdk.services.iam.model.UpdateGroupResponse;

/** Serves groups and their members. */
final class Groups {
    private static final int MAX_GROUPS_PER_USER = 10;

    private Groups() {}

    static void serve(IamOperations operations) {
        operations
                .writes(CreateGroupRequest.class, Groups::create)
                .reads(GetGroupRequest.class, Groups::get)
                .reads(
                        ListGroupsRequest.class,
                        (iam, request) -> {
                            var page =
                                    iam.page(
                                            iam.under(IamState.GROUPS, request.pathPrefix()),
                                            Resource::id,
                                            row -> describe(iam, row));
                            return iam.paged(
                                    ListGroupsResponse.builder().groups(page.rows()), page);
                        })
                .reads(ListGroupsForUserRequest.class, Groups::listForUser)
                .writes(UpdateGroupRequest.class, Groups::update)
                .writes(AddUserToGroupRequest.class, Groups::addUser)
                .writes(RemoveUserFromGroupRequest.class, Groups::removeUser)
                .writes(
                        DeleteGroupRequest.class,
                        (iam, request) -> {
                            PolicyHolders.GROUPS.delete(iam, request.groupName());
                            return DeleteGroupResponse.builder().build();
                        });
    }

    private static CreateGroupResponse create(IamCall iam, CreateGroupRequest request) {
        var group =
                new IamGroup(request.groupName(), iam.path(), iam.newId("AGPA"), HeldPolicies.NONE);
        return CreateGroupResponse.builder()
                .group(describe(iam, iam.create(IamState.GROUPS, group)))
                .build();
    }

    private static SdkPojo get(IamCall iam, GetGroupRequest request) {
        Resource<IamGroup> group = iam.get(IamState.GROUPS, request.groupName());
        var members =
                iam.under(IamState.USERS, null)
                        .filter(user -> user.model().groups().contains(group.id()));
        var page = iam.page(members, Resource::id, user -> Users.summary(iam, user));
        return iam.paged(
                GetGroupResponse.builder().group(describe(iam, group)).users(page.rows()), page);
    }

    private static SdkPojo listForUser(IamCall iam, ListGroupsForUserRequest request) {
        List<String> ids = iam.get(IamState.USERS, request.userName()).model().groups();
        var page =
                iam.page(
                        iam.under(IamState.GROUPS, null).filter(row -> ids.contains(row.id())),
                        Resource::id,
                        row -> describe(iam, row));
        return iam.paged(ListGroupsForUserResponse.builder().groups(page.rows()), page);
    }

    private static UpdateGroupResponse update(IamCall iam, UpdateGroupRequest request) {
        iam.update(
                IamState.GROUPS,
                request.groupName(),
                group -> {
                    IamErrors.requireSameName(group, request.newGroupName());
                    String path = Objects.requireNonNullElse(request.newPath(), group.path());
                    return new IamGroup(group.name(), path, group.uniqueId(), group.policies());
                });
        return UpdateGroupResponse.builder().build();
    }

    private static AddUserToGroupResponse addUser(IamCall iam, AddUserToGroupRequest request) {
        String group = iam.get(IamState.GROUPS, request.groupName()).id();
        iam.update(
                IamState.USERS,
                request.userName(),
                user -> {
                    IamUser changed =
                            user.withGroups(
                                    Stream.concat(user.groups().stream(), Stream.of(group))
                                            .toList());
                    IamErrors.requireQuota(
                            "GroupsPerUser", changed.groups().size(), MAX_GROUPS_PER_USER);
                    return changed;
                });
        return AddUserToGroupResponse.builder().build();
    }

    private static RemoveUserFromGroupResponse removeUser(
            IamCall iam, RemoveUserFromGroupRequest request) {
        String group = iam.get(IamState.GROUPS, request.groupName()).id();
        iam.update(
                IamState.USERS,
                request.userName(),
                user ->
                        user.withGroups(
                                user.groups().stream().filter(id -> !id.equals(group)).toList()));
        return RemoveUserFromGroupResponse.builder().build();
    }

    private static Group describe(IamCall iam, Resource<IamGroup> row) {
        IamGroup group = row.model();
        return Group.builder()
                .groupName(group.name())
                .path(group.path())
                .groupId(group.uniqueId())
                .arn(group.arn(iam.account()))
                .createDate(Instant.ofEpochMilli(row.createdAtMillis()))
                .build();
    }
}
