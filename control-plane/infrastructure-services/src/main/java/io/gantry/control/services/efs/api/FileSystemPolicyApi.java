package io.gantry.control.services.efs.api;

import static io.gantry.control.services.efs.api.EfsResources.BAD_REQUEST;
import static io.gantry.control.services.efs.api.EfsResources.FILE_SYSTEM;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.ResourcePolicies;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.policy.MalformedPolicyException;
import java.util.List;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.efs.model.DeleteFileSystemPolicyRequest;
import software.amazon.awssdk.services.efs.model.DescribeBackupPolicyRequest;
import software.amazon.awssdk.services.efs.model.DescribeBackupPolicyResponse;
import software.amazon.awssdk.services.efs.model.DescribeFileSystemPolicyRequest;
import software.amazon.awssdk.services.efs.model.DescribeFileSystemPolicyResponse;
import software.amazon.awssdk.services.efs.model.DescribeLifecycleConfigurationRequest;
import software.amazon.awssdk.services.efs.model.DescribeLifecycleConfigurationResponse;
import software.amazon.awssdk.services.efs.model.LifecyclePolicy;
import software.amazon.awssdk.services.efs.model.PutBackupPolicyRequest;
import software.amazon.awssdk.services.efs.model.PutBackupPolicyResponse;
import software.amazon.awssdk.services.efs.model.PutFileSystemPolicyRequest;
import software.amazon.awssdk.services.efs.model.PutFileSystemPolicyResponse;
import software.amazon.awssdk.services.efs.model.PutLifecycleConfigurationRequest;
import software.amazon.awssdk.services.efs.model.PutLifecycleConfigurationResponse;
import software.amazon.awssdk.services.efs.model.Status;

/** Serves the lifecycle, backup and file system policies. */
public final class FileSystemPolicyApi {
    private FileSystemPolicyApi() {}

    public static void declare(ServiceApi service) {
        service.write(PutLifecycleConfigurationRequest.class, FileSystemPolicyApi::putLifecycle)
                .on(FILE_SYSTEM)
                .withoutEffect("LifecyclePolicies");
        service.read(DescribeLifecycleConfigurationRequest.class, FileSystemPolicyApi::lifecycle)
                .on(FILE_SYSTEM);
        service.write(PutBackupPolicyRequest.class, FileSystemPolicyApi::putBackup)
                .on(FILE_SYSTEM);
        service.read(DescribeBackupPolicyRequest.class, FileSystemPolicyApi::describeBackup)
                .on(FILE_SYSTEM);
        service.write(PutFileSystemPolicyRequest.class, FileSystemPolicyApi::put)
                .on(FILE_SYSTEM)
                .withoutEffect("BypassPolicyLockoutSafetyCheck");
        service.read(DescribeFileSystemPolicyRequest.class, FileSystemPolicyApi::describe)
                .on(FILE_SYSTEM);
        service.writeVoid(DeleteFileSystemPolicyRequest.class, FileSystemPolicyApi::delete)
                .on(FILE_SYSTEM);
    }

    private static SdkPojo putLifecycle(RequestContext context, PutLifecycleConfigurationRequest request) {
        List<LifecyclePolicy> policies = request.lifecyclePolicies();
        for (LifecyclePolicy policy : policies) {
            BAD_REQUEST.unless(
                    policy.sdkFields().stream()
                                    .filter(field -> field.getValueOrDefault(policy) != null)
                                    .count()
                            == 1,
                    "Each lifecycle policy must have exactly one transition.");
        }
        FileSystemApi.change(context, request, row -> row.withLifecycle(policies));
        return PutLifecycleConfigurationResponse.builder()
                .lifecyclePolicies(policies)
                .build();
    }

    private static SdkPojo lifecycle(RequestContext context, DescribeLifecycleConfigurationRequest request) {
        return DescribeLifecycleConfigurationResponse.builder()
                .lifecyclePolicies(FILE_SYSTEM.get(context, request).model().lifecycle())
                .build();
    }

    private static SdkPojo putBackup(RequestContext context, PutBackupPolicyRequest request) {
        Status status = request.backupPolicy().status();
        BAD_REQUEST.unless(
                status == Status.ENABLED || status == Status.DISABLED,
                "The status of a backup policy must be ENABLED or DISABLED.");
        FileSystemApi.change(context, request, row -> row.withAutomaticBackups(status == Status.ENABLED));
        return PutBackupPolicyResponse.builder()
                .backupPolicy(request.backupPolicy())
                .build();
    }

    private static SdkPojo describeBackup(RequestContext context, DescribeBackupPolicyRequest request) {
        boolean enabled = FILE_SYSTEM.get(context, request).model().automaticBackups();
        return DescribeBackupPolicyResponse.builder()
                .backupPolicy(policy -> policy.status(enabled ? Status.ENABLED : Status.DISABLED))
                .build();
    }

    private static SdkPojo put(RequestContext context, PutFileSystemPolicyRequest request) {
        try {
            ResourcePolicies.validate(context.scope(), request.policy());
        } catch (MalformedPolicyException malformed) {
            throw AwsErrors.of("InvalidPolicyException", String.valueOf(malformed.getMessage()));
        }
        var stored = FileSystemApi.change(context, request, row -> row.withPolicy(request.policy()));
        return PutFileSystemPolicyResponse.builder()
                .fileSystemId(stored.id())
                .policy(request.policy())
                .build();
    }

    private static SdkPojo describe(RequestContext context, DescribeFileSystemPolicyRequest request) {
        var row = FILE_SYSTEM.get(context, request);
        if (row.model().policy() == null) {
            throw AwsErrors.of("PolicyNotFound", "File system '%s' has no policy.".formatted(row.id()));
        }
        return DescribeFileSystemPolicyResponse.builder()
                .fileSystemId(row.id())
                .policy(row.model().policy())
                .build();
    }

    private static void delete(RequestContext context, DeleteFileSystemPolicyRequest request) {
        FileSystemApi.change(context, request, row -> row.withPolicy(null));
    }
}
