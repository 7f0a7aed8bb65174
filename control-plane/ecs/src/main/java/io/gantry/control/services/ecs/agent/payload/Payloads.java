package io.gantry.control.services.ecs.agent.payload;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsContainer.ContainerDependency;
import io.gantry.common.acs.AcsContainerBuilder;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.AcsTask.Association;
import io.gantry.common.acs.AcsVolume;
import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.common.model.EcrImage;
import io.gantry.common.model.ImageReference;
import io.gantry.common.volume.VolumeKey;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.DisconnectPolicy;
import io.gantry.control.services.ecs.core.state.EffectiveTaskDefinition;
import io.gantry.control.services.ecs.core.state.FargateConfinement;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.TaskVolume;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.ContainerRestartPolicy;
import software.amazon.awssdk.services.ecs.model.DockerVolumeConfiguration;
import software.amazon.awssdk.services.ecs.model.EnvironmentFile;
import software.amazon.awssdk.services.ecs.model.EphemeralStorage;
import software.amazon.awssdk.services.ecs.model.FirelensConfiguration;
import software.amazon.awssdk.services.ecs.model.KeyValuePair;
import software.amazon.awssdk.services.ecs.model.MountPoint;
import software.amazon.awssdk.services.ecs.model.PortMapping;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import software.amazon.awssdk.services.ecs.model.TaskOverride;
import software.amazon.awssdk.services.ecs.model.Volume;
import software.amazon.awssdk.services.ecs.model.VolumeFrom;

/** Renders the payload of a task for its agent: the task definition with the overrides merged in. */
public final class Payloads {
    private static final double UNITS_PER_CPU = 1024;
    private static final int DEFAULT_STORAGE_GIB = 20;
    private static final int RESTART_ATTEMPT_PERIOD_SECONDS = 300;

    private final InstallationIdentity realm;

    /** The containers rendered last, as consecutive tasks mostly share a definition. */
    private @Nullable Containers latest;

    public Payloads(InstallationIdentity realm) {
        this.realm = realm;
    }

    /** The rendered containers of a definition, without their per-task ARNs. */
    private record Containers(
            TaskDefinition definition,
            Map<String, String> digests,
            boolean fargate,
            List<AcsContainerBuilder> containers) {

        @SuppressWarnings("ReferenceEquality") // To compare what they say takes too long.
        boolean areOf(TaskDefinition other, Map<String, String> otherDigests, boolean otherFargate) {
            return definition == other && fargate == otherFargate && digests.equals(otherDigests);
        }
    }

    /** The payload that starts a task, without credentials. */
    public static AcsTask order(ClusterState state, Task task) {
        return new Payloads(Check.present(state.realm(), "realm")).run(state, task, null);
    }

    /** Without {@code outside}, the S3 clients of the task use its worker's relay. */
    public AcsTask run(ClusterState state, Task task, @Nullable PublicS3Endpoint outside) {
        TaskDefinitionRow row = HealthCheckTiming.of(state.policy(), definition(state, task));
        return run(task, row, state.imageDigests(task), EndpointPayloads.of(state, realm, task, row, outside));
    }

    public static TaskDefinitionRow definition(ClusterState state, Task task) {
        TaskDefinitionRow row =
                Check.present(state.taskDefinitions().get(task.taskDefinition()), task.taskDefinition());
        return LogDefaults.of(state, Check.present(state.realm(), "realm"), row);
    }

    public String arn(Task task) {
        return arn("task/" + task.cluster() + '/' + task.id());
    }

    public String arn(String resource) {
        return Arn.ecs(realm.region(), realm.account(), resource).toString();
    }

    /** Null for a task that runs without a lease. */
    public static @Nullable Long lease(Task task) {
        DisconnectPolicy loss = task.loss();
        return loss == null || !loss.wantsLease() ? null : (Long) loss.leaseMillis();
    }

    public AcsTask stop(Task task) {
        return AcsTask.stop(arn(task));
    }

    /**
     * A task to run.
     *
     * @param digests contents to which images are pinned, by the name of the container
     */
    public AcsTask run(Task task, TaskDefinitionRow row, Map<String, String> digests) {
        return run(task, row, digests, List.of());
    }

