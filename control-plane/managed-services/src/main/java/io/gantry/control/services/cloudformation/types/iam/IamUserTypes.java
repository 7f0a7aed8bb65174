package io.gantry.control.services.cloudformation.types.iam;

import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import software.amazon.awssdk.services.iam.model.AddUserToGroupRequest;
import software.amazon.awssdk.services.iam.model.CreateAccessKeyRequest;
import software.amazon.awssdk.services.iam.model.CreateAccessKeyResponse;
import software.amazon.awssdk.services.iam.model.DeleteAccessKeyRequest;
import software.amazon.awssdk.services.iam.model.RemoveUserFromGroupRequest;
import software.amazon.awssdk.services.iam.model.UpdateAccessKeyRequest;

/** The resource types for the keys and the groups of users. */
final class IamUserTypes {
    private IamUserTypes() {}

    static ResourceHandler accessKey() {
        return ResourceHandler.of("AWS::IAM::AccessKey")
                .properties("UserName", "Status", "Serial")
                .create(context -> {
                    var key = context.call(
                                    context.request(CreateAccessKeyRequest.builder()), CreateAccessKeyResponse.class)
                            .accessKey();
                    context.attributes().putNull(ResourceContext.NO_ECHO);
                    context.setAttribute("SecretAccessKey", key.secretAccessKey());
                    return context.identifiedBy("Id", key.accessKeyId());
                })
                .configure(context -> {
                    if (context.changed("Status")) {
                        context.call(
                                context.request(UpdateAccessKeyRequest.builder().status("Active"))
                                        .accessKeyId(context.id()));
                    }
                })
                .delete(
                        context -> context.call(context.request(DeleteAccessKeyRequest.builder())
                                .accessKeyId(context.id())),
                        IamIdentity.GONE)
                .build();
    }

    static ResourceHandler groupAddition() {
        return ResourceHandler.of("AWS::IAM::UserToGroupAddition")
                .properties("GroupName", "Users")
                .replacedBy("GroupName")
                .create(context -> context.identifiedBy("Id", context.token()))
                .configure(context -> context.updateList(
                        "Users",
                        user -> context.call(
                                context.request(AddUserToGroupRequest.builder()).userName(user)),
                        user -> remove(context, user)))
                .delete(context -> context.properties().texts("Users").forEach(user -> remove(context, user)))
                .build();
    }

    private static void remove(ResourceContext context, String user) {
        context.callIgnoring(
                context.request(RemoveUserFromGroupRequest.builder()).userName(user), IamIdentity.GONE);
    }
}
