package io.gantry.control.services.iam.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.iam.core.IamUser;
import io.gantry.control.services.iam.core.UserKey;
import io.gantry.control.services.iam.core.UserKeys;
import java.time.Instant;
import java.util.Base64;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.iam.model.AccessKey;
import software.amazon.awssdk.services.iam.model.AccessKeyMetadata;
import software.amazon.awssdk.services.iam.model.CreateAccessKeyRequest;
import software.amazon.awssdk.services.iam.model.CreateAccessKeyResponse;
import software.amazon.awssdk.services.iam.model.DeleteAccessKeyRequest;
import software.amazon.awssdk.services.iam.model.DeleteAccessKeyResponse;
import software.amazon.awssdk.services.iam.model.ListAccessKeysRequest;
import software.amazon.awssdk.services.iam.model.ListAccessKeysResponse;
import software.amazon.awssdk.services.iam.model.StatusType;
import software.amazon.awssdk.services.iam.model.UpdateAccessKeyRequest;
import software.amazon.awssdk.services.iam.model.UpdateAccessKeyResponse;

/** Serves access keys, the only credentials that a user can have. */
final class UserCredentials {
    private static final int ID_LENGTH = 20;
    private static final int SECRET_BYTES = 30;

    private UserCredentials() {}

    static void serve(IamOperations operations) {
        operations
                .writes(CreateAccessKeyRequest.class, UserCredentials::create)
                .reads(ListAccessKeysRequest.class, UserCredentials::list)
                .writes(UpdateAccessKeyRequest.class, UserCredentials::update)
                .writes(
                        DeleteAccessKeyRequest.class,
                        (iam, request) -> {
                            iam.context()
                                    .commit(
                                            new UserKeys.Delete(
                                                    request.accessKeyId(),
                                                    Users.namedOrCaller(iam, request.userName())
                                                            .id()));
                            return DeleteAccessKeyResponse.builder().build();
                        });
    }

    private static CreateAccessKeyResponse create(IamCall iam, CreateAccessKeyRequest request) {
        Resource<IamUser> user = Users.namedOrCaller(iam, request.userName());
        var create = new UserKeys.Create(generate(iam), iam.account(), user.id());
        String id = ((UserKeys.Created) iam.context().commit(create)).id();
        UserKey row = UserKeys.find(iam.state(), user.id(), id);
        if (row == null) {
            throw AwsErrors.of(UserKeys.notFound(id));
        }
        AccessKey key =
                AccessKey.builder()
                        .userName(user.model().name())
                        .accessKeyId(id)
                        .secretAccessKey(row.key().secret())
                        .status(status(row))
                        .createDate(Instant.ofEpochMilli(row.createdAtMillis()))
                        .build();
        return CreateAccessKeyResponse.builder().accessKey(key).build();
    }

    private static InstallationIdentity.AccessKey generate(IamCall iam) {
        byte[] secret = new byte[SECRET_BYTES];
        iam.context().node().random().nextBytes(secret);
        return new InstallationIdentity.AccessKey(
                iam.newId("AKIA").substring(0, ID_LENGTH),
                Base64.getEncoder().encodeToString(secret));
    }

    private static SdkPojo list(IamCall iam, ListAccessKeysRequest request) {
        Resource<IamUser> user = Users.namedOrCaller(iam, request.userName());
        var page =
                iam.page(
                        UserKeys.of(iam.state(), user.id()).stream(),
                        row -> row.key().id(),
                        row ->
                                AccessKeyMetadata.builder()
                                        .userName(user.model().name())
                                        .accessKeyId(row.key().id())
                                        .status(status(row))
                                        .createDate(Instant.ofEpochMilli(row.createdAtMillis()))
                                        .build());
        return iam.paged(ListAccessKeysResponse.builder().accessKeyMetadata(page.rows()), page);
    }

    private static UpdateAccessKeyResponse update(IamCall iam, UpdateAccessKeyRequest request) {
        boolean active = request.status() == StatusType.ACTIVE;
        if (!active && request.status() != StatusType.INACTIVE) {
            throw IamErrors.validation("Status must be Active or Inactive.");
        }
        iam.context()
                .commit(
                        new UserKeys.SetActive(
                                request.accessKeyId(),
                                Users.namedOrCaller(iam, request.userName()).id(),
                                active));
        return UpdateAccessKeyResponse.builder().build();
    }

    private static StatusType status(UserKey row) {
        return row.active() ? StatusType.ACTIVE : StatusType.INACTIVE;
    }
}
