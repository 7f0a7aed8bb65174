package io.gantry.control.services.iam.api;

import static io.gantry.control.services.iam.api.IamResources.USER;
import static io.gantry.control.services.iam.api.IamResources.moved;
import static io.gantry.control.services.iam.api.IamResources.named;
import static io.gantry.control.services.iam.api.PolicyHolders.USERS;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.iam.core.IamState;
import io.gantry.control.services.iam.core.IamUser;
import io.gantry.control.services.iam.core.UserKey;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.iam.model.AttachUserPolicyRequest;
import software.amazon.awssdk.services.iam.model.CreateUserRequest;
import software.amazon.awssdk.services.iam.model.CreateUserResponse;
import software.amazon.awssdk.services.iam.model.DeleteUserPermissionsBoundaryRequest;
import software.amazon.awssdk.services.iam.model.DeleteUserPolicyRequest;
import software.amazon.awssdk.services.iam.model.DeleteUserRequest;
import software.amazon.awssdk.services.iam.model.DetachUserPolicyRequest;
import software.amazon.awssdk.services.iam.model.GetUserPolicyRequest;
import software.amazon.awssdk.services.iam.model.GetUserRequest;
import software.amazon.awssdk.services.iam.model.GetUserResponse;
import software.amazon.awssdk.services.iam.model.ListAttachedUserPoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListUserPoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListUserTagsRequest;
import software.amazon.awssdk.services.iam.model.ListUsersRequest;
import software.amazon.awssdk.services.iam.model.PutUserPermissionsBoundaryRequest;
import software.amazon.awssdk.services.iam.model.PutUserPolicyRequest;
import software.amazon.awssdk.services.iam.model.TagUserRequest;
import software.amazon.awssdk.services.iam.model.UntagUserRequest;
import software.amazon.awssdk.services.iam.model.UpdateUserRequest;
import software.amazon.awssdk.services.iam.model.User;

/** Serves users. */
final class Users {
    private Users() {}

    static void declare(IamOperations api) {
        api.write(CreateUserRequest.class, Users::create).creates(USER, named("UserName"));
        api.read(ListUsersRequest.class, Users::list);
        api.writeVoid(DeleteUserRequest.class, USERS::delete).on(USER);
        api.writeVoid(PutUserPolicyRequest.class, USERS::putInline).on(USER);
        api.writeVoid(DeleteUserPolicyRequest.class, USERS::deleteInline).on(USER);
        api.read(GetUserPolicyRequest.class, USERS::getInline).on(USER);
        api.read(ListUserPoliciesRequest.class, USERS::listInline).on(USER);
        api.writeVoid(AttachUserPolicyRequest.class, USERS::attach).on(USER);
        api.writeVoid(DetachUserPolicyRequest.class, USERS::detach).on(USER);
        api.read(ListAttachedUserPoliciesRequest.class, USERS::listAttached).on(USER);
        api.writeVoid(PutUserPermissionsBoundaryRequest.class, USERS::setBoundary)
                .on(USER);
        api.writeVoid(DeleteUserPermissionsBoundaryRequest.class, USERS::setBoundary)
                .on(USER);
        api.writeVoid(UpdateUserRequest.class, Users::update)
                .on(USER)
                .permissions(moved(USER, "UserName"))
                .restricts("NewUserName", "the current name");
        api.read(GetUserRequest.class, Users::get).on(USER, Users::nameOrCaller);
        api.tags(TagUserRequest.class, UntagUserRequest.class, ListUserTagsRequest.class, USER);
    }

    private static SdkPojo list(IamCall iam, ListUsersRequest request) {
        return iam.list(iam.under(IamState.USERS, request.pathPrefix()), Users::summary);
    }

    /** The user of a request that may omit the name to mean the caller. */
    static Resource<IamUser> namedOrCaller(IamCall iam) {
        Scope scope = iam.context().scope();
        List<String> names = nameOrCaller(scope, iam.request());
        if (names.isEmpty()) {
            throw IamErrors.validation("Must specify userName when calling with non-User credentials");
        }
        return USER.get(scope, names.getFirst());
    }

    static List<String> nameOrCaller(Scope scope, SdkPojo request) {
        List<String> names = RequestMembers.texts(request, "UserName");
        UserKey key = scope.root().get(IamState.ACCESS_KEYS, scope.accessKey());
        return names.isEmpty() && key != null ? List.of(key.user()) : names;
    }

    private static SdkPojo create(IamCall iam, CreateUserRequest request) {
        var user = new IamUser(
                request.userName(),
                iam.path(),
                iam.newId("AIDA"),
                PolicyHolders.initial(iam, request.permissionsBoundary()),
                List.of());
        return CreateUserResponse.builder()
                .user(describe(iam, iam.create(IamState.USERS, user)))
                .build();
    }

    private static SdkPojo get(IamCall iam, GetUserRequest request) {
        var response = GetUserResponse.builder();
        if (nameOrCaller(iam.context().scope(), request).isEmpty()
                && iam.context().caller().identity().role() == null) {
            String arn = IamState.arn(iam.account(), "root");
            return response.user(root -> root.userId(iam.account()).arn(arn)).build();
        }
        return response.user(describe(iam, namedOrCaller(iam))).build();
    }

    private static void update(IamCall iam, UpdateUserRequest request) {
        iam.update(USER, user -> {
            IamErrors.requireSameName(user, request.newUserName());
            String path = Objects.requireNonNullElse(request.newPath(), user.path());
            return new IamUser(user.name(), path, user.uniqueId(), user.policies(), user.groups());
        });
    }

    /** As in listings: without tags and boundary. */
    static User summary(IamCall iam, Resource<IamUser> row) {
        IamUser user = row.model();
        return User.builder()
                .userName(user.name())
                .path(user.path())
                .userId(user.uniqueId())
                .arn(user.arn(iam.account()))
                .createDate(Instant.ofEpochMilli(row.createdAtMillis()))
                .build();
    }

    private static User describe(IamCall iam, Resource<IamUser> row) {
        return summary(iam, row).toBuilder()
                .permissionsBoundary(PolicyHolders.describeBoundary(row.model()))
                .tags(IamResources.tagsOf(row))
                .build();
    }
}
