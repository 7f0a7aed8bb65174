package io.gantry.control.services.ecs.api;

import static io.gantry.control.services.ecs.api.EcsResource.CONTAINER_INSTANCE;
import static io.gantry.control.services.ecs.api.EcsResource.DAEMON_TASK_DEFINITION;
import static io.gantry.control.services.ecs.api.EcsResource.TASK;
import static io.gantry.control.services.ecs.api.EcsResource.TASK_DEFINITION;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.core.EncryptionWaiver;
import io.gantry.control.services.ebs.core.VolumeEncryption;
import io.gantry.control.services.ecs.api.daemon.DaemonTaskDefinitions;
import io.gantry.control.services.ecs.api.definition.TaskDefinitions;
import io.gantry.control.services.ecs.api.task.DescribeTasks;
import io.gantry.control.services.ecs.api.task.ListTasks;
import io.gantry.control.services.ecs.api.task.TaskProtection;
import io.gantry.control.services.ecs.api.task.Tasks;
import io.gantry.control.services.ecs.core.gate.ActionClass;
import io.gantry.control.services.ecs.core.volume.InstanceHosts;
import io.gantry.control.services.efs.core.SharedDirectoryEncryption;
import io.gantry.control.services.kms.api.KeyMembers;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ecs.model.DeleteDaemonTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.DeleteTaskDefinitionsRequest;
import software.amazon.awssdk.services.ecs.model.DeregisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.DescribeDaemonTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.DescribeTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.DescribeTasksRequest;
import software.amazon.awssdk.services.ecs.model.GetTaskProtectionRequest;
import software.amazon.awssdk.services.ecs.model.ListDaemonTaskDefinitionsRequest;
import software.amazon.awssdk.services.ecs.model.ListTaskDefinitionFamiliesRequest;
import software.amazon.awssdk.services.ecs.model.ListTaskDefinitionsRequest;
import software.amazon.awssdk.services.ecs.model.ListTasksRequest;
import software.amazon.awssdk.services.ecs.model.RegisterDaemonTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.RunTaskRequest;
import software.amazon.awssdk.services.ecs.model.StartTaskRequest;
import software.amazon.awssdk.services.ecs.model.StopTaskRequest;
import software.amazon.awssdk.services.ecs.model.UpdateTaskProtectionRequest;

/**
 * Declares the operations on tasks and their definitions. Some are unvalidated, because ECS has its own messages for
 * them.
 */
final class TaskOperations {
    private static final String LAUNCH_TYPES = "`EC2`, `FARGATE`, `EXTERNAL`";
    private static final String TRANSIT_ENCRYPTION = "volumes.efsVolumeConfiguration.transitEncryption";

    private TaskOperations() {}

    static void declare(EcsApi api) {
        definitions(api);
        daemonDefinitions(api);
        tasks(api);
    }

    private static void definitions(EcsApi api) {
        var definitions =
                api.group(TaskDefinitions::new, ActionClass.TASK_DEFINITION_READ, ActionClass.TASK_DEFINITION_MODIFY);
        definitions
                .write(RegisterTaskDefinitionRequest.class, TaskDefinitions::register, TASK_DEFINITION::created)
                .unvalidated()
                .rejectsInHandler(
                        "proxyConfiguration",
                        "inferenceAccelerators",
                        "trustedExecutionConfiguration",
                        "containerDefinitions.credentialSpecs",
                        "containerDefinitions.resourceRequirements.sharingStrategy",
                        "volumes.s3filesVolumeConfiguration",
                        "volumes.fsxWindowsFileServerVolumeConfiguration")
                .restricts("containerDefinitions.resourceRequirements.type", "`GPU`")
                .restricts("requiresCompatibilities", LAUNCH_TYPES)
                .restricts("runtimePlatform.operatingSystemFamily", "`LINUX`")
                .rejectsIf(
                        TRANSIT_ENCRYPTION,
                        "where the shared directory is local or encrypted",
                        EncryptionWaiver.FILE_SYSTEMS.id(),
                        (scope, request) -> RequestMembers.texts(request, TRANSIT_ENCRYPTION)
                                        .contains("ENABLED")
                                ? new SharedDirectoryEncryption(InstanceHosts.attributes(scope.root(), scope.state()))
                                        .violationInTransit()
                                : null)
                .withoutEffectBecause(
                        "encryption in transit is that of the shared file system",
                        "volumes.efsVolumeConfiguration.transitEncryptionPort");
        definitions.write(DeregisterTaskDefinitionRequest.class, TaskDefinitions::deregister);
        definitions
                .throttledAs(ActionClass.TASK_DEFINITION_DELETE)
                .write(DeleteTaskDefinitionsRequest.class, TaskDefinitions::delete, TASK_DEFINITION::named);
        definitions.read(DescribeTaskDefinitionRequest.class, TaskDefinitions::describe);
        definitions.read(ListTaskDefinitionsRequest.class, TaskDefinitions::list);
        definitions.read(ListTaskDefinitionFamiliesRequest.class, TaskDefinitions::families);
    }

