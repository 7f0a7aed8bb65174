package io.gantry.control.services.iam.api;

import static io.gantry.control.services.iam.api.IamResources.GROUP;
import static io.gantry.control.services.iam.api.IamResources.PAGING;
import static io.gantry.control.services.iam.api.IamResources.USER;
import static io.gantry.control.services.iam.api.IamResources.moved;
import static io.gantry.control.services.iam.api.IamResources.named;
import static io.gantry.control.services.iam.api.PolicyHolders.GROUPS;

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
import software.amazon.awssdk.services.iam.model.AttachGroupPolicyRequest;
import software.amazon.awssdk.services.iam.model.CreateGroupRequest;
import software.amazon.awssdk.services.iam.model.CreateGroupResponse;
import software.amazon.awssdk.services.iam.model.DeleteGroupPolicyRequest;
import software.amazon.awssdk.services.iam.model.DeleteGroupRequest;
import software.amazon.awssdk.services.iam.model.DetachGroupPolicyRequest;
import software.amazon.awssdk.services.iam.model.GetGroupPolicyRequest;
import software.amazon.awssdk.services.iam.model.GetGroupRequest;
import software.amazon.awssdk.services.iam.model.GetGroupResponse;
import software.amazon.awssdk.services.iam.model.Group;
import software.amazon.awssdk.services.iam.model.ListAttachedGroupPoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListGroupPoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListGroupsForUserRequest;
import software.amazon.awssdk.services.iam.model.ListGroupsRequest;
import software.amazon.awssdk.services.iam.model.PutGroupPolicyRequest;
import software.amazon.awssdk.services.iam.model.RemoveUserFromGroupRequest;
import software.amazon.awssdk.services.iam.model.UpdateGroupRequest;
import software.amazon.awssdk.services.iam.model.User;

/** Serves groups and their members. */
final class Groups {
    private static final int MAX_GROUPS_PER_USER = 10;

    private Groups() {}

    static void declare(IamOperations api) {
        api.write(CreateGroupRequest.class, Groups::create).creates(GROUP, named("GroupName"));
        api.read(ListGroupsRequest.class, Groups::list);
        api.writeVoid(DeleteGroupRequest.class, GROUPS::delete).on(GROUP);
        api.writeVoid(PutGroupPolicyRequest.class, GROUPS::putInline).on(GROUP);
        api.writeVoid(DeleteGroupPolicyRequest.class, GROUPS::deleteInline).on(GROUP);
        api.read(GetGroupPolicyRequest.class, GROUPS::getInline).on(GROUP);
        api.read(ListGroupPoliciesRequest.class, GROUPS::listInline).on(GROUP);
        api.writeVoid(AttachGroupPolicyRequest.class, GROUPS::attach).on(GROUP);
        api.writeVoid(DetachGroupPolicyRequest.class, GROUPS::detach).on(GROUP);
        api.read(ListAttachedGroupPoliciesRequest.class, GROUPS::listAttached).on(GROUP);
        api.writeVoid(UpdateGroupRequest.class, Groups::update)
                .on(GROUP)
                .permissions(moved(GROUP, "GroupName"))
                .restricts("NewGroupName", "the current name");
        api.read(GetGroupRequest.class, Groups::get).on(GROUP);
        api.read(ListGroupsForUserRequest.class, Groups::listForUser).on(USER);
        api.writeVoid(AddUserToGroupRequest.class, Groups::addUser).on(GROUP);
        api.writeVoid(RemoveUserFromGroupRequest.class, Groups::removeUser).on(GROUP);
    }

    private static SdkPojo list(IamCall iam, ListGroupsRequest request) {
        return iam.list(iam.under(IamState.GROUPS, request.pathPrefix()), Groups::describe);
    }

    private static SdkPojo create(IamCall iam, CreateGroupRequest request) {
        var group = new IamGroup(request.groupName(), iam.path(), iam.newId("AGPA"), HeldPolicies.NONE);
        return CreateGroupResponse.builder()
                .group(describe(iam, iam.create(IamState.GROUPS, group)))
                .build();
    }

    private static SdkPojo get(IamCall iam, GetGroupRequest request) {
        Resource<IamGroup> group = iam.get(GROUP);
        var members = iam.under(IamState.USERS, null)
                .filter(user -> user.model().groups().contains(group.id()));
        var page = PAGING.page(request, members);
        List<User> users = page.map(user -> Users.summary(iam, user));
        return iam.paged(GetGroupResponse.builder().group(describe(iam, group)).users(users), page);
    }

    private static SdkPojo listForUser(IamCall iam, ListGroupsForUserRequest request) {
        List<String> ids = iam.get(USER).model().groups();
        return iam.list(
                iam.under(IamState.GROUPS, null).filter(row -> ids.contains(row.id())),
                Resource::id,
                row -> describe(iam, row));
    }

    private static void update(IamCall iam, UpdateGroupRequest request) {
        iam.update(GROUP, group -> {
            IamErrors.requireSameName(group, request.newGroupName());
            String path = Objects.requireNonNullElse(request.newPath(), group.path());
            return new IamGroup(group.name(), path, group.uniqueId(), group.policies());
        });
    }

    private static void addUser(IamCall iam, AddUserToGroupRequest request) {
        String group = iam.get(GROUP).id();
        iam.update(USER, user -> {
            IamUser changed = user.withGroups(
                    Stream.concat(user.groups().stream(), Stream.of(group)).toList());
            IamErrors.requireQuota("GroupsPerUser", changed.groups().size(), MAX_GROUPS_PER_USER);
            return changed;
        });
    }

    private static void removeUser(IamCall iam, RemoveUserFromGroupRequest request) {
        String group = iam.get(GROUP).id();
        iam.update(
                USER,
                user -> user.withGroups(
                        user.groups().stream().filter(id -> !id.equals(group)).toList()));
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
