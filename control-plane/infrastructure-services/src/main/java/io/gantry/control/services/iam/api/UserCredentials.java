package io.gantry.control.services.iam.api;

import static io.gantry.control.services.iam.api.IamResources.USER;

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
import software.amazon.awssdk.services.iam.model.ListAccessKeysRequest;
import software.amazon.awssdk.services.iam.model.StatusType;
import software.amazon.awssdk.services.iam.model.UpdateAccessKeyRequest;

/** Serves access keys, the only credentials that a user can have. */
final class UserCredentials {
    private static final int ID_LENGTH = 20;
    private static final int SECRET_BYTES = 30;

    private UserCredentials() {}

    static void declare(IamOperations api) {
        api.write(CreateAccessKeyRequest.class, UserCredentials::create).on(USER, Users::nameOrCaller);
        api.read(ListAccessKeysRequest.class, UserCredentials::list).on(USER, Users::nameOrCaller);
        api.writeVoid(UpdateAccessKeyRequest.class, UserCredentials::update).on(USER, Users::nameOrCaller);
        api.writeVoid(DeleteAccessKeyRequest.class, UserCredentials::delete).on(USER, Users::nameOrCaller);
    }

    private static void delete(IamCall iam, DeleteAccessKeyRequest request) {
        String user = Users.namedOrCaller(iam).id();
        iam.context().commit(new UserKeys.Delete(request.accessKeyId(), user));
    }

    private static SdkPojo create(IamCall iam, CreateAccessKeyRequest request) {
        Resource<IamUser> user = Users.namedOrCaller(iam);
        var create = new UserKeys.Create(generate(iam), iam.account(), user.id());
        String id = ((UserKeys.Created) iam.context().commit(create)).id();
        UserKey row = UserKeys.find(iam.state(), user.id(), id);
        if (row == null) {
            throw AwsErrors.of(UserKeys.notFound(id));
        }
        AccessKey key = AccessKey.builder()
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
                iam.newId("AKIA").substring(0, ID_LENGTH), Base64.getEncoder().encodeToString(secret));
    }

    private static SdkPojo list(IamCall iam, ListAccessKeysRequest request) {
        Resource<IamUser> user = Users.namedOrCaller(iam);
        return iam.list(
                UserKeys.of(iam.state(), user.id()).stream(),
                row -> row.key().id(),
                row -> AccessKeyMetadata.builder()
                        .userName(user.model().name())
                        .accessKeyId(row.key().id())
                        .status(status(row))
                        .createDate(Instant.ofEpochMilli(row.createdAtMillis()))
                        .build());
    }

    private static void update(IamCall iam, UpdateAccessKeyRequest request) {
        boolean active = request.status() == StatusType.ACTIVE;
        if (!active && request.status() != StatusType.INACTIVE) {
            throw IamErrors.validation("Status must be Active or Inactive.");
        }
        iam.context()
                .commit(new UserKeys.SetActive(
                        request.accessKeyId(), Users.namedOrCaller(iam).id(), active));
    }

    private static StatusType status(UserKey row) {
        return row.active() ? StatusType.ACTIVE : StatusType.INACTIVE;
    }
}