    private static void daemonDefinitions(EcsApi api) {
        var definitions = api.group(
                DaemonTaskDefinitions::new, ActionClass.TASK_DEFINITION_READ, ActionClass.TASK_DEFINITION_MODIFY);
        definitions
                .write(
                        RegisterDaemonTaskDefinitionRequest.class,
                        DaemonTaskDefinitions::register,
                        DAEMON_TASK_DEFINITION::created)
                .rejectsInHandler("volumes.logDriverVolumeConfiguration");
        definitions
                .throttledAs(ActionClass.TASK_DEFINITION_DELETE)
                .write(
                        DeleteDaemonTaskDefinitionRequest.class,
                        DaemonTaskDefinitions::delete,
                        DAEMON_TASK_DEFINITION::named);
        definitions.read(
                DescribeDaemonTaskDefinitionRequest.class,
                DaemonTaskDefinitions::describe,
                DAEMON_TASK_DEFINITION::named);
        definitions.read(ListDaemonTaskDefinitionsRequest.class, DaemonTaskDefinitions::list);
    }

    private static void tasks(EcsApi api) {
        var tasks = api.group(
                log -> new Tasks(api.context, log),
                ActionClass.CLUSTER_RESOURCE_READ,
                ActionClass.CLUSTER_RESOURCE_MODIFY);
        launchType(start(tasks.write(RunTaskRequest.class, Tasks::run, EcsPermissions::run)));
        start(tasks.write(StartTaskRequest.class, Tasks::start, EcsPermissions::run));
        tasks.write(StopTaskRequest.class, Tasks::stop, TASK::named);
        var described = new DescribeTasks.Cache();
        var views = api.group(log -> log, ActionClass.CLUSTER_RESOURCE_READ, ActionClass.CLUSTER_RESOURCE_MODIFY);
        views.read(
                        DescribeTasksRequest.class,
                        (log, request) -> new DescribeTasks(log, described, request),
                        TASK::named)
                .unvalidated();
        views.read(ListTasksRequest.class, ListTasks::new, CONTAINER_INSTANCE::all);
        var protection = api.group(TaskProtection::new, ActionClass.TASK_PROTECTION, ActionClass.TASK_PROTECTION);
        protection.read(GetTaskProtectionRequest.class, TaskProtection::read, TASK::named);
        protection.write(UpdateTaskProtectionRequest.class, TaskProtection::update, TASK::named);
    }

    private static Operation<?> start(Operation<?> operation) {
        String requirements = "overrides.containerOverrides.resourceRequirements.";
        return volumes(operation)
                .unvalidated()
                .withoutEffect("referenceId")
                .rejects("overrides.inferenceAcceleratorOverrides")
                .rejectsInHandler(requirements + "sharingStrategy")
                .restricts(requirements + "type", "`GPU`");
    }

    static Operation<?> launchType(Operation<?> operation) {
        return operation
                .restricts("launchType", LAUNCH_TYPES)
                .withoutEffectBecause("there is one platform", "platformVersion");
    }

    static Operation<?> volumes(Operation<?> operation) {
        String volume = "volumeConfigurations.managedEBSVolume.";
        Stream.of("volumeType", "volumeInitializationRate", "iops", "throughput")
                .forEach(member -> operation.withoutEffect(volume + member));
        return KeyMembers.onlyManaged(operation, volume + "kmsKeyId")
                .rejectsIf(
                        volume + "encrypted",
                        VolumeEncryption.ACCEPTED,
                        EncryptionWaiver.VOLUMES.id(),
                        (scope, request) -> VolumeEncryption.isRequested(
                                        scope.state(),
                                        RequestMembers.values(request, volume + "encrypted")
                                                .contains(true),
                                        RequestMembers.text(request, volume + "snapshotId"))
                                ? VolumeEncryption.violation(InstanceHosts.attributes(scope.root(), scope.state()))
                                : null)
                .restricts(volume + "filesystemType", "`ext3`, `ext4`, `xfs`");
    }
}
