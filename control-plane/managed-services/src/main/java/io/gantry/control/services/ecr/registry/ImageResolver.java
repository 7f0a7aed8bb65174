package io.gantry.control.services.ecr.registry;

import io.gantry.common.check.Check;
import io.gantry.common.model.EcrImage;
import io.gantry.common.wire.Caller;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.TransferEndpoint.Reply;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.aws.core.WorkerKey;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecr.core.RepositoryId;
import io.gantry.control.services.ecr.store.RegistryTokens;
import io.gantry.control.services.ecr.store.RepositoryAccess;
import io.gantry.control.services.ecr.store.TaskImages;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Tells a worker whether an image is in a repository of this installation, and if so its path and a login. The request
 * is signed with the task's execution role or the worker's key.
 *
 * @param host of this node's public URL
 */
record ImageResolver(RepositoryAccess access, String host) {
    Reply resolve(State root, HttpRequest head, Identity identity) {
        String image = Objects.requireNonNullElse(Exchange.parameter(head, "image"), "");
        RepositoryId id = TaskImages.locate(root, Callers.namespace(root, identity), image);
        if (id == null || !namesThisInstallation(root, head, image, id)) {
            throw new RegistryError(404, "NAME_UNKNOWN", "The image is not in a repository of this installation");
        }
        Caller caller = Caller.of(identity, head);
        if (root.get(WorkerKey.TABLE, identity.accessKey()) == null) {
            access.authorizer()
                    .require(caller, _ -> List.of(Permission.of("ecr:GetAuthorizationToken", Permission.ANY_RESOURCE)));
        }
        // The engine may have the image already, so the registry's own checks are not enough.
        var _ = access.open(root, caller, id, Route.Operation.GET_MANIFEST.action, null);
        var _ = access.open(root, caller, id, Route.Operation.GET_BLOB.action, null);
        AccountRegion home = Check.present(root.realm(), "realm").home();
        return Replies.json(
                200,
                Map.of(),
                Map.of(
                        "path",
                        id.path(home),
                        "username",
                        RegistryTokens.USER,
                        "password",
                        RegistryTokens.issue(
                                root, identity, access.node().clock().nowMillis())));
    }

    /** The parameter {@code node} says that the image's host is one of the worker's endpoints. */
    private boolean namesThisInstallation(State root, HttpRequest head, String image, RepositoryId id) {
        return EcrImage.parse(image) != null
                || "true".equals(Exchange.parameter(head, "node"))
                || image.startsWith(host + '/')
                || image.startsWith(Check.present(id.find(root), id).model().host() + '/');
    }
}
