package io.gantry.control.services.efs.api;

import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.efs.core.EfsState;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.efs.model.CreateAccessPointRequest;
import software.amazon.awssdk.services.efs.model.CreateFileSystemRequest;
import software.amazon.awssdk.services.efs.model.CreateMountTargetRequest;
import software.amazon.awssdk.services.efs.model.DeleteAccessPointRequest;
import software.amazon.awssdk.services.efs.model.DeleteFileSystemPolicyRequest;
import software.amazon.awssdk.services.efs.model.DeleteFileSystemRequest;
import software.amazon.awssdk.services.efs.model.DeleteMountTargetRequest;
import software.amazon.awssdk.services.efs.model.DescribeAccessPointsRequest;
import software.amazon.awssdk.services.efs.model.DescribeBackupPolicyRequest;
import software.amazon.awssdk.services.efs.model.DescribeFileSystemPolicyRequest;
import software.amazon.awssdk.services.efs.model.DescribeFileSystemsRequest;
import software.amazon.awssdk.services.efs.model.DescribeLifecycleConfigurationRequest;
import software.amazon.awssdk.services.efs.model.DescribeMountTargetSecurityGroupsRequest;
import software.amazon.awssdk.services.efs.model.DescribeMountTargetsRequest;
import software.amazon.awssdk.services.efs.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.efs.model.ModifyMountTargetSecurityGroupsRequest;
import software.amazon.awssdk.services.efs.model.PutBackupPolicyRequest;
import software.amazon.awssdk.services.efs.model.PutFileSystemPolicyRequest;
import software.amazon.awssdk.services.efs.model.PutLifecycleConfigurationRequest;
import software.amazon.awssdk.services.efs.model.TagResourceRequest;
import software.amazon.awssdk.services.efs.model.UntagResourceRequest;
import software.amazon.awssdk.services.efs.model.UpdateFileSystemProtectionRequest;
import software.amazon.awssdk.services.efs.model.UpdateFileSystemRequest;

/** Declares the actions and resources of EFS. */
public final class EfsPermissions {
    private static final String TAG_RESOURCE = "elasticfilesystem:TagResource";

    private EfsPermissions() {}

    public static Permissions declare() {
        var all =
                new Permissions()
                        .all(
                                CreateFileSystemRequest.class,
                                (scope, request) ->
                                        RequestMembers.creating(
                                                request,
                                                on(scope, request)
                                                        .with(
                                                                "elasticfilesystem:Encrypted",
                                                                String.valueOf(
                                                                        Boolean.TRUE.equals(
                                                                                request
                                                                                        .encrypted()))),
                                                TAG_RESOURCE))
                        .all(
                                CreateAccessPointRequest.class,
                                (scope, request) ->
                                        RequestMembers.creating(
                                                request, on(scope, request), TAG_RESOURCE));
        List.<Class<? extends SdkPojo>>of(
                        DescribeFileSystemsRequest.class,
                        UpdateFileSystemRequest.class,
                        UpdateFileSystemProtectionRequest.class,
                        DeleteFileSystemRequest.class,
                        PutLifecycleConfigurationRequest.class,
                        DescribeLifecycleConfigurationRequest.class,
                        PutBackupPolicyRequest.class,
                        DescribeBackupPolicyRequest.class,
                        PutFileSystemPolicyRequest.class,
                        DescribeFileSystemPolicyRequest.class,
                        DeleteFileSystemPolicyRequest.class,
                        DescribeAccessPointsRequest.class,
                        DeleteAccessPointRequest.class,
                        CreateMountTargetRequest.class,
                        DescribeMountTargetsRequest.class,
                        DeleteMountTargetRequest.class,
                        DescribeMountTargetSecurityGroupsRequest.class,
                        ModifyMountTargetSecurityGroupsRequest.class,
                        TagResourceRequest.class,
                        UntagResourceRequest.class,
                        ListTagsForResourceRequest.class)
                .forEach(
                        type ->
                                all.one(
                                        type,
                                        (scope, request) ->
                                                RequestMembers.withTagsOf(
                                                        request, on(scope, request))));
        return all;
    }

    /** An action on a mount target is one on its file system. */
    private static Permission on(Scope scope, SdkPojo request) {
        var mountTarget =
                EfsState.MOUNT_TARGETS.find(
                        scope.state(), RequestMembers.text(request, "MountTargetId"));
        String id =
                mountTarget != null
                        ? mountTarget.model().fileSystemId()
                        : EfsState.idOf(
                                RequestMembers.text(
                                        request, "FileSystemId", "AccessPointId", "ResourceId"));
        String kind = id.startsWith("fsap-") ? "access-point/" : "file-system/";
        Resource<?> row = EfsTags.typeOf(id).find(scope.state(), id);
        return scope.on(scope.arn(EfsState.SERVICE, kind + (id.isEmpty() ? "*" : id)))
                .withResourceTags(row == null ? Map.of() : row.tags());
    }
}
