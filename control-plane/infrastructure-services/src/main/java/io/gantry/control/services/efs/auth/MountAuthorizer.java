package io.gantry.control.services.efs.auth;

import io.gantry.common.model.FileSystemKey;
import io.gantry.common.model.FileSystemMount;
import io.gantry.control.aws.auth.Principal;
import io.gantry.control.aws.policy.Decision;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.PolicyDocument;
import io.gantry.control.aws.policy.PolicyEvaluator;
import io.gantry.control.aws.policy.PolicySet;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ec2.core.TaskInterface;
import io.gantry.control.services.efs.core.EfsState;
import io.gantry.control.services.efs.core.MountTargetAccess;
import io.gantry.control.services.efs.core.StoredFileSystem;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.efs.model.AccessPointDescription;
import software.amazon.awssdk.services.efs.model.CreationInfo;
import software.amazon.awssdk.services.efs.model.PosixUser;

/**
 * Decides what a client may mount. It finds only the file systems of one account and region.
 *
 * @param view the state of that account and region
 * @param isForeign tests whether an account is outside the installation
 */
public record MountAuthorizer(View view, AccountRegion region, Predicate<String> isForeign) {

    /**
     * What a client asks for.
     *
     * @param path ignored with an access point
     * @param principal null for an anonymous client
     * @param eni null for a client outside a VPC
     */
    public record Request(
            String fileSystemId,
            @Nullable String accessPointId,
            List<String> path,
            boolean tls,

            @Nullable Principal principal,
            @Nullable TaskInterface eni) {}

    public FileSystemMount authorize(Request request) throws MountDeniedException {
        Resource<StoredFileSystem> fileSystem = get(EfsState.FILE_SYSTEMS, request.fileSystemId());
        AccessPointDescription accessPoint = request.accessPointId() == null
                ? null
                : get(EfsState.ACCESS_POINTS, request.accessPointId()).model();
        if (accessPoint != null && !accessPoint.fileSystemId().equals(fileSystem.id())) {
            throw new MountDeniedException(
                    "access point %s belongs to another file system".formatted(accessPoint.accessPointId()));
        }
        String unreachable = MountTargetAccess.violation(view, fileSystem.id(), request.eni());
        if (unreachable != null) {
            throw new MountDeniedException(unreachable);
        }
        String denial = denial("ClientMount", fileSystem, accessPoint, request);
        if (denial != null) {
            throw new MountDeniedException(denial);
        }
        CreationInfo info =
                accessPoint == null ? null : accessPoint.rootDirectory().creationInfo();
        boolean squashesRoot = denial("ClientRootAccess", fileSystem, accessPoint, request) != null;
        return new FileSystemMount(
                new FileSystemKey(region.account(), region.region(), fileSystem.id()),
                accessPoint == null
                        ? request.path()
                        : FileSystemMount.parsePath(accessPoint.rootDirectory().path()),
                info == null
                        ? null
                        : new FileSystemMount.Creation(
                                info.ownerUid(),
                                info.ownerGid(),
                                Integer.parseInt(info.permissions().strip(), 8)),
                denial("ClientWrite", fileSystem, accessPoint, request) != null,
                userOf(accessPoint == null ? null : accessPoint.posixUser(), squashesRoot),
                squashesRoot);
    }

    private static FileSystemMount.@Nullable PosixUser userOf(@Nullable PosixUser user, boolean squashesRoot) {
        if (user == null) {
            return null;
        }
        return squashesRoot && user.uid() == 0
                ? FileSystemMount.PosixUser.NOBODY
                : new FileSystemMount.PosixUser(user.uid(), user.gid(), user.secondaryGids());
    }

    private <M> Resource<M> get(ResourceType<M> type, String idOrArn) throws MountDeniedException {
        Resource<M> row = type.find(view, EfsState.idOf(idOrArn));
        if (row == null) {
            throw new MountDeniedException(type.notFound(idOrArn).message());
        }
        return row;
    }

    private @Nullable String denial(
            String action,
            Resource<StoredFileSystem> fileSystem,
            @Nullable AccessPointDescription accessPoint,
            Request request) {
        Principal principal = request.principal();
        Permission permission = Permission.of(
                        EfsState.SERVICE + ':' + action,
                        fileSystem.model().description().fileSystemArn())
                .withForeignAccounts(isForeign)
                .withResourceTags(fileSystem.tags())
                .with(principal == null ? Map.of() : principal.conditionKeys())
                .with("aws:CurrentTime", Instant.ofEpochMilli(view.nowMillis()).toString())
                .with("aws:RequestedRegion", region.region())
                .with("aws:ResourceAccount", region.account())
                .with("aws:SecureTransport", String.valueOf(request.tls()))
                .with("elasticfilesystem:AccessedViaMountTarget", "true")
                .with("elasticfilesystem:AccessPointArn", accessPoint == null ? null : accessPoint.accessPointArn());
        PolicySet policies = principal == null ? PolicySet.of(List.of(), null) : principal.policies();
        String policy = fileSystem.model().policy();
        if (policy != null) {
            policies = policies.withResource(new PolicySet.ResourcePolicy(
                    PolicyDocument.parse(fileSystem.id(), policy, PolicyDocument.Kind.RESOURCE),
                    principal == null ? Set.of() : principal.names(),
                    principal == null ? null : principal.account(),
                    true,
                    false));
        }
        Decision decision = PolicyEvaluator.evaluate(policies, permission);
        // The default policy allows every client.
        boolean allowed = policy == null ? decision.effect() != Decision.Effect.EXPLICIT_DENY : decision.allowed();
        return allowed ? null : decision.denial(principal == null ? "anonymous" : principal.arn(), permission);
    }
}