    private AcsTask run(
            Task task, TaskDefinitionRow row, Map<String, String> digests, List<AcsTask.Attachment> endpoints) {
        TaskDefinition definition = EffectiveTaskDefinition.definition(row.definition(), task.overrides());
        return AcsTask.run(
                        arn(task),
                        row.definition().family(),
                        Integer.toString(row.key().revision()))
                .taskClusterArn(arn("cluster/" + task.cluster()))
                .limits(vcpu(definition.cpu()), mebibytes(definition.memory()))
                .networkMode(definition.networkModeAsString())
                .launchType(task.launchType())
                .pidMode(definition.pidModeAsString())
                .ipcMode(definition.ipcModeAsString())
                .serviceName(serviceName(task))
                .group(task.group())
                .enableFaultInjection(definition.enableFaultInjection())
                .leaseMillis(lease(task))
                .ephemeralStorageMib(ephemeralStorageMib(task, definition))
                .containers(containers(task, definition, digests))
                .volumes(definition.volumes().stream()
                        .map(each -> volume(task, each))
                        .toList())
                .associations(gpus(task))
                .elasticNetworkInterfaces(NetworkPayloads.of(task))
                .attachments(Stream.concat(NetworkPayloads.attachments(task).stream(), endpoints.stream())
                        .toList())
                .zone(NetworkPayloads.zone(task))
                .build();
    }

    /** A task with only what the pulls of a deployment's images need, without credentials. */
    public AcsTask prefetch(
            String arn,
            TaskDefinitionRow row,
            List<ContainerDefinition> containers,
            Map<String, String> digests,
            String launchType) {
        TaskDefinition definition = row.definition();
        return AcsTask.run(arn, definition.family(), Integer.toString(row.key().revision()))
                .launchType(launchType)
                .containers(containers.stream()
                        .map(each -> AcsContainer.of(each.name(), image(each, digests))
                                .registryAuthentication(registry(each, definition))
                                .build())
                        .toList())
                .build();
    }

    private List<AcsContainer> containers(Task task, TaskDefinition definition, Map<String, String> digests) {
        boolean fargate = isFargate(task);
        // A daemon runs on its cluster's own workers, without Fargate's restrictions.
        boolean confined = fargate && (task.service() == null || !task.service().isDaemon());
        Containers alike = latest;
        if (alike == null || !alike.areOf(definition, digests, fargate)) {
            alike = new Containers(
                    definition,
                    digests,
                    fargate,
                    definition.containerDefinitions().stream()
                            .map(each -> confined ? FargateConfinement.confine(each) : each)
                            .map(each -> container(each, definition, digests, fargate))
                            .toList());
            latest = alike;
        }
        return alike.containers().stream()
                .map(each -> each.containerArn(containerArn(task, each.name())).build())
                .toList();
    }

    private static boolean isFargate(Task task) {
        return Capacity.FARGATE.equals(task.launchType());
    }

    private static @Nullable Integer ephemeralStorageMib(Task task, TaskDefinition definition) {
        if (!isFargate(task)) {
            return null;
        }
        TaskOverride overrides = task.overrides();
        EphemeralStorage storage = overrides == null || overrides.ephemeralStorage() == null
                ? definition.ephemeralStorage()
                : overrides.ephemeralStorage();
        return (storage == null || storage.sizeInGiB() == null ? DEFAULT_STORAGE_GIB : storage.sizeInGiB()) << 10;
    }

    private static @Nullable String serviceName(Task task) {
        ServiceKey service = task.service();
        return service == null || service.isDaemon() ? null : service.name();
    }

    private static List<Association> gpus(Task task) {
        return task.gpus().entrySet().stream()
                .flatMap(each -> each.getValue().stream().map(id -> Association.gpu(id, each.getKey())))
                .toList();
    }

    private static String image(ContainerDefinition definition, Map<String, String> digests) {
        String digest = digests.get(definition.name());
        return digest == null
                ? definition.image()
                : ImageReference.parse(definition.image()).pinnedTo(digest);
    }

    private static @Nullable Double vcpu(@Nullable String units) {
        return units == null ? null : Integer.parseInt(units) / UNITS_PER_CPU;
    }

    private static @Nullable Integer mebibytes(@Nullable String memory) {
        return memory == null ? null : Integer.valueOf(memory);
    }

    private static AcsVolume volume(Task task, Volume volume) {
        TaskVolume ebs = task.footprint().volume();
        if (ebs != null && ebs.copy() != null && ebs.name().equals(volume.name())) {
            return AcsVolume.ebs(
                    ebs.name(), new VolumeKey(ebs.copy().volumeId(), ebs.copy().generation()));
        }
        DockerVolumeConfiguration docker = volume.dockerVolumeConfiguration();
        if (docker != null) {
            return AcsVolume.docker(volume.name(), volume(docker));
        }
        String path = volume.host() == null ? null : volume.host().sourcePath();
        return path == null ? AcsVolume.scratch(volume.name()) : AcsVolume.bind(volume.name(), path);
    }

    private static AcsVolume.DockerVolume volume(DockerVolumeConfiguration docker) {
        return new AcsVolume.DockerVolume(
                Objects.requireNonNullElse(docker.scopeAsString(), "task"),
                Boolean.TRUE.equals(docker.autoprovision()),
                Objects.requireNonNullElse(docker.driver(), "local"),
                docker.driverOpts(),
                docker.labels());
    }

