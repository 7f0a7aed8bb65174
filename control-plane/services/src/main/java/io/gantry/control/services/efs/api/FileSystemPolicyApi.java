package io.gantry.control.services.efs.api;

import static io.gantry.control.services.efs.api.EfsRequests.require;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.policy.MalformedPolicyException;
import io.gantry.control.aws.policy.PolicyDocument;
import java.util.List;
import software.amazon.awssdk.services.efs.model.DeleteFileSystemPolicyRequest;
import software.amazon.awssdk.services.efs.model.DeleteFileSystemPolicyResponse;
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

    public static void serve(Operations operations) {
        operations
                .writes(PutLifecycleConfigurationRequest.class, FileSystemPolicyApi::putLifecycle)
                .reads(
                        DescribeLifecycleConfigurationRequest.class,
                        (context, request) ->
                                DescribeLifecycleConfigurationResponse.builder()
                                        .lifecyclePolicies(
                                                FileSystemApi.get(context, request.fileSystemId())
                                                        .model()
                                                        .lifecycle())
                                        .build())
                .writes(PutBackupPolicyRequest.class, FileSystemPolicyApi::putBackup)
                .reads(DescribeBackupPolicyRequest.class, FileSystemPolicyApi::describeBackup)
                .writes(PutFileSystemPolicyRequest.class, FileSystemPolicyApi::put)
                .reads(DescribeFileSystemPolicyRequest.class, FileSystemPolicyApi::describe)
                .writes(
                        DeleteFileSystemPolicyRequest.class,
                        (context, request) -> {
                            FileSystemApi.change(
                                    context, request.fileSystemId(), row -> row.withPolicy(null));
                            return DeleteFileSystemPolicyResponse.builder().build();
                        });
    }

    private static PutLifecycleConfigurationResponse putLifecycle(
            RequestContext context, PutLifecycleConfigurationRequest request) {
        List<LifecyclePolicy> policies = request.lifecyclePolicies();
        for (LifecyclePolicy policy : policies) {
            require(
                    policy.sdkFields().stream()
                                    .filter(field -> field.getValueOrDefault(policy) != null)
                                    .count()
                            == 1,
                    "Each lifecycle policy must have exactly one transition.");
        }
        FileSystemApi.change(context, request.fileSystemId(), row -> row.withLifecycle(policies));
        return PutLifecycleConfigurationResponse.builder().lifecyclePolicies(policies).build();
    }

    private static PutBackupPolicyResponse putBackup(
            RequestContext context, PutBackupPolicyRequest request) {
        Status status = request.backupPolicy().status();
        require(
                status == Status.ENABLED || status == Status.DISABLED,
                "The status of a backup policy must be ENABLED or DISABLED.");
        FileSystemApi.change(
                context,
                request.fileSystemId(),
                row -> row.withAutomaticBackups(status == Status.ENABLED));
        return PutBackupPolicyResponse.builder().backupPolicy(request.backupPolicy()).build();
    }

    private static DescribeBackupPolicyResponse describeBackup(
            RequestContext context, DescribeBackupPolicyRequest request) {
        boolean enabled =
                FileSystemApi.get(context, request.fileSystemId()).model().automaticBackups();
        return DescribeBackupPolicyResponse.builder()
                .backupPolicy(policy -> policy.status(enabled ? Status.ENABLED : Status.DISABLED))
                .build();
    }

    private static PutFileSystemPolicyResponse put(
            RequestContext context, PutFileSystemPolicyRequest request) {
        try {
            PolicyDocument.parse("policy", request.policy(), PolicyDocument.Kind.RESOURCE);
        } catch (MalformedPolicyException malformed) {
            throw AwsErrors.of("InvalidPolicyException", String.valueOf(malformed.getMessage()));
        }
        var stored =
                FileSystemApi.change(
                        context, request.fileSystemId(), row -> row.withPolicy(request.policy()));
        return PutFileSystemPolicyResponse.builder()
                .fileSystemId(stored.id())
                .policy(request.policy())
                .build();
    }

    private static DescribeFileSystemPolicyResponse describe(
            RequestContext context, DescribeFileSystemPolicyRequest request) {
        var row = FileSystemApi.get(context, request.fileSystemId());
        if (row.model().policy() == null) {
            throw AwsErrors.of(
                    "PolicyNotFound", "File system '%s' has no policy.".formatted(row.id()));
        }
        return DescribeFileSystemPolicyResponse.builder()
                .fileSystemId(row.id())
                .policy(row.model().policy())
                .build();
    }
}
