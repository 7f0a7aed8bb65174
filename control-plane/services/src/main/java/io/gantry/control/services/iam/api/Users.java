package io.gantry.control.services.iam.api;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.iam.core.IamState;
import io.gantry.control.services.iam.core.IamUser;
import io.gantry.control.services.iam.core.UserKey;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.iam.model.CreateUserRequest;
import software.amazon.awssdk.services.iam.model.CreateUserResponse;
import software.amazon.awssdk.services.iam.model.DeleteUserRequest;
import software.amazon.awssdk.services.iam.model.DeleteUserResponse;
import software.amazon.awssdk.services.iam.model.GetUserRequest;
import software.amazon.awssdk.services.iam.model.GetUserResponse;
import software.amazon.awssdk.services.iam.model.ListUsersRequest;
import software.amazon.awssdk.services.iam.model.ListUsersResponse;
import software.amazon.awssdk.services.iam.model.UpdateUserRequest;
import software.amazon.awssdk.services.iam.model.UpdateUserResponse;
import software.amazon.awssdk.services.iam.model.User;

/** Serves users. */
final class Users {
    private Users() {}

    static void serve(IamOperations operations) {
        operations
                .writes(CreateUserRequest.class, Users::create)
                .reads(
                        GetUserRequest.class,
                        (iam, request) ->
                                GetUserResponse.builder()
                                        .user(get(iam, request.userName()))
                                        .build())
                .reads(
                        ListUsersRequest.class,
                        (iam, request) -> {
                            var page =
                                    iam.page(
                                            iam.under(IamState.USERS, request.pathPrefix()),
                                            Resource::id,
                                            row -> summary(iam, row));
                            return iam.paged(ListUsersResponse.builder().users(page.rows()), page);
                        })
                .writes(UpdateUserRequest.class, Users::update)
                .writes(
                        DeleteUserRequest.class,
                        (iam, request) -> {
                            PolicyHolders.USERS.delete(iam, request.userName());
                            return DeleteUserResponse.builder().build();
                        });
    }

    /** The user of a request that may omit the name to mean the caller. */
    static Resource<IamUser> namedOrCaller(IamCall iam, @Nullable String name) {
        if (name != null) {
            return iam.get(IamState.USERS, name);
        }
        UserKey key = callerKey(iam);
        if (key == null) {
            throw IamErrors.validation(
                    "Must specify userName when calling with non-User credentials");
        }
        return iam.get(IamState.USERS, key.user());
    }

    private static @Nullable UserKey callerKey(IamCall iam) {
        return iam.state().get(IamState.ACCESS_KEYS, iam.context().caller().identity().accessKey());
    }

    private static CreateUserResponse create(IamCall iam, CreateUserRequest request) {
        var user =
                new IamUser(
                        request.userName(),
                        iam.path(),
                        iam.newId("AIDA"),
                        PolicyHolders.initial(iam, request.permissionsBoundary()),
                        List.of());
        return CreateUserResponse.builder()
                .user(describe(iam, iam.create(IamState.USERS, user)))
                .build();
    }

    private static User get(IamCall iam, @Nullable String name) {
        if (name == null
                && callerKey(iam) == null
                && iam.context().caller().identity().role() == null) {
            return User.builder()
                    .userId(iam.account())
                    .arn(IamState.arn(iam.account(), "root"))
                    .build();
        }
        return describe(iam, namedOrCaller(iam, name));
    }

    private static UpdateUserResponse update(IamCall iam, UpdateUserRequest request) {
        iam.update(
                IamState.USERS,
                request.userName(),
                user -> {
                    IamErrors.requireSameName(user, request.newUserName());
                    String path = Objects.requireNonNullElse(request.newPath(), user.path());
                    return new IamUser(
                            user.name(), path, user.uniqueId(), user.policies(), user.groups());
                });
        return UpdateUserResponse.builder().build();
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
                .tags(IamTags.describe(row))
                .build();
    }
}