    private AcsContainerBuilder container(
            ContainerDefinition definition,
            TaskDefinition taskDefinition,
            Map<String, String> digests,
            boolean fargate) {
        var configuration = new DockerConfigs(definition, taskDefinition);
        return AcsContainer.of(definition.name(), image(definition, digests))
                .essential(!Boolean.FALSE.equals(definition.essential()))
                .limits(orZero(definition.cpu()), orZero(definition.memory()))
                .command(definition.command())
                .entryPoint(definition.entryPoint())
                .environment(environment(definition, fargate))
                .secrets(SecretPayloads.of(definition, realm.region()))
                .environmentFiles(definition.environmentFiles().stream()
                        .map(Payloads::file)
                        .toList())
                .portMappings(
                        definition.portMappings().stream().map(Payloads::port).toList())
                .mountPoints(
                        definition.mountPoints().stream().map(Payloads::mount).toList())
                .volumesFrom(
                        definition.volumesFrom().stream().map(Payloads::from).toList())
                .links(definition.links())
                .dependsOn(definition.dependsOn().stream()
                        .map(each -> new ContainerDependency(each.containerName(), each.conditionAsString()))
                        .toList())
                .startTimeout(definition.startTimeout())
                .stopTimeout(definition.stopTimeout())
                .restartPolicy(restarts(definition.restartPolicy()))
                .registryAuthentication(registry(definition, taskDefinition))
                .reportsHealth(definition.healthCheck() != null)
                .firelensConfiguration(firelens(definition.firelensConfiguration()))
                .dockerConfig(configuration.config());
    }

    private static AcsContainer.@Nullable FirelensConfiguration firelens(@Nullable FirelensConfiguration config) {
        return config == null ? null : new AcsContainer.FirelensConfiguration(config.typeAsString(), config.options());
    }

    private static int orZero(@Nullable Integer value) {
        return value == null ? 0 : value;
    }

    /** The last of equal names wins. */
    private static Map<String, String> environment(ContainerDefinition definition, boolean fargate) {
        var variables = new LinkedHashMap<String, String>();
        variables.put("AWS_EXECUTION_ENV", fargate ? "AWS_ECS_FARGATE" : "AWS_ECS_EC2");
        for (KeyValuePair pair : definition.environment()) {
            variables.put(pair.name(), Objects.requireNonNullElse(pair.value(), ""));
        }
        return variables;
    }

    private static AcsContainer.EnvironmentFile file(EnvironmentFile file) {
        return new AcsContainer.EnvironmentFile(file.value(), file.typeAsString());
    }

    /** Agents know no default for the period. */
    private static AcsContainer.@Nullable RestartPolicy restarts(@Nullable ContainerRestartPolicy policy) {
        return policy == null
                ? null
                : new AcsContainer.RestartPolicy(
                        policy.enabled(),
                        policy.ignoredExitCodes(),
                        Objects.requireNonNullElse(policy.restartAttemptPeriod(), RESTART_ATTEMPT_PERIOD_SECONDS));
    }

    /** The agent's registry authentication; null for an anonymous pull. */
    private AcsContainer.@Nullable RegistryAuthentication registry(
            ContainerDefinition definition, TaskDefinition taskDefinition) {
        if (definition.repositoryCredentials() != null) {
            String secret = definition.repositoryCredentials().credentialsParameter();
            Arn arn = Arn.parse(secret);
            String region = arn == null ? realm.region() : arn.region();
            return new AcsContainer.RegistryAuthentication("asm", null, new AcsContainer.AsmAuthData(secret, region));
        }
        EcrImage image = EcrImage.parse(definition.image());
        return image == null
                ? null
                : new AcsContainer.RegistryAuthentication(
                        "ecr",
                        new AcsContainer.EcrAuthData(
                                image.registryId(), image.region(), null, taskDefinition.executionRoleArn() != null),
                        null);
    }

    private static AcsContainer.PortMapping port(PortMapping mapping) {
        return new AcsContainer.PortMapping(
                mapping.containerPort(), mapping.hostPort(), mapping.containerPortRange(), mapping.protocolAsString());
    }

    private static AcsContainer.MountPoint mount(MountPoint mount) {
        return new AcsContainer.MountPoint(mount.sourceVolume(), mount.containerPath(), mount.readOnly());
    }

    private static AcsContainer.VolumeFrom from(VolumeFrom from) {
        return new AcsContainer.VolumeFrom(from.sourceContainer(), from.readOnly());
    }

    private @Nullable String containerArn(Task task, String name) {
        return task.containers().stream()
                .filter(each -> each.name().equals(name))
                .map(each -> arn("container/" + task.cluster() + '/' + task.id() + '/' + each.id()))
                .findFirst()
                .orElse(null);
    }
}
